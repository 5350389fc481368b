package verdict

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// A defect is a reason why a run is not valid, although no check may have failed.
type defect struct {
	why      string
	finding  string // what the store did, if nothing else can cause the defect; all others make a run inconclusive
	inRecord bool   // operations or events may be missing
	tooBusy  bool   // the machine was too busy to keep time
	unhealed bool   // a fault may have stayed in effect
	ofLoad   bool   // it concerns only reckon's own operations
}

// defects lists the run's defects. Anything that an interruption explains is not a defect,
// because the verdict of such a run is unknown at best.
func (r reading) defects(s *results.Summary) []defect {
	d := r.reportedDefects()
	d = append(d, r.stalledWatchDefects(s)...)
	d = append(d, r.collectionDefects()...)
	d = append(d, r.recordDefects()...)
	d = append(d, r.clockDefects()...)
	d = append(d, ofLoad(r.idleDefects(s))...)
	d = append(d, r.injectionDefects(s)...)
	d = append(d, lateExitDefects(s)...)
	d = append(d, ofLoad(r.driverDefects(s))...)
	d = append(d, r.loadDefects(s)...)
	d = append(d, r.linkDefects(s)...)
	d = append(d, r.settlingDefects()...)
	for _, x := range r.Info.FailedChecks {
		d = append(d, defect{
			why: x.String(), finding: x.Finding, inRecord: x.Record, ofLoad: slices.Contains(loadChecks, x.Check),
		})
	}
	return d
}

// splitFindings separates the defects that only the store can cause from the others. In a damaged record, nothing is
// certain to be the store's.
func splitFindings(all []defect) (findings, others []defect) {
	isDamaged := slices.ContainsFunc(all, func(d defect) bool { return d.inRecord })
	for _, d := range all {
		if d.finding != "" && !isDamaged {
			findings = append(findings, d)
		} else {
			others = append(others, d)
		}
	}
	return findings, others
}

