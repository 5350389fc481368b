// Package verdict decides whether a run is valid, invalid, inconclusive or unknown.
//
// It is pure, and decides nothing about the store: the results of the checks are given to it. It adds the validity
// checks of the run itself. A run whose fault was not injected, or whose load driver died, is inconclusive whatever its
// numbers look like.
package verdict

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/numbers"
)

// A defect is a reason why a run is inconclusive.
type defect struct {
	why string
	// record: what was recorded cannot be trusted to be all that happened.
	record bool
	// timing: the machine was too busy to keep time.
	timing bool
}

// reading is a history whose verdict is to be found.
type reading struct{ *numbers.Reading }

// Decide sets Verdict, Reason, Harness, TooBusy and Interrupted in a summary that has its numbers and checks.
//
// A defect of the harness makes the run inconclusive, with one exception: a violation remains one.
// Say that the generator lagged, and that a read returned a value which a later read contradicts:
// the lag spoils every number of the run, but no lag makes a correct store answer so, and a nightly
// run that reported only "harness" would hide the one thing it exists to find. So invalid wins,
// with the defects beside it, unless the defect is in the record itself. If operations vanished,
// the "value that no client wrote" may be one whose write vanished; then harness wins, and the
// checks' evidence is kept. If they are missing because the run was cut short, the verdict is
// unknown.
func Decide(s *results.Summary, record *numbers.Reading) {
	r := reading{record}
	s.Interrupted = r.interrupted()
	defects := r.defects(s)
	s.Harness = []string{}
	doubtful := r.torn()
	for _, d := range defects {
		s.Harness = append(s.Harness, d.why)
		doubtful = doubtful || d.record
	}
	invalid, unknown := CheckNames(s.Checks, check.Invalid), CheckNames(s.Checks, check.Unknown)
	passed := "Consistent and correct: all checks passed"
	if slices.ContainsFunc(s.Checks, func(c check.Result) bool {
		return c.NotGuaranteed && c.Verdict != check.Valid || c.Kept != nil && c.Kept.WithQuorum+c.Kept.Unseen > 0 ||
			c.Reads != nil && c.Reads.Stale > 0
	}) {
		passed = "Nothing that the store guarantees was violated"
	}
	switch {
	case len(invalid) > 0 && !doubtful:
		s.Verdict, s.Reason = results.StatusInvalid, violations(*s)
	case len(defects) > 0:
		s.Verdict, s.Reason = results.StatusHarness, "Inconclusive: "+s.Harness[0]+"."
		s.TooBusy = !slices.ContainsFunc(defects, func(d defect) bool { return !d.timing })
		if len(defects) > 1 {
			s.Reason = fmt.Sprintf("Inconclusive: %s, and %d more.", s.Harness[0], len(defects)-1)
		}
	case len(invalid) > 0: // and doubtful
		s.Verdict, s.Reason = results.StatusUnknown, "The run was cut short"+r.cutBy()+", and its record with it: what "+strings.Join(invalid, ", ")+" found may come of operations that are missing from it."
	case s.Interrupted && (!r.Info.Session || r.torn()):
		s.Verdict, s.Reason = results.StatusUnknown, "The run was cut short"+r.cutBy()+"; no violation was found up to then."
	case len(s.Checks) == 0:
		s.Verdict, s.Reason = results.StatusUnknown, "Nothing was checked."
	case len(unknown) > 0:
		s.Verdict, s.Reason = results.StatusUnknown, "Not decided: "+strings.Join(unknown, ", ")+"."
	case r.Info.Session:
		s.Verdict, s.Reason = results.StatusValid, passed+". Load and faults were those of a session at the prompt."
	case r.Info.Elsewhere && len(s.Strikes) == 0:
		s.Verdict, s.Reason = results.StatusValid, passed+"; nobody marked a fault."
	case r.Info.Elsewhere:
		s.Verdict, s.Reason = results.StatusValid, passed+". Faults were made by others."
	case len(s.Strikes) == 0:
		s.Verdict, s.Reason = results.StatusValid, passed+"; no fault was planned."
	default:
		s.Verdict, s.Reason = results.StatusValid, passed+injected(s.Strikes)
	}
}

