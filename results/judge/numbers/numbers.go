// Package numbers computes every number of a summary from the history of a run. It is pure: the same
// history gives the same numbers.
//
// An instant of type time.Duration counts from the run's epoch. One of type float64, as in a Summary, is in seconds
// since the start of the load. A length of type float64 is in milliseconds, unless its comment says otherwise.
package numbers

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// Numbers returns a summary with all numbers set. It lacks what is concluded from numbers and checks: the verdict, the
// notes and the text of Summary.Answer.
func (r *Reading) Numbers() results.Summary {
	limit, basis := r.sloLimit()
	service := r.service()
	info := r.Info
	s := results.Summary{
		Definitions: results.DefinitionsVersion,
		Seed:        info.Seed,
		Words:       nonNil(info.Words),
		Duration:    info.Duration.Seconds(),
		Warmup:      info.Warmup.Seconds(),
		Setup:       new(r.setup()),
		Phases:      r.phases(),
		LoadEnd:     r.Since(r.LoadEnd),
		Settle:      r.settleTime(),
		Unsettled:   r.unsettledCluster(),
		Rejoin:      r.rejoin(),

		Ops:    r.loadOps(),
		Stages: r.stages(),
		Errors: r.errorCounts(),

		Strikes:           nonNil(r.strikes),
		Typed:             r.typedCommands(),
		Defragmentations:  r.defragmentations(),
		FailedMaintenance: r.failedMaintenance(),
		Leaders:           r.Leaders(),
		Unavailability:    r.unavailability(service),
		Outages:           r.outages(r.countLoad(limit), service),
		Degradation:       r.degradation(limit, basis),

		Watch:      r.watchDelays(),
		Kibishii:   r.kibishii(),
		Kubernetes: r.kubernetes(),
		App:        r.app(),

		Links:    r.links(),
		Captured: r.captureCounts(),
		Load:     r.generatorLag(),
		Host:     r.hostMetrics(),
		Members:  r.memberMetrics(),
	}
	if r.FaultFrom >= 0 {
		s.FaultFrom, s.FaultTo = new(r.Since(r.FaultFrom)), new(r.Since(r.faultTo))
	}
	s.Disturbances = r.disturbances()
	r.addShortGaps(&s, service)
	r.addLoadNumbers(&s, limit)
	r.addLinksAlone(&s)
	s.Bottlenecks = r.bottlenecks(&s)
	s.Resources = r.resources(s.Members)
	s.InFault, s.AtHeal = r.serviceAroundHeal(service, s.Leaders)
	if s.Degradation != nil {
		s.Degradation.Late = r.slowMedian(service.All.Service)
	}
	return s
}

// nonNil makes an empty list [] in JSON, not null.
func nonNil[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}

// typedCommands returns the commands that people ran on hosts, in the order in which they began.
func (r *Reading) typedCommands() (all []results.Typed) {
	for _, e := range r.H.Events {
		if e.Kind != history.Typed {
			continue
		}
		took, status := e.Typed()
		all = append(all, results.Typed{
			At: r.Since(e.At - took), Took: took.Seconds(), Host: e.Subject, Command: e.Detail, Status: status,
		})
	}
	slices.SortStableFunc(all, func(a, b results.Typed) int { return cmp.Compare(a.At, b.At) })
	return all
}

// loadOps counts the operations of the load by outcome.
func (r *Reading) loadOps() (ops results.Ops) {
	for _, o := range r.H.Rows() {
		if o.Stage == history.Load {
			countOp(&ops, o.Outcome)
		}
	}
	return ops
}

func countOp(ops *results.Ops, outcome history.Outcome) {
	ops.Offered++
	switch outcome {
	case history.OK:
		ops.OK++
	case history.Failed:
		ops.Failed++
	default:
		ops.Unknown++
	}
}

// readInjections combines the recorded injections with the planned ones. A fault's number is its index in the plan.
func (r *Reading) readInjections() []results.Strike {
	strikes := make([]results.Strike, len(r.Info.Planned))
	for i, p := range r.Info.Planned {
		strikes[i] = results.Strike{
			Fault: p.Fault, Name: p.Name, Planned: [2]float64{Seconds(p.From), Seconds(p.To)},
			Entry: p.Entry, Prepares: p.Prepares, Continues: p.Continues, AllNodes: p.AllNodes,
		}
	}
	r.verifications = map[int]*verification{}
	for _, e := range r.H.Events {
		switch e.Kind {
		case history.Struck, history.Triggered, history.Healed, history.Verified, history.Missed, history.Served,
			plan.RepeatSkippedKind:
		default:
			continue
		}
		if i, ok := e.Strike(); ok {
			for len(strikes) <= i {
				strikes = append(strikes, results.Strike{})
			}
			if r.verifications[i] == nil {
				r.verifications[i] = &verification{}
			}
			r.addFaultEvent(e, &strikes[i], r.verifications[i])
		}
	}
	for i, v := range r.verifications {
		if strikes[i].Control { // it has no effect to observe
			*v = verification{struck: true, healed: strikes[i].Healed != nil}
		}
		strikes[i].Verified = v.struck && v.healed && !v.tooShort && strikes[i].Missed == ""
	}
	return strikes
}

