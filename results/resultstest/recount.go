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

func (c *recount) is(what string, got, want float64) {
	if math.Abs(got-want) > 0.0021+1e-6*math.Abs(want) { // as far as milliseconds are rounded
		c.wrong = append(c.wrong, fmt.Sprintf("%s is %v, recounted %v", what, got, want))
	}
}

func (c *recount) same(what string, got, want any) {
	if got != want {
		c.wrong = append(c.wrong, fmt.Sprintf("%s is %v, recounted %v", what, got, want))
	}
}

func millis(d time.Duration) float64 { return float64(d) / 1e6 }

func (c *recount) seconds(at time.Duration) float64 { return float64(at-c.start) / 1e9 }

// instants finds when the load began and ended, and when faults were in effect.
func (c *recount) instants() {
	last, drained := time.Duration(0), never
	c.injections = map[int]*recountedInjection{}
	for _, e := range c.h.Events {
		last = max(last, e.At)
		i, _ := e.InjectionNumber()
		switch {
		case e.Begins("load"):
			c.start = e.At
		case e.Begins("drain"):
			drained = e.At
		case e.Kind == history.Injected:
			c.injections[i] = &recountedInjection{acted: e.At - e.Injection().Took, effect: e.At, healed: never, planned: c.info.Planned[i].From}
		case e.Kind == history.Healed && c.injections[i] != nil:
			c.injections[i].healed = e.At
		}
	}
	for i := range c.h.Ops {
		last = max(last, c.h.Ops[i].Return)
		if c.h.Ops[i].Stage == history.Load {
			c.load = append(c.load, &c.h.Ops[i])
		}
	}
	c.end = min(c.start+c.info.Duration, drained)
	if drained == never {
		c.end = min(c.end, max(last, c.start))
	}
	c.injectedAt = never
	maps.DeleteFunc(c.injections, func(injection int, _ *recountedInjection) bool {
		return c.idle(injection) || c.info.Planned[injection].Prepares
	})
	for _, k := range c.injections {
		k.acted = c.start + (k.acted - c.start).Truncate(time.Microsecond) // as exact as a summary is
		c.faulty, c.injectedAt = true, min(c.injectedAt, k.acted)
		if k.healed != never {
			k.healed = c.start + (k.healed - c.start).Truncate(time.Microsecond)
		}
		c.healed = max(c.healed, c.until(k))
	}
}

// bounds holds the instants against those of the summary.
func (c *recount) bounds() {
	c.is("load_end_s", c.s.LoadEnd, c.seconds(c.end))
	if c.faulty && c.s.FaultFrom != nil && c.s.FaultTo != nil {
		c.is("fault_from_s", *c.s.FaultFrom, c.seconds(c.injectedAt))
		c.is("fault_to_s", *c.s.FaultTo, c.seconds(c.healed))
	}
	c.same("a fault in the summary", c.s.FaultFrom != nil, c.faulty)
}

// phase returns the part of the load that the operation belongs to: 0 before, 1 during, 2 after.
func (c *recount) phase(o *history.Op) int {
	switch {
	case !c.faulty || o.Return < c.injectedAt:
		return 0
	case o.Due > c.healed:
		return 2
	}
	return 1
}

// counts recounts what was offered, stage by stage, and how it ended.
func (c *recount) counts() {
	count := func(wanted func(*history.Op) bool) (n results.Ops) {
		for i := range c.h.Ops {
			if o := &c.h.Ops[i]; wanted(o) {
				n.Offered++
				n.OK += map[history.Outcome]int{history.OK: 1}[o.Outcome]
				n.Failed += map[history.Outcome]int{history.Failed: 1}[o.Outcome]
				n.Unknown += map[history.Outcome]int{history.Unknown: 1}[o.Outcome]
			}
		}
		return n
	}
	c.same("ops", c.s.Ops, count(func(o *history.Op) bool { return o.Stage == history.Load }))
	for stage, n := range map[history.Stage]results.StageCount{history.Load: c.s.Stages.Load, history.Preload: c.s.Stages.Preload, history.Final: c.s.Stages.Final} {
		c.same("stages "+stage.String(), n.Ops, count(func(o *history.Op) bool { return o.Stage == stage }))
		c.same("writes of stage "+stage.String(), n.Writes, count(func(o *history.Op) bool {
			return o.Stage == stage && o.Kind == history.Write && o.Outcome == history.OK
		}).Offered)
	}
	for _, part := range slices.Concat(c.s.Outages.Clients, c.s.Outages.Members, c.s.Outages.Regions) {
		c.same("operations of "+part.Name, part.Ops, count(func(o *history.Op) bool { return o.Stage == history.Load && c.belongs(o, part.Name) }))
	}
	failed := 0
	for _, e := range c.s.Errors {
		failed += e.N
		through := 0
		for _, n := range e.Via {
			through += n
		}
		c.same("operations through members with "+e.Text, through, e.N)
	}
	c.same("errors", failed, c.s.Ops.Failed+c.s.Ops.Unknown)
}

// belongs reports whether the operation is of that client, through that member, or of that region.
func (c *recount) belongs(o *history.Op, part string) bool {
	return o.Client == part || o.Via == part || c.info.Regions[o.Client] == part
}

// quantiles recounts latencies: a quantile is the smallest sample that enough do not exceed.
func (c *recount) quantiles() {
	l := c.s.Latency
	for _, q := range []struct {
		name string
		q    *results.Quantiles
	}{{"all", l.All}, {"before", l.Before}, {"during", l.During}, {"after", l.After}, {"reads", l.Reads}, {"writes", l.Writes}} {
		ms := c.latencies(q.name)
		if c.same("latency "+q.name+" is there", q.q != nil, len(ms) > 0); q.q == nil || len(ms) == 0 {
			continue
		}
		c.same("latency "+q.name+" n", q.q.N, len(ms))
		mean := 0.0
		for _, x := range ms {
			mean += x / float64(len(ms))
		}
		c.is("latency "+q.name+" mean", q.q.Mean, mean)
		for p, got := range map[float64]float64{
			0.5: q.q.P50, 0.9: q.q.P90, 0.95: q.q.P95, 0.99: q.q.P99, 0.999: q.q.P999, 1: q.q.Max,
		} {
			c.is(fmt.Sprintf("latency %s p%v", q.name, 100*p), got, smallest(ms, p))
		}
	}
}

// part returns the operations of a phase, of a kind, or all.
func (c *recount) part(name string) func(*history.Op) bool {
	return map[string]func(*history.Op) bool{
		"all":    func(*history.Op) bool { return true },
		"before": func(o *history.Op) bool { return c.phase(o) == 0 },
		"during": func(o *history.Op) bool { return c.phase(o) == 1 },
		"after":  func(o *history.Op) bool { return c.phase(o) == 2 },
		"reads":  func(o *history.Op) bool { return o.Kind == history.Read },
		"writes": func(o *history.Op) bool { return o.Kind == history.Write },
	}[name]
}

// latencies returns those of the part's acknowledged operations, in milliseconds.
func (c *recount) latencies(part string) (ms []float64) {
	of := c.part(part)
	for _, o := range c.load {
		if o.Outcome == history.OK && !c.heldUp[o] && of(o) {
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
func (c *recount) until(k *recountedInjection) time.Duration {
	if k.healed == never {
		return c.end
	}
	return k.healed
}