// injected says of a valid run, after "all checks passed", which of the planned faults acted.
func injected(strikes []results.Strike) string {
	idle, stopped := 0, 0
	for _, k := range strikes {
		if k.Nothing {
			idle++
		}
		if k.Stopped {
			stopped++
		}
	}
	if stopped > 0 {
		return fmt.Sprintf("; %d of %d planned faults stopped, as a member did not serve, and none failed otherwise.", stopped, len(strikes))
	}
	verb := "were"
	if idle == 1 {
		verb = "was"
	}
	switch idle {
	case 0:
		return ", and every planned fault was injected, observed and healed."
	case len(strikes):
		return "; all planned faults were skipped."
	}
	return fmt.Sprintf("; %d of %d planned faults %s skipped, and all others were injected, observed and healed.",
		idle, len(strikes), verb)
}

// cutBy says by what the run was cut short, as far as it said so itself.
func (r reading) cutBy() string {
	for _, e := range r.H.Events {
		if e.Kind == history.Interrupted && e.Detail != "" {
			return " (" + e.Detail + ")"
		}
	}
	return ""
}

// CheckNames returns the names of the checks with the verdict, of guarantees that the system gives.
func CheckNames(checks []check.Result, v check.Verdict) []string {
	var names []string
	for _, c := range checks {
		if c.Verdict == v && !c.NotGuaranteed {
			names = append(names, c.Name)
		}
	}
	return names
}

// defects lists everything that makes a run inconclusive. What an interruption explains is no
// defect: such a run is unknown at best.
func (r reading) defects(s *results.Summary) []defect {
	d := r.reported()
	d = append(d, r.incomplete()...)
	d = append(d, r.timeless()...)
	d = append(d, r.idle(s)...)
	d = append(d, r.strikeDefects(s)...)
	d = append(d, r.driverDefects(s)...)
	d = append(d, r.loadDefects(s)...)
	d = append(d, r.linkDefects(s)...)
	for _, x := range r.Info.Premises {
		d = append(d, defect{why: x.String(), record: x.Record})
	}
	return d
}

// reported returns what the run says against itself.
func (r reading) reported() []defect {
	var d []defect
	for _, e := range r.H.Events {
		if e.Kind != history.Harness {
			continue
		}
		why := e.Detail
		if e.Subject != "" {
			why = e.Subject + ": " + why
		}
		d = append(d, defect{why: strings.TrimSpace(why)})
	}
	return d
}

// incomplete returns what was said outside the record, and what the record's own last line says is
// missing from it.
func (r reading) incomplete() []defect {
	var d []defect
	for _, why := range r.Info.Defects {
		d = append(d, defect{why: why, record: true})
	}
	for _, e := range r.H.Events {
		written, ok := e.Done()
		if !ok {
			continue
		}
		for _, f := range []struct {
			file          string
			written, have int
		}{{results.OpsFile, written.Ops, r.H.Len()}, {results.ChangesFile, written.Changes, len(r.H.Changes)}, {results.PassesFile, written.Passes, len(r.H.Passes)}, {results.WatchesFile, written.Notices, len(r.H.Notices)}} {
			if n, counted := r.Info.Lines[f.file]; counted {
				f.have = n
			}
			if f.written >= 0 && f.written != f.have {
				d = append(d, defect{why: fmt.Sprintf("%s is not what was recorded: it holds %d lines, %d were written", f.file, f.have, f.written), record: true})
			}
		}
	}
	return d
}

// torn reports whether the record ends in the middle of something: the run did not get to its last
// line, or a load driver not to its account. An operation is recorded when it has ended, so those
// that were under way are in no line, though what they wrote may have been read.
func (r reading) torn() bool {
	if _, done := r.H.PhaseStart("done"); !done {
		return true
	}
	return r.unheard()
}

// unheard reports whether a load driver gave no account of what it offered.
func (r reading) unheard() bool {
	offered := r.offered()
	return r.Loaded && slices.ContainsFunc(r.Info.ClientsIn(r.H), func(c string) bool {
		_, reported := offered[c]
		return !reported
	})
}

// timeless finds operations that end before they begin: clocks that disagree make every order of
// operations doubtful.
func (r reading) timeless() []defect {
	for i, row := range r.H.Rows() {
		if row.Return < row.Call {
			o := r.H.At(i)
			return []defect{{why: "an operation returned before it was called (" + o.String() + "): the clocks disagree", record: true}}
		}
	}
	return nil
}