// reportedDefects returns the defects that the run itself recorded.
func (r reading) reportedDefects() []defect {
	var d []defect
	for _, e := range r.H.Events {
		if e.Kind != history.Inconclusive {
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

// recordDefects returns the defects that were reported outside the record, and one for each file whose line count
// differs from the count in the record's last line.
func (r reading) recordDefects() []defect {
	var d []defect
	for _, why := range r.Info.Defects {
		if !r.wasRolledBack() {
			d = append(d, defect{why: why, inRecord: true})
		}
	}
	for _, e := range r.H.Events {
		written, ok := e.Done()
		if !ok {
			continue
		}
		for _, f := range []struct {
			file          string
			written, have int
		}{
			{results.OpsFile, written.Ops, r.H.Len()},
			{results.ChangesFile, written.Changes, len(r.H.Changes)},
			{results.PassesFile, written.Passes, len(r.H.Passes)},
			{results.WatchesFile, written.Notices, len(r.H.Notices)},
			{answers.File, answers.LinesWritten(e), answers.LinesWritten(e)}, // only Info.Lines can differ
		} {
			if n, counted := r.Info.Lines[f.file]; counted {
				f.have = n
			}
			if f.written >= 0 && f.written != f.have {
				d = append(d, defect{
					why: fmt.Sprintf("%s is not what was recorded: it holds %d lines, %d were written",
						f.file, f.have, f.written),
					inRecord: f.file != answers.File, // its only check notices a loss, and no other depends on it
				})
			}
		}
	}
	return d
}

// isTruncated reports whether the record ends early: the run did not write its last line, or a load driver did not
// report. An operation is recorded only when it ends. Those in flight are therefore missing, although their writes may
// have been read.
func (r reading) isTruncated() bool {
	if _, done := r.H.PhaseStart(history.PhaseDone); !done {
		return true
	}
	return r.lacksDriverReport()
}

// lacksDriverReport reports whether a load driver did not report what it sent.
func (r reading) lacksDriverReport() bool {
	offered := r.sentByDriver()
	return r.Loaded && slices.ContainsFunc(r.Info.ClientsIn(r.H), func(c string) bool {
		_, reported := offered[c]
		return !reported
	})
}

// clockDefects returns a defect if an operation returned before it was called. If clocks disagree, no order of
// operations can be trusted.
func (r reading) clockDefects() []defect {
	for i, row := range r.H.Rows() {
		if row.Return < row.Call {
			o := r.H.At(i)
			return []defect{{
				why:      "an operation returned before it was called (" + o.String() + "): the clocks disagree",
				inRecord: true,
			}}
		}
	}
	return nil
}

func (r reading) hasEvent(kind history.EventKind) bool {
	return slices.ContainsFunc(r.H.Events, func(e history.Event) bool { return e.Kind == kind })
}

// processExited reports whether one of the store's processes exited by itself, which cuts a run short.
func (r reading) processExited() bool { return r.hasEvent(history.Ended) }

// injectionDefects returns a defect for each fault that was not injected, verified and healed as planned. Once the
// store has refused a step, the rest of the plan cannot be expected to work.
func (r reading) injectionDefects(s *results.Summary) []defect {
	misses := r.misses()
	d, refusedAt := refusalDefects(s.Injections, misses)
	endedEarly := s.Interrupted || r.processExited() || len(d) > 0
	terminations := r.terminations()
	for i, k := range s.Injections {
		name := fmt.Sprintf("fault %d (%s)", i+1, k.Fault)
		injected, healed := r.Observed(i)
		switch {
		case k.Stopped, k.Skipped:
		case k.Missed != "" && misses[i].at >= refusedAt:
		case k.Missed != "":
			d = append(d, defect{why: name + " failed: " + k.Missed, unhealed: k.InEffect != nil})
		case k.Marked: // only the user can observe a marked fault
		case endedEarly: // which explains the cases below
		case k.InEffect == nil && r.hasEvent(history.Violated):
			d = append(d, defect{why: name + " was never injected, because a violated invariant ended the run"})
		case k.InEffect == nil:
			d = append(d, defect{why: name + " was never injected, and the record does not say why"})
		case !injected:
			d = append(d, defect{why: name + " was not verified: its effect was not observed"})
		case k.Healed == nil:
			d = append(d, defect{why: name + " was never healed"})
		case !healed:
			d = append(d, defect{why: name + " was not verified: its heal was not observed"})
		case k.Has(reckon.Instant):
		case faultLength(k, terminations[i], s.LoadEnd) < (k.Planned[1]-k.Planned[0])/2:
			// A fault may start late while it looks for a leader. Below half its length, it is not the planned fault.
			d = append(d, defect{
				why: fmt.Sprintf("%s lasted %s s of the %s s planned", name,
					formatSeconds(faultLength(k, terminations[i], s.LoadEnd)),
					formatSeconds(k.Planned[1]-k.Planned[0])),
			})
		case r.wasHealedLate(i, k):
			d = append(d, defect{
				tooBusy: true,
				why: fmt.Sprintf("%s lasted %s s instead of %s s", name,
					human.Fixed(*k.Healed-*k.Acted, 2), formatSeconds(k.Planned[1]-k.Planned[0])),
			})
		}
	}
	return d
}

// wasHealedLate reports whether the i-th injection is a network fault that lasted over twice its plan, plus the
// lateness that the links may have. Other heals may wait for the store. So may a later injection of the same queue,
// which then delays the heal of one that it overlaps.
func (r reading) wasHealedLate(i int, k results.Injection) bool {
	isNetworkFault := trait.GroupOf(k.Fault).Name == string(reckon.NetworkFaults)
	if !isNetworkFault || r.Info.LateBound == 0 || i >= len(r.Info.Planned) {
		return false
	}
	planned := r.Info.Planned[i]
	if *k.Healed-*k.Acted <= (2*(planned.To-planned.From) + r.Info.LateBound).Seconds() {
		return false
	}
	return !slices.ContainsFunc(r.Info.Planned[i+1:], func(later numbers.Planned) bool {
		return later.Queue == planned.Queue && later.From < planned.To
	})
}

// terminations returns the numbers of the injections that sent SIGTERM.
func (r reading) terminations() map[int]bool {
	all := map[int]bool{}
	for _, e := range r.H.Events {
		if n, ok := e.InjectionNumber(); ok && e.Terminated() {
			all[n] = true
		}
	}
	return all
}

// faultLength returns how many seconds a healed fault lasted. A process that gets SIGTERM stops serving long before it
// exits, so the part of its shutdown that lies within the load counts too.
func faultLength(k results.Injection, terminated bool, loadEnd float64) float64 {
	length := *k.Healed - *k.InEffect
	if terminated {
		length += max(0, min(*k.InEffect, loadEnd)-*k.Acted)
	}
	return length
}

// sentByDriver returns how many operations each load driver reported that it sent.
func (r reading) sentByDriver() map[string]int {
	offered := map[string]int{}
	for _, e := range r.H.Events {
		if e.Kind == history.Driver {
			offered[e.Subject] = e.OpsSent()
		}
	}
	return offered
}

// driverDefects compares the number of operations that each load driver reported with the number on record.
func (r reading) driverDefects(s *results.Summary) []defect {
	if !r.Loaded {
		return nil
	}
	offered := r.sentByDriver()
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
			d = append(d, defect{
				why:      fmt.Sprintf("operations vanished: %s sent %d, %d are on record", c, n, recorded[c]),
				inRecord: true,
			})
		case !reported && !s.Interrupted:
			d = append(d, defect{why: "the load driver of " + c + " did not report what it sent", inRecord: true})
		}
	}
	return d
}

// loadDefects returns a defect if the load generator stalled, or lagged beyond its bound.
func (r reading) loadDefects(s *results.Summary) []defect {
	bound := r.Info.LagBound
	if s.Load.Lag != nil && s.Load.Lag.Max > numbers.Micros(r.Info.ElectionTimeout) && r.Info.ElectionTimeout > 0 {
		return []defect{{
			tooBusy: true,
			why: fmt.Sprintf("the load generator stood still: "+
				"an operation was dispatched %v late, longer than an election timeout",
				microsToDuration(s.Load.Lag.Max)),
		}}
	}
	if s.Load.Lag == nil || bound <= 0 || s.Load.Lag.P99 <= numbers.Micros(bound) {
		return nil
	}
	return []defect{{
		tooBusy: true,
		why: fmt.Sprintf("the load generator lagged: %v behind its schedule at p99, the bound is %v",
			microsToDuration(s.Load.Lag.P99), bound),
	}}
}

// formatSeconds prints a number of seconds without noise: 0.1, 5, 2000.
func formatSeconds(s float64) string { return strconv.FormatFloat(s, 'f', -1, 32) }

// wasInterrupted reports whether the run was cut short: it says so itself, or its record ends before
// the run did.
func (r reading) wasInterrupted() bool {
	_, done := r.H.PhaseStart(history.PhaseDone)
	return r.hasEvent(history.Interrupted) || (!done && !r.hasEvent(history.Inconclusive))
}

// LacksDriverReport reports whether a load driver ended without reporting what it sent. Its last operations may then
// be missing from the record.
func LacksDriverReport(record *numbers.Reading) bool { return reading{record}.lacksDriverReport() }
