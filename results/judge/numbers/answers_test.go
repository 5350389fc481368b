package numbers

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// The operations of c1 through n1 are answered after the load. Each row has an outage that lasts until then.
func TestOperationsHeldUpAtTheEnd(t *testing.T) {
	open := outage.Service{Outages: []outage.Stretch{{}, {Open: true}}}
	over := outage.Service{Outages: []outage.Stretch{{}}}
	justOver := outage.Service{Outages: []outage.Stretch{{To: instant(20)}}}
	down := func(name string) []outage.Part { return []outage.Part{{Name: name, Service: open}} }
	local := Info{LocalReads: true}
	leaderless := Info{LocalReads: true, Leaderless: true}
	for _, tc := range []struct {
		name        string
		info        Info
		healed      float64 // until when two members are dead
		service     outage.Parts
		read, write bool
	}{
		{"no majority", Info{}, 20, outage.Parts{}, true, true},
		{"no majority, without a leader", Info{Leaderless: true}, 20, outage.Parts{}, true, true},
		{"no majority, with local reads", local, 20, outage.Parts{}, false, true},
		{"a store that needs no majority", leaderless, 20, outage.Parts{}, false, false},
		{"an outage that is over", Info{}, 19.9, outage.Parts{All: outage.Part{Service: over}}, false, false},
		{"an outage that ends with the load", Info{}, 19, outage.Parts{All: outage.Part{Service: justOver}}, true, true},
		{"all clients", Info{}, 19, outage.Parts{All: outage.Part{Service: open}}, true, true},
		{"all clients, with local reads", local, 19, outage.Parts{All: outage.Part{Service: open}}, false, true},
		{"reads", Info{}, 19, outage.Parts{All: outage.Part{Reads: open}}, true, false},
		{"writes", Info{}, 19, outage.Parts{All: outage.Part{Writes: open}}, false, true},
		{"its client", Info{}, 19, outage.Parts{Clients: down("c1")}, true, true},
		{"its member", Info{}, 19, outage.Parts{Members: down("n1")}, true, true},
		{"others", Info{}, 19, outage.Parts{Clients: down("c2"), Members: down("n2")}, false, false},
	} {
		ops := slices.Concat(okRead(19, 21), okWrite(19, 21), okWrite(19, 20))
		r := readingOf(tc.info, ops, faultEvents(0, 18, tc.healed, killing("n2"), killing("n3"))...)
		r.cachedService = &tc.service
		for i, heldUp := range []bool{tc.read, tc.write, false} {
			o := r.H.Row(i)
			got := [2]bool{r.Served(i, o), r.Acknowledged(i, o)}
			expect(t, fmt.Sprintf("%s: operation %d is served and acknowledged", tc.name, i), got,
				[2]bool{!heldUp, !heldUp})
		}
	}
}

func TestWorstNodeHasMostUnansweredOperations(t *testing.T) {
	lost := func(via string) []history.Op { return sentVia(via, lostWrite(1, 2)) }
	for _, tc := range []struct {
		ops  []history.Op
		want *results.NodeUnanswered
	}{
		{slices.Concat(lost("n2"), lost("n2"), lost("n3"), okRead(1, 2)),
			&results.NodeUnanswered{Node: "n2", Unanswered: 2}},
		{slices.Concat(lost("n2"), lost("n3")), nil},
		{lost(""), nil},
	} {
		r := readingOf(Info{}, tc.ops)
		expect(t, "worst node", worstNode(r.record, r.opOutcomes, time.Second), tc.want)
	}
}