// fell reports whether a process of the store's ended by itself, which cuts a run short.
func (r reading) fell() bool {
	return slices.ContainsFunc(r.H.Events, func(e history.Event) bool { return e.Kind == history.Ended })
}

func (r reading) strikeDefects(s *results.Summary) []defect {
	var d []defect
	for i, k := range s.Strikes {
		name := fmt.Sprintf("fault %d (%s)", i+1, k.Fault)
		struck, healed := r.Observed(i)
		switch {
		case k.Stopped:
		case k.Missed != "":
			d = append(d, defect{why: name + " failed: " + k.Missed})
		case k.Marked, s.Interrupted || r.fell(): // nobody but people saw it; and this explains all that follows
		case k.Struck == nil:
			d = append(d, defect{why: name + " was never injected, and the record does not say why"})
		case !struck:
			d = append(d, defect{why: name + " was not verified: its effect was not observed"})
		case k.Healed == nil:
			d = append(d, defect{why: name + " was never healed"})
		case !healed:
			d = append(d, defect{why: name + " was not verified: its heal was not observed"})
		case *k.Healed-*k.Struck < (k.Planned[1]-k.Planned[0])/2:
			// It may be late, looking for a leader; but less than half of it is another fault.
			d = append(d, defect{why: fmt.Sprintf("%s lasted %s s of the %s s planned", name, decimal(*k.Healed-*k.Struck), decimal(k.Planned[1]-k.Planned[0]))})
		}
	}
	return d
}

// offered returns how many operations each driver says that it offered.
func (r reading) offered() map[string]int {
	offered := map[string]int{}
	for _, e := range r.H.Events {
		if e.Kind == history.Driver {
			offered[e.Subject] = e.Offered()
		}
	}
	return offered
}

// driverDefects compares what each driver says it offered with what is on record.
func (r reading) driverDefects(s *results.Summary) []defect {
	if !r.Loaded {
		return nil
	}
	offered := r.offered()
	recorded := map[string]int{}
	for i, o := range r.H.Rows() {
		if o.Stage == history.Load {
			client, _ := r.H.Hosts(i)
			recorded[client]++
		}
	}
	var d []defect
	for _, c := range r.Info.ClientsIn(r.H) {
		n, reported := offered[c]
		switch {
		case reported && n != recorded[c]:
			d = append(d, defect{why: fmt.Sprintf("operations vanished: %s sent %d, %d are on record", c, n, recorded[c]), record: true})
		case !reported && !s.Interrupted:
			d = append(d, defect{why: "the load driver of " + c + " did not report what it sent", record: true})
		}
	}
	return d
}

func (r reading) loadDefects(s *results.Summary) []defect {
	bound := r.Info.LagBound
	if s.Load.Lag != nil && s.Load.Lag.Max > numbers.Micros(r.Info.ElectionTimeout) && r.Info.ElectionTimeout > 0 {
		return []defect{{timing: true, why: fmt.Sprintf("the load generator stood still: an operation was dispatched %v late, longer than an election timeout", inMicros(s.Load.Lag.Max))}}
	}
	if s.Load.Lag == nil || bound <= 0 || s.Load.Lag.P99 <= numbers.Micros(bound) {
		return nil
	}
	return []defect{{timing: true, why: fmt.Sprintf("the load generator lagged: %v behind its schedule at p99, the bound is %v", inMicros(s.Load.Lag.P99), bound)}}
}

// decimal prints a number of seconds without noise: 0.1, 5, 2000.
func decimal(s float64) string { return strconv.FormatFloat(s, 'f', -1, 32) }

// interrupted reports whether the run was cut short: it says so itself, or its record ends before
// the run did.
func (r reading) interrupted() bool {
	has := func(k history.EventKind) bool {
		return slices.ContainsFunc(r.H.Events, func(e history.Event) bool { return e.Kind == k })
	}
	_, done := r.H.PhaseStart("done")
	return has(history.Interrupted) || !done && !has(history.Harness)
}

// LacksDriverReport reports whether a load driver ended without reporting what it sent. Its last operations may then
// be missing from the record.
func LacksDriverReport(record *numbers.Reading) bool { return reading{record}.unheard() }
