package resultstest

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// Recount works the numbers of a summary out again from the raw operations and events, in another
// way than package summary does: instants are looked at one by one, and every question is a loop
// over all operations. It returns a line for each number that comes out differently.
func Recount(h *history.History, info summary.Info, s results.Summary) []string {
	c := newRecount(h, info)
	c.s = s
	c.bounds()
	c.counts()
	c.quantiles()
	c.answers()
	c.outages()
	c.recoveries()
	c.shares()
	c.windows()
	c.periods()
	c.stretches()
	c.rates()
	c.watchers()
	c.noticed()
	c.sessions()
	c.findings()
	return c.wrong
}

func newRecount(h *history.History, info summary.Info) *recount {
	c := &recount{h: h, info: info, ownOutages: map[partOfKind][]away{}, partStretches: map[string][]away{}}
	c.instants()
	c.misrouted = c.findMisrouted()
	c.served = c.servedTo("")
	c.heldUp = c.findHeldUp()
	c.cutClients = c.clientCuts()
	c.passedOn = c.findPassedOn()
	c.judgesNodes = true // only now, because it must change none of these
	c.limit = c.sloLimit()
	return c
}

// A recount is the summary in question, and what is wrong with it.
type recount struct {
	h    *history.History
	info summary.Info
	s    results.Summary

	load      []*history.Op        // operations of the load
	heldUp    map[*history.Op]bool // see findHeldUp
	misrouted map[*history.Op]bool // see findMisrouted
	passedOn  map[*history.Op]bool // see findPassedOn

	cutClients    map[string][]away     // see clientCuts
	ownOutages    map[partOfKind][]away // see outagesOf
	partStretches map[string][]away     // see stretchesOf

	judgesNodes bool // see missesNode

	start, end         time.Duration // of the load
	faulty             bool
	injectedAt, healed time.Duration // first injection acted, last heal
	injections         map[int]*recountedInjection
	limit              time.Duration // the SLO's limit

	served func(*history.Op) bool // the operations that say whether there was service

	wrong []string
}

// recountedInjection is when an injection acted, was in effect, and was healed (never: at the end of time), and when
// it was planned, since the start of the load.
type recountedInjection struct{ acted, effect, healed, planned time.Duration }

const never = time.Duration(math.MaxInt64)

func (rc *recount) is(what string, got, want float64) {
	if math.Abs(got-want) > 0.0021+1e-6*math.Abs(want) { // as far as milliseconds are rounded
		rc.wrong = append(rc.wrong, fmt.Sprintf("%s is %v, recounted %v", what, got, want))
	}
}

func (rc *recount) same(what string, got, want any) {
	if got != want {
		rc.wrong = append(rc.wrong, fmt.Sprintf("%s is %v, recounted %v", what, got, want))
	}
}

func millis(d time.Duration) float64 { return float64(d) / 1e6 }

func (rc *recount) seconds(at time.Duration) float64 { return float64(at-rc.start) / 1e9 }

// instants finds when the load began and ended, and when faults were in effect.
func (rc *recount) instants() {
	last := time.Duration(0)
	drained := never
	rc.injections = map[int]*recountedInjection{}
	for _, e := range rc.h.Events {
		last = max(last, e.At)
		i, _ := e.InjectionNumber()
		switch {
		case e.Begins(history.PhaseLoad):
			rc.start = e.At
		case e.Begins(history.PhaseDrain):
			drained = e.At
		case e.Kind == history.Injected:
			rc.injections[i] = &recountedInjection{acted: e.At - e.Injection().Took, effect: e.At, healed: never, planned: rc.info.Planned[i].From}
		case e.Kind == history.Healed && rc.injections[i] != nil:
			rc.injections[i].healed = e.At
		}
	}
	for i := range rc.h.Ops {
		last = max(last, rc.h.Ops[i].Return)
		if rc.h.Ops[i].Stage == history.Load {
			rc.load = append(rc.load, &rc.h.Ops[i])
		}
	}
	rc.end = min(rc.start+rc.info.Duration, drained)
	if drained == never {
		rc.end = min(rc.end, max(last, rc.start))
	}
	rc.injectedAt = never
	maps.DeleteFunc(rc.injections, func(injection int, _ *recountedInjection) bool {
		return rc.idle(injection) || rc.info.Planned[injection].Prepares
	})
	for _, k := range rc.injections {
		k.acted = rc.start + (k.acted - rc.start).Truncate(time.Microsecond) // as exact as a summary is
		rc.faulty = true
		rc.injectedAt = min(rc.injectedAt, k.acted)
		if k.healed != never {
			k.healed = rc.start + (k.healed - rc.start).Truncate(time.Microsecond)
		}
		rc.healed = max(rc.healed, rc.until(k))
	}
}

// bounds holds the instants against those of the summary.
func (rc *recount) bounds() {
	rc.is("load_end_s", rc.s.LoadEnd, rc.seconds(rc.end))
	if rc.faulty && rc.s.FaultFrom != nil && rc.s.FaultTo != nil {
		rc.is("fault_from_s", *rc.s.FaultFrom, rc.seconds(rc.injectedAt))
		rc.is("fault_to_s", *rc.s.FaultTo, rc.seconds(rc.healed))
	}
	rc.same("a fault in the summary", rc.s.FaultFrom != nil, rc.faulty)
}

