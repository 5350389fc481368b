package numbers

import (
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// summaryByFault returns the numbers of a run with the faults, in which ten quick reads a second accompany ops.
func summaryByFault(info Info, faults spanList, ops []history.Op, outages ...results.Downtime) results.Summary {
	var events []history.Event
	for i, at := range faults {
		events = append(events, faultEvents(i, at[0], at[1], cutting("n2-n3"))...)
	}
	info.SLO = time.Second
	r := readingOf(info, slices.Concat(steady(okRead, 0.05, 20.05, 0.1, 0.01), ops), events...)
	s := r.Numbers()
	s.Findings.Outages = outages
	r.AddFaultSlices(&s)
	return s
}

func TestEachInjectionHasItsOperations(t *testing.T) {
	type costs = []*results.FaultCost
	ofFirst := func(whose string, from, to float64) []results.Downtime {
		d := downtime(whose, from, to)
		d.Injection = new(0)
		return []results.Downtime{d}
	}
	apart := spanList{{2, 4}, {10, 13}}
	for name, tc := range map[string]struct {
		faults  spanList
		ops     []history.Op
		outages []results.Downtime
		planned []Planned
		want    costs
	}{
		"a single injection":    {faults: apart[:1], want: costs{nil}},
		"a loss between them":   {faults: apart, ops: lostWrite(5, 9), want: costs{{Sent: 20}, {Sent: 30}}},
		"a late answer":         {faults: apart, ops: okWrite(12, 14), want: costs{{Sent: 20}, {Sent: 31, Missed: 1}}},
		"caught in flight":      {faults: apart, ops: okWrite(9.99, 14), want: costs{{Sent: 20}, {Sent: 31, Missed: 1}}},
		"hung before the first": {faults: apart, ops: okWrite(0.5, 3), want: costs{{Sent: 21, Missed: 1}, {Sent: 30}}},
		"hung before the second": {
			faults: apart, ops: lostWrite(3, 11), want: costs{{Sent: 21, Missed: 1, Unanswered: 1}, {Sent: 30}},
		},
		"a longer outage":      {faults: apart, outages: ofFirst("c1", 1.8, 6), want: costs{{Sent: 40}, {Sent: 30}}},
		"a later outage":       {faults: apart, outages: ofFirst("", 5, 6), want: costs{{Sent: 30}, {Sent: 30}}},
		"the outage of a node": {faults: apart, outages: ofFirst("n3", 2, 6), want: costs{{Sent: 20}, {Sent: 30}}},
		"an instant":           {faults: spanList{{2, 2}, {10, 13}}, want: costs{{}, {Sent: 30}}},
		"adjacent, in reverse": {faults: spanList{{4, 7}, {2, 4}}, want: costs{{Sent: 30}, {Sent: 20}}},
		"within one that is not healed": {
			faults: spanList{{2, 4}, {5, unhealed}, {6, 7}, {9, 10}},
			want: costs{
				{Sent: 20}, {Sent: 150, Overlapped: true}, {Sent: 10, Overlapped: true}, {Sent: 10, Overlapped: true},
			},
		},
		"uneven cuts, repeated, with another fault in a pause": {
			faults:  spanList{{2, 3}, {3.5, 4}, {5, 5.5}, {10, 11}, {11.2, 13}},
			planned: []Planned{{}, {Queue: "other"}, {Continues: true}, {}, {Continues: true}},
			want:    costs{{Sent: 35, Overlapped: true}, {Sent: 5, Overlapped: true}, nil, {Sent: 30}, nil},
		},
		"a preparation": {faults: apart, planned: []Planned{{Prepares: true}}, want: costs{nil, nil}},
	} {
		var got costs
		for _, k := range summaryByFault(Info{Planned: tc.planned}, tc.faults, tc.ops, tc.outages...).Injections {
			got = append(got, k.Cost)
		}
		expect(t, name, got, tc.want)
	}
}

func TestAnInjectionsRatesCountTheAnswersWithinIt(t *testing.T) {
	late := okWrite(2, 3.5)
	afterHeal := okWrite(3.9, 4.1)
	afterLoad := okWrite(19.9, 20.5)
	s := summaryByFault(Info{}, spanList{{2, 4}, {10.05, 10.06}, {18, 21}}, slices.Concat(late, afterHeal, afterLoad))
	for i, want := range []results.Throughput{
		{Offered: 11, OK: 10.5, Goodput: new(10.0)}, {}, {Offered: 10.5, OK: 10, Goodput: new(10.0)},
	} {
		expect(t, "rates", s.FaultSlices[i].Throughput, want)
	}
}

// n2 is killed from 2 to 4 s, and n3 from 10 to 13 s. Ten writes get no answer between 5 and 6 s.
func TestAReturnCountsForItsFault(t *testing.T) {
	alone := results.FaultCost{Sent: 20}
	lost := steady(lostWrite, 5, 6, 0.1, 0.01)
	caused := func(d results.Downtime) results.Downtime {
		d.Injection = new(0)
		return d
	}
	for name, tc := range map[string]struct {
		outage results.Downtime
		ops    []history.Op
		want   results.FaultCost
		spans  spanList // of the slice with the return
	}{
		"a costly return": {
			downtime("n2", 2, 7), lost,
			results.FaultCost{Sent: 60, Missed: 10, Unanswered: 10, WithReturn: true}, spanList{{2, 7}},
		},
		"a harmless return dilutes nothing": {
			downtime("n2", 2, 7), lostWrite(3, 3.1), results.FaultCost{Sent: 21, Missed: 1, Unanswered: 1},
			spanList{{2, 7}},
		},
		"it answers for a moment": {
			downtime("n2", 5, 7), lost,
			results.FaultCost{Sent: 50, Missed: 10, Unanswered: 10, WithReturn: true}, spanList{{2, 4}, {5, 7}},
		},
		"up to the next injection": {
			downtime("n2", 2, 15), lost,
			results.FaultCost{Sent: 90, Missed: 10, Unanswered: 10, WithReturn: true}, spanList{{2, 9.999999}},
		},
		"another node that it took down": {
			caused(downtime("n1", 3, 7)), lost,
			results.FaultCost{Sent: 60, Missed: 10, Unanswered: 10, WithReturn: true}, spanList{{2, 7}},
		},
		"another node":             {downtime("n1", 3, 7), lost, alone, nil},
		"another node, later":      {caused(downtime("n1", 5, 7)), lost, alone, nil},
		"back before the heal":     {downtime("n2", 2, 3.9), lost, alone, nil},
		"down only after the next": {downtime("n2", 14, 15), lost, alone, nil},
		"a client":                 {downtime("c1", 3, 7), lost, alone, nil},
	} {
		events := slices.Concat(faultEvents(0, 2, 4, killing("n2")), faultEvents(1, 10, 13, killing("n3")))
		r := readingOf(Info{SLO: time.Second}, slices.Concat(steady(okRead, 0.05, 20.05, 0.1, 0.01), tc.ops), events...)
		s := r.Numbers()
		s.Findings.Outages = []results.Downtime{tc.outage}
		r.AddFaultSlices(&s)
		expect(t, name, *s.Injections[0].Cost, tc.want)
		expect(t, name+": the injection alone", s.FaultSlices[0].Spans, spanList{{2, 4}})
		var spans spanList
		if second := s.FaultSlices[1]; second.WithReturn {
			spans = second.Spans
		}
		expect(t, name+": with the return", spans, tc.spans)
	}
}