// verification records whether a fault's injection and its heal were observed.
type verification struct {
	struck, healed bool
	tooShort       bool // it ended before the observation could tell
}

// Observed reports whether the fault with that number was observed in effect, and whether its heal was observed.
func (r *Reading) Observed(strike int) (struck, healed bool) {
	if v := r.verifications[strike]; v != nil {
		return v.struck, v.healed
	}
	return false, false
}

// addFaultEvent copies what one event says about an injection into s and v.
func (r *Reading) addFaultEvent(e history.Event, s *results.Strike, v *verification) {
	switch e.Kind {
	case history.Struck:
		in := e.Injection()
		s.Fault = cmp.Or(s.Fault, in.Fault)
		s.Detail = in.Target
		s.Struck = new(r.Since(e.At))
		s.Acted = new(r.Since(e.At - in.Took))
		s.Marked = e.Marked()
		s.Ineffective = in.Ineffective
		s.Control = in.Control
		if s.Planned == [2]float64{} {
			s.Planned = [2]float64{in.PlannedFrom.Seconds(), in.PlannedTo.Seconds()}
		}
	case history.Triggered:
		s.Triggered = new(r.Since(e.At))
		s.Seen = append(s.Seen, fmt.Sprintf("%.3f s: %s", r.Since(e.At), e.Detail))
	case history.Healed:
		s.Fault = cmp.Or(s.Fault, e.Subject)
		s.Healed = new(r.Since(e.At))
		s.StillDown = r.stillDown(e)
	case history.Served:
		again := results.ServedAgain{Member: e.Subject, At: r.Since(e.At), After: Seconds(e.After())}
		s.Served = slices.DeleteFunc(s.Served, func(x results.ServedAgain) bool { return x.Member == e.Subject })
		s.Served = append(s.Served, again)
	case plan.RepeatSkippedKind:
		s.Skipped = true
	case history.Missed:
		s.Fault = cmp.Or(s.Fault, e.Subject)
		s.Missed = cmp.Or(e.Detail, "no reason was given")
		s.Stopped = e.Stopped()
		if ago := e.Attempt(); ago > 0 {
			s.Tried = new(r.Since(e.At - ago))
		}
	case history.Verified:
		s.Seen = append(s.Seen, fmt.Sprintf("%.3f s: %s", r.Since(e.At), e.Detail))
		s.Reclaimed = cmp.Or(e.Reclaimed(), s.Reclaimed)
		v.struck = v.struck || e.End == history.EndStruck
		v.tooShort = v.tooShort || e.TooShort()
		v.healed = v.healed || e.End == history.EndHealed
	}
}

// restartGrace is how long after the marked end of a fault a node may take to answer again. The end is marked before
// --heal-cmd runs, and a node needs time to start and to be asked.
const restartGrace = 5 * time.Second

// stillDown returns the nodes that did not answer at the marked end of a fault, nor within restartGrace after it.
func (r *Reading) stillDown(end history.Event) (nodes []string) {
	for _, node := range end.StillDown() {
		cameBack := func(e history.Event) bool {
			return e.Kind == history.Up && e.Subject == node && e.At >= end.At && e.At <= end.At+restartGrace
		}
		if !slices.ContainsFunc(r.H.Events, cameBack) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

func (r *Reading) phases() []results.PhaseAt {
	out := []results.PhaseAt{}
	for _, e := range r.H.Events {
		if e.Kind == history.Phase {
			out = append(out, results.PhaseAt{Name: e.Subject, At: r.Since(e.At)})
		}
	}
	return out
}

// settleTime returns how many seconds the store took to settle after the last heal, or nil if it did not settle. The
// heal may be long before the end of the load.
func (r *Reading) settleTime() *float64 {
	from := r.LoadEnd
	if r.faultTo >= 0 {
		from = r.faultTo
	}
	if at, settled := r.Settled(); settled {
		return new(Seconds(max(0, at-from)))
	}
	return nil
}

// Settled returns when the cluster had settled, and reports whether it did.
func (r *Reading) Settled() (at time.Duration, settled bool) {
	for _, e := range r.H.Events {
		if e.Kind == history.Settled {
			return e.At, true
		}
	}
	return 0, false
}
