package validity

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestTaskOfAnOperation(t *testing.T) {
	fence := history.Compare{Key: history.LockPrefix + "1/abc", What: history.CreatedOf, Is: "=", Number: 7}
	for _, tc := range []struct {
		op   history.Op
		want string
	}{
		{history.Op{Key: "k", Value: "a"}, "read k"},
		{history.Op{Kind: history.Write, Key: "k", Value: "a"}, "write k=a"},
		{history.Op{Key: "k", Lease: 10}, "read k  data a"},
		{history.Op{Key: "k", Verb: history.Grant, TTL: 3}, "read k  grant 0"},
		{history.Op{Key: "k", Lock: fence.Key}, "read k  under lock 1"},
		{history.Op{Key: "k", Lock: fence.Key, Paused: 1, Txn: &history.Txn{If: []history.Compare{fence}}},
			"read k  under lock 1 after a pause " + (&history.Txn{}).String()},
	} {
		if got, want := taskOf(&tc.op, 0).String(), strings.TrimSpace(tc.want); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Two workloads plan the reads a to d. The record has b and c, which are due together, in the other order.
func TestClientsSendTheirPlans(t *testing.T) {
	valid := func() *testRun {
		x := newRun(history.NewDriver("c1", 4, history.Late{P50: 100, P99: 100, Max: 100}),
			history.NewDriver("c2", 0, history.Late{Max: 50}))
		x.use(fixedLoad{{Key: "c", Due: sec(2)}, {Key: "b", Due: sec(2)}, {Key: "late", Due: sec(20)}})
		x.use(fixedLoad{{Key: "a", Due: sec(1)}, {Key: "d", Due: sec(3)}})
		for i, due := range []float64{11, 12, 12, 13} {
			x.Ops = append(x.Ops,
				history.Op{Client: "c1", Key: "acbd"[i : i+1], Due: sec(due), Call: sec(due + 0.0001)})
		}
		return x
	}
	reported := func(field string, v float64) func(*testRun) { return setting(history.Driver, "c1", field, v) }
	lag := func(v float64) func(*testRun) {
		return together(reported("lag_p50_us", 0), reported("lag_p99_us", 0), reported("lag_max_us", v))
	}
	first := together(func(x *testRun) { x.Ops = x.Ops[:1] }, reported("offered", 1))
	extra := func(o history.Op) func(*testRun) { return func(x *testRun) { x.Ops = append(x.Ops, o) } }
	expectEdits(t, (*validator).checkClients, valid, []editCase{
		{"another key", editing(func(o *history.Op) { o.Key = "x" }), "sent read x"},
		{"too few", first, "ends after 1 operations"},
		{"a load that ended early", together(first, adding(15, apprecord.New(apprecord.LoadEnded, "app", ""))), ""},
		{"too many", extra(history.Op{Client: "c1", Due: sec(14)}),
			"after the end of its plan|sent 4 operations, 5 are"},
		{"an unknown client", extra(history.Op{Client: "n1"}), "the plan gives it none"},
		{"a final read", extra(history.Op{Client: "n1", Stage: history.Final}), ""},
		{"distinct times for a client program", func(x *testRun) {
			useClientProgram(x)
			x.Ops[1].Due += time.Microsecond
		}, ""},
		{"a report twice", adding(31, history.NewDriver("c2", 0, history.Late{})), "recorded 2 times"},
		{"a lag of 98 µs", lag(98), ""},
		{"a lag of 97 µs", lag(97), "at most 97 µs late"},
		{"a lag of 102 µs", lag(102), ""},
		{"a lag of 103 µs", lag(103), "at most 103 µs late"},
		{"a lag beyond the histogram", editing(func(o *history.Op) { o.Call = o.Due + time.Minute }), ""},
		{"falling quantiles", reported("lag_p99_us", 99), "cannot be below 100"},
		{"a missing quantile", func(x *testRun) { delete(x.event(history.Driver, "c2").Data, "lag_p50_us") },
			"lag_p50_us"},
	})
}

// oneKey is a workload whose first client preloads the key k, which is also read in the end.
type oneKey struct{ fixedLoad }

var _ reckon.Preloader = (*oneKey)(nil)

func (oneKey) Preload(s reckon.Setting, client, attempt int) iter.Seq[reckon.Op] {
	return fixedLoad{{Key: "k", Value: fmt.Sprint(attempt)}}.Ops(s, client, nil)
}

var _ reckon.FinalReader = (*oneKey)(nil)

func (oneKey) Final(reckon.Setting) iter.Seq[reckon.Op] {
	return slices.Values([]reckon.Op{{Key: "k"}})
}

// attempts returns an operation for each letter: y is acknowledged, and n fails.
func attempts(outcomes string, o history.Op) (all []history.Op) {
	for i, outcome := range outcomes {
		o.Key = "k"
		o.Value = fmt.Sprint(i)
		o.Call = time.Duration(i)
		o.Outcome = history.Failed
		if outcome == 'y' {
			o.Outcome = history.OK
		}
		all = append(all, o)
	}
	return all
}

func TestPreloadIsRetriedUntilAcknowledged(t *testing.T) {
	write := history.Op{Stage: history.Preload, Kind: history.Write, Client: "c1"}
	for _, tc := range []struct {
		ops  []history.Op
		want string
	}{
		{attempts("y", write), ""},
		{attempts("nny", write), ""},
		{attempts("n", write), "did not write key k"},
		{attempts("yy", write), "2 writes before the load are on record, 1 of them"},
		{append(attempts("y", write), attempts("y", write)...), "not twice"},
		{attempts(strings.Repeat("n", reckon.PreloadAttempts), write), "was not acknowledged"},
	} {
		x := newRun()
		x.use(oneKey{})
		x.Ops = tc.ops
		x.expectCheck(t, fmt.Sprint(tc.ops), (*validator).checkPreload, tc.want)
	}
}

func TestFinalReadsAreRetriedUntilAnswered(t *testing.T) {
	for _, tc := range []struct{ outcomes, member, want string }{
		{"y", "n1", ""}, {"nny", "", ""}, {"nnn", "", ""},
		{"", "", "was not read"}, {"nn", "", "asked 2 times only"}, {"yy", "", "read 2 times"},
		{"nnny", "", "read 4 times"},
		{"y", "n2", "on their own host"},
	} {
		x := newRun()
		x.use(oneKey{})
		x.Setting.Nodes = x.Setting.Nodes[:1]
		x.Ops = attempts(tc.outcomes, history.Op{Stage: history.Final, Client: "n1", Member: tc.member})
		x.expectCheck(t, tc.outcomes, (*validator).checkFinalReads, tc.want)
	}
}
