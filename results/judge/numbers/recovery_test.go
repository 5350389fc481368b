package numbers

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// withOutages returns writes every 20 ms that take 10 ms, but are not answered before the end of an outage.
func withOutages(outages ...[2]float64) []history.Op {
	return withEdit(func(o *history.Op) {
		for _, at := range outages {
			if instant(at[0]) <= o.Due && o.Due < instant(at[1]) {
				o.Return = instant(at[1])
			}
		}
	}, steady(okWrite, 0, 20, 0.02, 0.01))
}

func TestRecoveryFromEachFault(t *testing.T) {
	type (
		list     = []history.Event
		recovery = results.Recovery
	)
	took := func(kind results.RecoveryKind, from, to, ms float64) recovery {
		return recovery{Kind: kind, Gap: &[2]float64{from, to}, Took: &ms}
	}
	afterHeal := func(r recovery, ms float64) recovery { r.AfterHeal = &ms; return r }
	prolonged := func(r recovery) recovery { r.Prolonged = true; return r }
	kill := faultEvents(0, 5, 10, killing("n1"))
	inFault := results.RecoveredInFault
	for _, tc := range []struct {
		name    string
		events  list
		outages spanList
		want    []recovery
	}{
		{"a short gap", kill, spanList{{2, 2.1}, {5, 5.2}, {7, 7.1}},
			[]recovery{took(results.RecoveredNoOutage, 5, 5.2, 200)}},
		{"the longer outage", kill, spanList{{5.2, 6}, {7, 7.9}}, []recovery{took(inFault, 5.2, 6, 1000)}},
		{"the first of equal outages", kill, spanList{{5, 6}, {7, 8}}, []recovery{took(inFault, 5, 6, 1000)}},
		{"until the heal", kill, spanList{{5, 10}}, []recovery{took(inFault, 5, 10, 5000)}},
		{"past the heal", kill, spanList{{5, 11}},
			[]recovery{afterHeal(took(results.RecoveredAfterHeal, 5, 11, 6000), 1000)}},
		{"past the heal, by another leader", append(leading(11.25, "n2", 3), kill...), spanList{{5, 11}},
			[]recovery{took(inFault, 5, 11, 6000)}},
		{"past the heal of an unknown effect", faultEvents(0, 5, 10), spanList{{5, 11}},
			[]recovery{afterHeal(took(results.RecoveredAfterHeal, 5, 11, 6000), 1000)}},
		{"from the heal", kill, spanList{{10, 11}},
			[]recovery{afterHeal(took(results.RecoveredFromHeal, 10, 11, 1000), 1000)}},
		{"never", kill, spanList{{5, 8}, {19, 21}}, []recovery{took(results.NotRecovered, 19, 20, 3000)}},
		{"a wait at the end", kill, spanList{{19.6, 21}}, []recovery{took(results.RecoveredNoOutage, 19.6, 20, 400)}},
		{"a wait after a late fault", faultEvents(0, 19.3, 25), spanList{{19.8, 21}},
			[]recovery{took(results.NotRecovered, 19.8, 20, 700)}},
		{"a short wait after a late fault", faultEvents(0, 19.8, 25), spanList{{19.9, 21}},
			[]recovery{took(results.RecoveredNoOutage, 19.9, 20, 100)}},
		{"a second fault in the outage", slices.Concat(kill, faultEvents(1, 6, 15)), spanList{{5, 8}, {12, 13}},
			[]recovery{took(inFault, 5, 8, 3000), prolonged(took(inFault, 5, 8, 2000))}},
		{"a second fault with a longer outage", slices.Concat(kill, faultEvents(1, 6, 15)), spanList{{5, 8}, {12, 14}},
			[]recovery{took(inFault, 5, 8, 3000), took(inFault, 12, 14, 2000)}},
		{"a second fault as service returns", slices.Concat(kill, faultEvents(1, 8, 15)), spanList{{5, 8}, {9, 9.2}},
			[]recovery{took(inFault, 5, 8, 3000), took(results.RecoveredNoOutage, 9, 9.2, 200)}},
		{"two faults at once", slices.Concat(kill, faultEvents(1, 5, 15)), spanList{{7, 7.2}},
			[]recovery{took(results.RecoveredNoOutage, 7, 7.2, 200), took(results.RecoveredNoOutage, 7, 7.2, 200)}},
	} {
		r := readingOf(Info{}, withOutages(tc.outages...), append(leading(0, "n1", 2), tc.events...)...)
		got := overallUnavailability(r.record, r.injectionLog, r.clusterState, r.service())
		expect(t, tc.name, got.Recoveries, tc.want)
	}
}