// The fault lasts from 5 to 10 s, and the SLO is 1 s.
func TestNumbersByPhase(t *testing.T) {
	r := readingOf(Info{Warmup: time.Second, SLO: time.Second}, slices.Concat(
		okWrite(0, 0.5),               // in the warm-up
		okWrite(1, 2), okRead(2, 2.5), // before
		okWrite(4, 5), okWrite(8, 10), refusal(9, 9.25), lostWrite(7, 8), okRead(10, 10.5), // during
		okWrite(19.5, 20), okRead(19.75, 20.25), sentVia("n2", lostWrite(12, 13)), // after
	), faultEvents(0, 5, 10)...)
	s := r.Numbers()
	expect(t, "throughput", s.Throughput, results.Throughput{
		Offered: 0.526, OK: 0.368, Before: new(0.75), During: new(0.2), After: new(0.3),
		Goodput: new(0.316), GoodputBefore: new(0.75), GoodputDuring: new(0.0), GoodputAfter: new(0.3),
	})
	expect(t, "latency before", s.Latency.Before,
		&results.Quantiles{N: 2, P50: 500, P90: 1000, P95: 1000, P99: 1000, P999: 1000, Max: 1000, Mean: 750})
	expect(t, "answers during", s.Answers.During, &results.AnswerStats{Sent: 5, Unanswered: 1, P50: new(1000.0)})
	expect(t, "answers", [2]int{s.Answers.All.Sent, s.Answers.All.Unanswered}, [2]int{10, 2})
	shares := results.ByPhase[*results.Share]{
		All:    &results.Share{WithinSLO: 7, Offered: 10, Ratio: 0.7},
		Before: &results.Share{WithinSLO: 2, Offered: 2, Ratio: 1},
		During: &results.Share{WithinSLO: 3, Offered: 5, Ratio: 0.6},
		After:  &results.Share{WithinSLO: 2, Offered: 3, Ratio: 0.666667},
	}
	d := s.Degradation
	expect(t, "within SLO", d.WithinSLO, shares)
	expect(t, "within SLO, by part", s.Outages.Clients[0].WithinSLO, shares)
	i := slices.IndexFunc(s.Slices, func(s results.Slice) bool { return s.Name == "c1" })
	expect(t, "within SLO, by slice", s.Slices[i].WithinSLO, shares)
	expect(t, "unanswered", []any{d.RefusedDuring, d.UnansweredDuring, d.Unanswered, d.Through}, []any{1, 1, 1, "n2"})
	expect(t, "operations", s.Ops, results.Ops{Offered: 11, OK: 8, Failed: 1, Unknown: 2})
	expect(t, "fault", []*float64{s.FaultFrom, s.FaultTo}, []*float64{new(5.0), new(10.0)})

	byPhase, byKind := r.Latencies()
	expect(t, "latencies after", byPhase[After], []time.Duration{seconds(0.5), seconds(0.5)})
	expect(t, "latencies of reads", len(byKind[history.Read]), 3)
	bad, all := r.BadSince(8, 1000)
	expect(t, "bad since 8 s", [2]int{bad, all}, [2]int{2, 6})
	expect(t, "windows", r.WindowsOf(results.Slice{}, seconds(9), time.Second), []Window{
		{
			Acknowledged: 3, WithinSLO: 3, Due: 6, Unanswered: 1, MissedSLO: 2,
			Latencies: []time.Duration{1e9, 5e8, 1e9, 2e9}, Refusals: []time.Duration{25e7},
		},
		{Acknowledged: 2, WithinSLO: 1, Due: 2, Unanswered: 1, MissedSLO: 1, Latencies: []time.Duration{5e8}},
	})
}