// phase returns the part of the load that the operation belongs to: 0 before, 1 during, 2 after.
func (rc *recount) phase(o *history.Op) int {
	switch {
	case !rc.faulty || o.Return < rc.injectedAt:
		return 0
	case o.Due > rc.healed:
		return 2
	}
	return 1
}

// counts recounts what was offered, stage by stage, and how it ended.
func (rc *recount) counts() {
	count := func(wanted func(*history.Op) bool) (n results.Ops) {
		for i := range rc.h.Ops {
			if o := &rc.h.Ops[i]; wanted(o) {
				n.Offered++
				n.OK += map[history.Outcome]int{history.OK: 1}[o.Outcome]
				n.Failed += map[history.Outcome]int{history.Failed: 1}[o.Outcome]
				n.Unknown += map[history.Outcome]int{history.Unknown: 1}[o.Outcome]
			}
		}
		return n
	}
	rc.same("ops", rc.s.Ops, count(func(o *history.Op) bool { return o.Stage == history.Load }))
	for stage, n := range map[history.Stage]results.StageCount{history.Load: rc.s.Stages.Load, history.Preload: rc.s.Stages.Preload, history.Final: rc.s.Stages.Final} {
		rc.same("stages "+stage.String(), n.Ops, count(func(o *history.Op) bool { return o.Stage == stage }))
		rc.same("writes of stage "+stage.String(), n.Writes, count(func(o *history.Op) bool {
			return o.Stage == stage && o.Kind == history.Write && o.Outcome == history.OK
		}).Offered)
	}
	for _, part := range slices.Concat(rc.s.Outages.Clients, rc.s.Outages.Members, rc.s.Outages.Regions) {
		rc.same("operations of "+part.Name, part.Ops, count(func(o *history.Op) bool { return o.Stage == history.Load && rc.belongs(o, part.Name) }))
	}
	failed := 0
	for _, e := range rc.s.Errors {
		failed += e.N
		through := 0
		for _, n := range e.Via {
			through += n
		}
		rc.same("operations through members with "+e.Text, through, e.N)
	}
	rc.same("errors", failed, rc.s.Ops.Failed+rc.s.Ops.Unknown)
}

// belongs reports whether the operation is of that client, through that member, or of that region.
func (rc *recount) belongs(o *history.Op, part string) bool {
	return o.Client == part || o.Via == part || rc.info.Regions[o.Client] == part
}

// quantiles recounts latencies: a quantile is the smallest sample that enough do not exceed.
func (rc *recount) quantiles() {
	l := rc.s.Latency
	for _, q := range []struct {
		name string
		q    *results.Quantiles
	}{{"all", l.All}, {"before", l.Before}, {"during", l.During}, {"after", l.After}, {"reads", l.Reads}, {"writes", l.Writes}} {
		ms := rc.latencies(q.name)
		rc.same("latency "+q.name+" is there", q.q != nil, len(ms) > 0)
		if q.q == nil || len(ms) == 0 {
			continue
		}
		rc.same("latency "+q.name+" n", q.q.N, len(ms))
		mean := 0.0
		for _, x := range ms {
			mean += x / float64(len(ms))
		}
		rc.is("latency "+q.name+" mean", q.q.Mean, mean)
		for p, got := range map[float64]float64{
			0.5: q.q.P50, 0.9: q.q.P90, 0.95: q.q.P95, 0.99: q.q.P99, 0.999: q.q.P999, 1: q.q.Max,
		} {
			rc.is(fmt.Sprintf("latency %s p%v", q.name, 100*p), got, smallest(ms, p))
		}
	}
}

// part returns the operations of a phase, of a kind, or all.
func (rc *recount) part(name string) func(*history.Op) bool {
	return map[string]func(*history.Op) bool{
		"all":    func(*history.Op) bool { return true },
		"before": func(o *history.Op) bool { return rc.phase(o) == 0 },
		"during": func(o *history.Op) bool { return rc.phase(o) == 1 },
		"after":  func(o *history.Op) bool { return rc.phase(o) == 2 },
		"reads":  func(o *history.Op) bool { return o.Kind == history.Read },
		"writes": func(o *history.Op) bool { return o.Kind == history.Write },
	}[name]
}

// latencies returns those of the part's acknowledged operations, in milliseconds.
func (rc *recount) latencies(part string) (ms []float64) {
	of := rc.part(part)
	for _, o := range rc.load {
		if o.Outcome == history.OK && !rc.heldUp[o] && of(o) {
			ms = append(ms, millis(o.Return-o.Due))
		}
	}
	return ms
}

// smallest returns the smallest sample that at least the share p of all do not exceed.
func smallest(ms []float64, p float64) float64 {
	for i, x := range slices.Sorted(slices.Values(ms)) {
		if float64(i+1) >= p*float64(len(ms))-1e-9 {
			return x
		}
	}
	return math.Inf(1)
}

// until returns when the injection was healed; where it never was, when the load ended.
func (rc *recount) until(k *recountedInjection) time.Duration {
	if k.healed == never {
		return rc.end
	}
	return k.healed
}