// The fault lasts from 5 to 10 s. The election timeout is 1 s.
func TestServiceAroundTheHeal(t *testing.T) {
	type stretch = results.Stretch
	for _, tc := range []struct {
		name            string
		ops             []history.Op
		inFault, atHeal stretch
	}{
		{"across the heal", withOutages([2]float64{1, 5}, [2]float64{8, 13}),
			stretch{LongestGap: 2000, Lasted: true}, stretch{LongestGap: 3000}},
		{"until the heal", withOutages([2]float64{8, 10}), stretch{LongestGap: 2000}, stretch{LongestGap: 10}},
		{"as long as an election", withOutages([2]float64{9, 21}),
			stretch{LongestGap: 1000}, stretch{LongestGap: 10000, Lasted: true}},
		{"asked only at the heal",
			slices.Concat(okWrite(0, 0.1), okWrite(10, 10.5), inStage(history.Probing, okRead(6, 7))),
			stretch{Unasked: true}, stretch{LongestGap: 500}},
	} {
		r := readingOf(Info{ElectionTimeout: time.Second}, tc.ops, faultEvents(0, 5, 10)...)
		inFault, atHeal := serviceAroundHeal(r.record, r.faultWindow, r.service(), results.Leaders{})
		expect(t, tc.name, [2]*stretch{inFault, atHeal}, [2]*stretch{&tc.inFault, &tc.atHeal})
	}
	r := readingOf(Info{}, okWrite(5, 6), faultEvents(0, 5, 20)...)
	_, atHeal := serviceAroundHeal(r.record, r.faultWindow, r.service(), results.Leaders{})
	expect(t, "a heal at the end", atHeal, nil)
	expect(t, "due at the start", anyOpDue(r.H, instant(5), instant(6)), true)
}

func TestOutagesInTheSummary(t *testing.T) {
	ops := withEdit(func(o *history.Op) { o.Via = "n2" }, withOutages([2]float64{5, 7}, [2]float64{10, 11}))
	r := readingOf(Info{}, ops, faultEvents(0, 5, 10)...)
	expect(t, "outages", r.Numbers().Unavailability.Outages, []results.Outage{
		{At: [2]float64{5, 7}, Injection: new(0), Through: "n2"},
		{At: [2]float64{10, 11}, Injection: new(0), Heal: true, Through: "n2"},
	})

	waits := withEdit(func(o *history.Op) {
		o.Lock = "l"
		o.Waited = o.Return - o.Due - time.Millisecond
	}, ops)
	r = readingOf(Info{}, waits, faultEvents(0, 5, 10)...)
	s := r.Numbers()
	expect(t, "outages without lock waits", s.Unavailability.Outages, nil)
	var got spanList
	for _, d := range r.WithLockWaits(s) {
		got = append(got, d.Span())
	}
	expect(t, "outages with lock waits", got, spanList{{5, 7}, {10, 11}})
}