func TestTalliesAddUp(t *testing.T) {
	var all []*tallies
	for _, n := range []int{1, 2, 4} {
		one := new(tallies)
		one[0][0] = tally{n, []time.Duration{time.Duration(5 - n)}, nil, n, n, n, rateCount{n, n}, rateCount{n, n}}
		all = append(all, one)
	}
	got := sumTallies(all)[0][0]
	want := tally{7, []time.Duration{1, 3, 4}, nil, 7, 7, 7, rateCount{7, 7}, rateCount{7, 7}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	r := readingOf(Info{}, okWrite(19, 21), faultEvents(0, 18, 20, killing("n2"), killing("n3"))...)
	expect(t, "held up", r.Numbers().Answers.All, &results.AnswerStats{Sent: 1, Unanswered: 1, HeldUp: 1})
}

// n1 leads at first, and n2 when the fault acts. c2 is pinned to n2.
func TestSlicesOfTheLoad(t *testing.T) {
	ops := slices.Concat(okRead(1, 2), okWrite(1, 2), sentVia("", okWrite(1, 2), sentBy("c2", okWrite(1, 2))))
	info := Info{Pinned: map[string]string{"c2": "n2"}, Regions: map[string]string{"c2": "eu"}}
	r := readingOf(info, ops, slices.Concat(leading(0, "n1", 2), leading(3, "n2", 3), faultEvents(0, 5, 10))...)
	got := map[string]int{}
	windows := map[string]int{}
	for _, s := range r.Numbers().Slices {
		if a := s.Answers.All; a != nil {
			name := strings.TrimSpace(s.Name + " " + s.Kind)
			got[name], windows[name] = a.Sent, r.WindowsOf(s, seconds(20), time.Second)[0].Due
		}
	}
	follower := results.FollowerRole
	leader := results.LeaderRole
	unknown := results.UnknownNode
	want := map[string]int{
		"read": 1, "write": 3, "eu": 1, "eu write": 1, "c1": 3, "c1 read": 1, "c1 write": 2, "c2": 1, "c2 write": 1,
		"n1": 2, "n1 read": 1, "n1 write": 1, "n2": 1, "n2 write": 1, unknown: 1, unknown + " write": 1,
		follower: 2, follower + " read": 1, follower + " write": 1, leader: 1, leader + " write": 1,
	}
	expect(t, "operations by slice", got, want)
	expect(t, "operations in their windows", windows, want)
}

func TestStagesAndErrors(t *testing.T) {
	failure := func(via, text string) []history.Op {
		return sentVia(via, opsOf(1, 2, history.Op{Outcome: history.Failed, Error: text}))
	}
	r := readingOf(Info{}, slices.Concat(
		okRead(1, 2), okWrite(1, 2), lostWrite(1, 2), failure("n1", "through n1: busy"),
		sentVia("n2", opsOf(1, 8, history.Op{Outcome: history.Failed, Error: "through n2: busy"})),
		opsOf(1, 2, history.Op{Kind: history.Write, Outcome: history.OK, Txn: &history.Txn{}}),
		inStage(history.Preload, lostWrite(-2, -1)), inStage(history.Probing, okRead(1, 2)),
	))
	var want results.Stages
	want.Load.Offered = 6
	want.Load.OK = 3
	want.Load.Failed = 2
	want.Load.Unknown = 1
	want.Load.Writes = 2
	want.Load.Idle = 1
	want.Preload.Offered = 1
	want.Preload.Unknown = 1
	expect(t, "stages", countStages(r.H), want)
	took := func(least, most float64) *results.TimeRange { return &results.TimeRange{Min: least, Max: most} }
	expect(t, "errors", errorCounts(r.H), []results.ErrorCount{
		{Text: "busy", Outcome: "failed", N: 2, Via: map[string]int{"n1": 1, "n2": 1}, Took: took(1000, 7000)},
		{Text: "no reason given", Outcome: "unknown", N: 1, Via: map[string]int{"n1": 1}, Took: took(1000, 1000)},
	})
	for kinds, listed := range map[int]int{maxErrorKinds: maxErrorKinds, maxErrorKinds + 2: maxErrorKinds + 1} {
		var ops []history.Op
		for i := range kinds {
			ops = append(ops, failure("n1", fmt.Sprint(i))...)
		}
		expect(t, "listed errors", len(errorCounts(readingOf(Info{}, ops).H)), listed)
	}
}

func TestMembersThatGotNothingAreListed(t *testing.T) {
	for via, want := range map[string]int{"n1": 3, "": 0} {
		s := readingOf(Info{Used: threeNodes}, sentVia(via, okRead(1, 2))).Numbers()
		expect(t, "sent to "+via, len(s.Outages.Members), want)
	}
}

func TestLockWaitsAndKeepAlives(t *testing.T) {
	for _, tc := range []struct {
		name               string
		ops                []history.Op
		lockWait, lockTime float64
		keepAlives         bool
	}{
		{"locks", slices.Concat(afterLockWait(0.75, okWrite(1, 2), okWrite(2, 5), lostWrite(1, 3)), okWrite(1, 3)),
			750, 250, false},
		{"a lock before the load", inStage(history.Preload, afterLockWait(0.75, okWrite(1, 2))), 0, 0, false},
		{"keep-alives", slices.Concat(refusal(1, 2), afterLockWait(0, okWrite(1, 2))), 0, 1000, true},
		{"keep-alives and reads", slices.Concat(okRead(1, 2), refusal(1, 2)), 0, 0, false},
	} {
		r := readingOf(Info{}, tc.ops, faultEvents(0, 5, 10)...)
		o := r.Numbers().Outages
		expect(t, tc.name, []any{o.LockWait, r.LockTime(), o.KeepAlives},
			[]any{tc.lockWait, tc.lockTime, tc.keepAlives})
	}
}

func TestLockTimeIsFromBeforeTheFault(t *testing.T) {
	ops := afterLockWait(0, okWrite(1, 5))
	expect(t, "without a fault", readingOf(Info{}, ops).LockTime(), 4000)
	expect(t, "until the fault", readingOf(Info{}, ops, faultEvents(0, 5, 10)...).LockTime(), 0)
}

func TestLoadWithoutOperations(t *testing.T) {
	s := readingOf(Info{Clients: []string{"c1"}}, nil).Numbers()
	expect(t, "goodput and clients", []any{s.Throughput.Goodput, len(s.Outages.Clients)}, []any{nil, 0})
}

func TestFirstMemberHasItsAbsences(t *testing.T) {
	s := readingOf(Info{}, withOutages([2]float64{5, 7}), faultEvents(0, 5, 10)...).Numbers()
	expect(t, "absences of n1", len(s.Outages.Members[0].Absences), 1)
}
