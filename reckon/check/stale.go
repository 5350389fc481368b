package check

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Staleness measures how old reads were (Bailis et al., Probabilistically Bounded Staleness, VLDB 2012). Only certain
// staleness counts. A read is one version behind for each acknowledged write of its key that finished before the read
// was called and certainly followed the write that the read returned.
type Staleness struct {
	Reads, Fresh int
	// Since is the share of fresh reads by the time since the newest acknowledged write of the key.
	Since []FreshWithin
	// Behind counts reads by how many versions they were behind: Behind[0] are the fresh ones; the
	// last holds all beyond.
	Behind [8]int
	// Phases are the reads before the first fault, while one was in effect, and after the last was
	// healed.
	Phases [3]struct{ Reads, Fresh int }
}

// FreshWithin is one step of the curve P(fresh | t).
type FreshWithin struct {
	Below        time.Duration // since the acknowledgement; the last step has no bound
	Reads, Fresh int
}

// staleSteps are the steps of the curve.
var staleSteps = []time.Duration{
	time.Millisecond, 3 * time.Millisecond, 10 * time.Millisecond, 30 * time.Millisecond,
	100 * time.Millisecond, 300 * time.Millisecond, time.Second, 3 * time.Second, 10 * time.Second, math.MaxInt64,
}

// The indexes of Staleness.Phases.
const (
	beforeFaults = iota
	duringFaults
	afterFaults
)

// Measure measures the staleness of the load's reads.
func Measure(h *history.History) Staleness {
	var s Staleness
	for _, d := range staleSteps {
		s.Since = append(s.Since, FreshWithin{Below: d})
	}
	p := newValueIndex(h)
	from, to := faultPeriod(h)
	for _, key := range p.keys {
		for _, i := range p.reads[key] {
			o := &h.Ops[i]
			if o.Stage != history.Load {
				continue
			}
			behind, newest := p.versionsBehind(o)
			if newest < 0 {
				continue // nothing had been acknowledged yet
			}
			phase := duringFaults
			if o.Call < from {
				phase = beforeFaults
			} else if o.Call >= to {
				phase = afterFaults
			}
			s.addRead(behind, o.Call-newest, phase)
		}
	}
	return s
}

// addRead counts one read. behind is the number of versions by which it was stale, and since is the time since the
// key's last acknowledged write.
func (s *Staleness) addRead(behind int, since time.Duration, phase int) {
	s.Reads++
	s.Phases[phase].Reads++
	s.Behind[min(behind, len(s.Behind)-1)]++
	step := 0
	for since >= s.Since[step].Below {
		step++
	}
	s.Since[step].Reads++
	if behind == 0 {
		s.Fresh++
		s.Phases[phase].Fresh++
		s.Since[step].Fresh++
	}
}

// versionsBehind returns by how many versions the read was stale. newest is the time of the last acknowledgement of a
// write of the key before the read's call, or -1 if there was none.
func (v *valueIndex) versionsBehind(o *history.Op) (versions int, newest time.Duration) {
	newest = -1
	got := v.writeReadBy(o)
	for _, i := range v.writes[o.Key] {
		w := &v.h.Ops[i]
		if w.Outcome != history.OK || w.Return >= o.Call {
			continue
		}
		newest = max(newest, w.Return)
		if v.writeIsNewer(w, got, o) {
			versions++
		}
	}
	return versions, newest
}

// writeIsNewer reports whether acknowledged write w is certainly newer than the read's result. got is the write that
// the read returned, or nil.
func (v *valueIndex) writeIsNewer(w, got, read *history.Op) bool {
	if got != nil && got != w && precedes(got, w) {
		return true
	}
	return read.Value == "" && w.Value != "" && v.absentBefore(read, w)
}

// absentBefore reports whether a read that found no key is certainly older than write w, because no deletion explains
// it.
func (v *valueIndex) absentBefore(read, w *history.Op) bool { return v.readIsOlder(read, nil, w) }

// faultPeriod returns when the first fault took effect and when the last was healed. Without faults, both are later
// than any operation.
func faultPeriod(h *history.History) (from, to time.Duration) {
	from = math.MaxInt64
	to = 0
	for _, e := range withoutSkipped(h.Events) {
		switch e.Kind {
		case history.Injected:
			from = min(from, e.At)
		case history.Healed:
			to = max(to, e.At)
		}
	}
	return from, max(from, to)
}

// Stale reports the staleness of the load's reads. It is a measurement, and is Valid if there was anything to measure.
func Stale(h *history.History) Result {
	r := Result{Name: "stale"}
	s := Measure(h)
	if s.Reads == 0 {
		r.Detail = "no read followed an acknowledged write, so there is nothing to measure"
		return r
	}
	r.Verdict = Valid
	r.Reads = StaleReads(h)
	r.Detail = fmt.Sprintf("%s of %s that followed a write were fresh",
		percent(s.Fresh, s.Reads), count(s.Reads, "read"))
	if s.Fresh == s.Reads {
		return r
	}
	var curve []string
	for _, f := range s.Since {
		if f.Reads > 0 && f.Below < math.MaxInt64 {
			curve = append(curve, fmt.Sprintf("%s %s", f.Below, percent(f.Fresh, f.Reads)))
		}
	}
	if len(curve) > 0 {
		r.Detail += "; by time since the acknowledgement, below " + strings.Join(curve, ", ")
	}
	for k := len(s.Behind) - 1; k > 0; k-- {
		if s.Behind[k] > 0 {
			more := ""
			if k == len(s.Behind)-1 {
				more = " or more"
			}
			r.Detail += fmt.Sprintf("; at most %s%s behind", count(k, "version"), more)
			break
		}
	}
	r.Detail += describeCatchUps(CatchUps(h))
	for i, name := range []string{"before", "during", "after"} {
		if ph := s.Phases[i]; ph.Reads > 0 && s.Phases[beforeFaults].Reads < s.Reads {
			r.Detail += fmt.Sprintf("; %s the faults %s", name, percent(ph.Fresh, ph.Reads))
		}
	}
	return r
}

// describeCatchUps describes how long after heals reads still returned older values.
func describeCatchUps(heals []CaughtUp) (text string) {
	for _, cut := range []bool{false, true} {
		n := 0
		longest := time.Duration(0)
		for _, c := range heals {
			if c.Cut == cut {
				n = n + 1
				longest = max(longest, c.After)
			}
		}
		switch {
		case n == 0:
		case cut:
			text += fmt.Sprintf("; after %s the last older value was read up to %s later, "+
				"with too few reads after it to tell whether members had caught up",
				count(n, "heal"), milliseconds(longest))
		default:
			text += fmt.Sprintf("; after %s nothing older was read once %s had passed",
				count(n, "heal"), milliseconds(longest))
		}
	}
	return text
}

func percent(n, of int) string { return fmt.Sprintf("%.1f %%", 100*float64(n)/float64(of)) }
