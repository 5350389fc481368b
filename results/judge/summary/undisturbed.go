package summary

import (
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// A restKind says which part of a run is measured.
type restKind struct {
	withoutSteadyWork bool // it lacks the times in which other work filled the CPUs, rather than the disturbances
	withWatches       bool // their measures need more memory
}

// undisturbedOutcome returns the outcome of the run without the times that can excuse. It is empty if steady work
// leaves no time. It streams the record itself, so the result does not depend on how the run is judged.
func undisturbedOutcome(dir *results.Dir, s results.Summary, kind restKind) (o measure.Outcome, err error) {
	if err := results.CheckRecord(dir, answers.File, results.APIFile); err != nil {
		return o, err
	}
	p, file, err := dir.Plan()
	if err != nil {
		return o, err
	}
	rec, err := results.OpenRecording(dir)
	if err != nil {
		return o, err
	}
	sparse, _ := rec.Sparse()
	if kind.withWatches {
		sparse.Notices, sparse.Changes = copies(rec.Notices()), copies(rec.Changes())
	}
	h, in := Session(&sparse, InfoOfPlan(p, file, nil))
	load, _ := h.PhaseStart("load")
	excusing := numbers.DisturbanceExcusing(s.Disturbances)
	if kind.withoutSteadyWork {
		excusing = numbers.DisturbanceOfLoad(numbers.DisturbanceFindSteadyWork(h.Events, load), s.LoadEnd)
		if !numbers.DisturbanceLeaveTime(excusing, s.LoadEnd) {
			return o, rec.Err()
		}
	}
	cuts := newCuts(excusing, load)
	in = cuts.info(in, load)
	in.ReadFullOps = func(yield func(*history.Op) bool) error {
		cuts.ops(rec.Ops())(yield)
		return rec.Err()
	}
	rest := Of(cuts.history(h, rec.Ops()), in, s.Checks)
	for _, d := range excusing { // the record cannot do without these events
		rest.Leaders.Changes -= s.Leaders.ChangesBetween(d.Span[0], d.Span[1])
	}
	return measure.From(rest), rec.Err()
}

func copies[T any](items iter.Seq[*T]) (all []T) {
	for x := range items {
		all = append(all, *x)
	}
	return all
}

// A cut is a time that is left out of a record.
type cut struct {
	history.Span
	earlier time.Duration // the length of all cuts before it
}

// cuts are in the order of time, and do not overlap.
type cuts []cut

func newCuts(all []results.Disturbance, loadStart time.Duration) (c cuts) {
	instant := func(seconds float64) time.Duration { return loadStart + time.Duration(seconds*float64(time.Second)) }
	var earlier time.Duration
	for _, d := range all {
		at := history.Span{From: instant(d.Span[0]), To: instant(d.Span[1])}
		c = append(c, cut{at, earlier})
		earlier += at.Length()
	}
	return c
}

// latest returns the last cut that began at or before the instant. If there is none, it returns an empty one.
func (c cuts) latest(at time.Duration) cut {
	if i := sort.Search(len(c), func(i int) bool { return c[i].From > at }); i > 0 {
		return c[i-1]
	}
	return cut{From: at, To: at}
}

// shift changes the instants to those of a clock that stood still during the cuts.
func (c cuts) shift(instants ...*time.Duration) {
	for _, at := range instants {
		last := c.latest(*at)
		*at -= last.earlier + min(*at, last.To) - last.From
	}
}

// history returns h with the operations, as if the clock had stood still during the cuts. Operations that were due in a
// cut and passes that lie within one are left out. All other waits are shorter by their part in the cuts. The result
// serves only to measure times, and no check may be made on it.
func (c cuts) history(h *history.History, ops iter.Seq2[int32, *history.Op]) *history.History {
	rest := &history.History{
		Events: slices.Clone(h.Events), Notices: slices.Clone(h.Notices), Changes: h.Changes, Log: &history.Log{},
	}
	for i := range rest.Events {
		c.shift(&rest.Events[i].At)
	}
	for i := range rest.Notices {
		c.shift(&rest.Notices[i].At)
	}
	add := rest.Log.AddBrief
	if len(rest.Notices) > 0 { // watch events are matched with the writes
		add = rest.Log.Add
	}
	for o := range c.ops(ops) {
		add(o)
	}
	for _, p := range h.Passes {
		if p.Return <= c.latest(p.Call).To {
			continue
		}
		stall := check.PassStall(&p)
		c.shift(&stall.From, &stall.To, &p.Call, &p.Return)
		p.Stood = min(p.Stood, stall.Length())
		p.Nodes = slices.Clone(p.Nodes)
		for i := range p.Nodes {
			c.shift(&p.Nodes[i].Started, &p.Nodes[i].Completed)
		}
		rest.Passes = append(rest.Passes, p)
	}
	return rest
}

// ops yields the operations that were not due in a cut, on the clock of shift. Each is valid until the next.
func (c cuts) ops(all iter.Seq2[int32, *history.Op]) iter.Seq[*history.Op] {
	return func(yield func(*history.Op) bool) {
		var o history.Op
		for _, each := range all {
			if each.Due < c.latest(each.Due).To {
				continue
			}
			o = *each
			c.shift(&o.Due, &o.Call, &o.Return)
			if !yield(&o) {
				return
			}
		}
	}
}

// info returns the plan's times on the clock of shift.
func (c cuts) info(in Info, loadStart time.Duration) Info {
	times := []*time.Duration{&in.Warmup, &in.Duration}
	in.Planned = slices.Clone(in.Planned)
	for i := range in.Planned {
		times = append(times, &in.Planned[i].From, &in.Planned[i].To)
	}
	for _, sinceLoad := range times {
		at := loadStart + *sinceLoad
		c.shift(&at)
		*sinceLoad = at - loadStart
	}
	return in
}