func TestGapOfAPart(t *testing.T) {
	down := outage.Stretch{From: instant(5), To: instant(9), Due: 8, Acked: 2, Idle: seconds(1), Unseen: seconds(1)}
	got := gapOf(readingOf(Info{}, nil).record, outage.Service{
		Asked: 1, Floor: seconds(1), Longest: down,
		Outages: []outage.Stretch{down}, Possible: []outage.Stretch{{From: instant(11), To: instant(12)}},
	})
	expect(t, "gap", got, &results.Gap{
		Length: 4000, At: [2]float64{5, 9}, Usual: new(1000.0), Down: 4000, Outages: spanList{{5, 9}},
		Possible: spanList{{11, 12}}, Pauses: []results.Pause{{From: 5, In: 1000, Before: 1000}},
		Answered: []float64{0.25},
	})
}

func TestShareAnsweredInPartialOutages(t *testing.T) {
	r := readingOf(Info{}, slices.Concat(
		okWrite(4, 9), okWrite(5, 9), okWrite(7, 9), okRead(8, 9), lostWrite(8, 9), lostWrite(9, 10),
		opsOf(6, 7, history.Op{Serializable: true}), inStage(history.Probing, okRead(6, 7)),
	))
	for acked, want := range map[int]*float64{2: new(0.75), 1: nil} {
		outages := []outage.Stretch{{From: instant(5), Due: 4, Acked: 1}, {To: instant(9), Due: 5, Acked: acked}}
		expect(t, fmt.Sprint(1+acked, " of 9 acknowledged"), answeredShare(r.H, outages), want)
	}
	for due, want := range map[int]*results.Scarce{10: {At: [2]float64{5, 9}, Accepted: 0.666667}, 11: nil} {
		r.cachedService = &outage.Parts{}
		r.cachedService.All.Writes.Outages = []outage.Stretch{{From: instant(5), To: instant(9), Due: 2 * due,
			Acked: 2}}
		expect(t, fmt.Sprint("one in ", due, " writes acknowledged"), scarceWrites(r.record, r.availability), want)
	}
}

func TestKindThatIsTooRare(t *testing.T) {
	rare := outage.Service{Asked: 1, Floor: seconds(7), Ten: seconds(7)}
	with := func(change func(*outage.Service)) outage.Service { s := rare; change(&s); return s }
	one := make([]outage.Stretch, 1)
	for _, tc := range []struct {
		name          string
		reads, writes outage.Service
		want          string
	}{
		{"writes", outage.Service{}, rare, "writes"},
		{"reads", rare, with(func(s *outage.Service) { s.Asked = 0 }), "reads"},
		{"twice the floor", outage.Service{}, with(func(s *outage.Service) { s.Floor = seconds(6) }), ""},
		{"outages", outage.Service{}, with(func(s *outage.Service) {
			s.Outages = one
			s.Possible = one
		}), ""},
		{"a high rate", outage.Service{}, with(func(s *outage.Service) { s.Ten = 0 }), ""},
	} {
		all := outage.Part{Floor: seconds(3), Reads: tc.reads, Writes: tc.writes}
		expect(t, tc.name, (&availability{cachedService: &outage.Parts{All: all}}).Rare(), tc.want)
	}
	r := &availability{cachedService: &outage.Parts{All: outage.Part{Service: outage.Service{Asked: 1}}}}
	expect(t, "gaps of 499 and 500 ms", [2]bool{r.TooRare(499), r.TooRare(500)}, [2]bool{false, true})
}

func TestFaultsSinceTheEpoch(t *testing.T) {
	r := readingOf(Info{}, nil)
	r.injections = faultList{faultAt(7, 20, results.Injection{Felled: new(8.0)}), {}, activeIn(5, 19)}
	faults, indexes := r.faults()
	expect(t, "indexes", indexes, []int{2, 0})
	expect(t, "faults", faults, []outage.Fault{
		{Acted: instant(5), Healed: instant(19)}, {Acted: instant(7), Healed: outage.Never, Felled: instant(8)},
	})
	expect(t, "spans", r.FaultSpans(), spanList{{7, 20}, {5, 19}})
}

// A round trip takes 30 ms. Faults add 250 ms from 5 to 10 s, and more than the timeout from 15 to 16 s.
func TestSilenceThatTheLinksExplain(t *testing.T) {
	info := Info{OpTimeout: seconds(2), Links: link.Matrix{
		{From: "n1", To: "n2"}: {Delay: seconds(0.015), Jitter: seconds(0.005)},
		{From: "n2", To: "n1"}: {Delay: seconds(0.01)},
	}}
	r := readingOf(info, nil, slices.Concat(
		faultEvents(0, 5, 10, impairing("200ms ±50ms, loss 1%", "n1>n2")),
		faultEvents(1, 15, 16, impairing("1s", "n1-n3")),
		faultEvents(2, 18, 19, killing("n1")),
	)...)
	for _, tc := range []struct {
		member         string
		from, to, want float64
	}{
		{"", 1, 5, 0.15}, {"", 1, 6, 1.4}, {"", 6, 7, 1.4}, {"", 10, 11, 0.15}, {"", 15, 16, 0.15},
		{"", 18, 19, 0.15}, {"n2", 18, 19, 0.15}, {"n1", 18, 19, 0},
	} {
		expect(t, fmt.Sprintf("%+v", tc), r.transit(tc.member, instant(tc.from), instant(tc.to)).Seconds(), tc.want)
	}
	expect(t, "1.25 s and 1.5 s", [2]bool{r.LinksExplain([2]float64{6, 7.25}), r.LinksExplain([2]float64{6, 7.5})},
		[2]bool{true, false})
}

// The fault acts at 5 s, and service is back at 11 s.
func TestRecoveryWithoutAKnownLeader(t *testing.T) {
	for _, couldServe := range [][]string{nil, {"n2"}} {
		r := readingOf(Info{}, nil)
		got := recoveredWithoutHeal(r.record, r.timeline, activeIn(5, 10), instant(11),
			&faultEffect{acted: true, couldServe: couldServe})
		expect(t, fmt.Sprint(couldServe, " could serve"), got, couldServe != nil)
	}
}

// One caller waits from 5 to 7 s.
func TestOneWaitingCallerIsAnOutageOfAClosedLoop(t *testing.T) {
	ops := slices.Concat(steady(okWrite, 0, 1, 0.02, 0.01), okWrite(5, 7))
	for inFlight, want := range []int{0, 1} {
		got := readingOf(Info{InFlight: inFlight}, ops, faultEvents(0, 1, 10)...).service().All.Outages
		expect(t, fmt.Sprint(inFlight, " callers"), len(got), want)
	}
}

func TestLongestStretchBetweenTwoFaults(t *testing.T) {
	r := readingOf(Info{}, withOutages([2]float64{4, 5}, [2]float64{6, 6.5}, [2]float64{11, 11.2}))
	var got spanList
	for _, s := range longestStretches([]outage.Fault{{Acted: instant(5)}, {Acted: instant(10)}}, r.service().All) {
		got = append(got, r.span(s))
	}
	expect(t, "stretches", got, spanList{{6, 6.5}, {11, 11.2}})
}

func TestMemberThatGotTheOperationsOfAnOutage(t *testing.T) {
	r := readingOf(Info{}, slices.Concat(sentVia("n2", lostWrite(6, 7)), lostWrite(8, 9)))
	outages := []results.Outage{{At: [2]float64{5, 7}}}
	addDominantMembers(r.record, outages)
	expect(t, "member", outages[0].Through, "n2")
}

// The floor is 3 s. A fault acts at 18 s, and operations still wait when the load ends.
func TestThirdOfAFloorAtTheEndIsNoRecovery(t *testing.T) {
	for from, want := range map[float64]bool{19: true, 19.25: false} {
		wait := faultImpact{From: instant(from), To: instant(20), Open: true}
		r := readingOf(Info{}, nil)
		_, _, censored := recoveryFrom(r.record, r.timeline, wait, lastingFrom(18), nil, seconds(3))
		expect(t, fmt.Sprint("waiting from ", from, " s"), censored, want)
	}
}
