package check

import (
	"maps"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestEarlyReadsAreFound(t *testing.T) {
	for text, want := range map[string]int{
		"c1/0 read k -> a [1,2] ok; c2/0 write k=a [3,4] ok":                          1,
		"c1/0 read k -> a [1,3] ok; c2/0 write k=a [3,4] ok; c2/0 write k=a [5,6] ok": 0,
		"c1/0 read k -> a [1,3] ok; c2/0 write k=a [5,6] ok; c2/1 write k=a [2,6] ok": 0,
		"c1/0 read j -> a [1,2] ok; c2/0 write k=a [3,4] ok":                          0,
	} {
		expectEqual(t, text, len(maps.Collect(Early(historyOf(t, text)))), want)
	}
	h := historyOf(t, "c1/0 read k -> a [1,2] ok; c2/0 write x= [3,4] ok")
	h.Ops[1].Txn = &history.Txn{Else: []history.Action{{Do: history.Put, Key: "k", Value: "a"}}}
	expectEqual(t, "a transaction", len(maps.Collect(Early(h))), 1)
}

func TestClocksExplainAViolationOfRevisions(t *testing.T) {
	const first = "c1/0 write k=a [100,110] ok @2; "
	for _, tc := range []struct {
		text   string
		want   Verdict
		detail string
	}{
		{"c1/1 read k -> a [70,80] ok @2 v1", Unknown, "was answered a 20 ms before"},
		{"c1/1 read k -> a [70,80] ok @2 v1; c1/1 read k -> x [200,210] ok @3 v2", Invalid, "no client wrote that"},
		{"c2/0 write k=b [70,80] ok @3", Unknown, "the clocks of the record disagree"},
		{"c1/1 write k=b [70,80] ok @3", Invalid, "20 ms after revision 3"},
		{"c1/1 read k -> a [70,100] ok @2 v1; c1/2 write k=b [70,80] ok @3", Invalid, "20 ms after revision 3"},
		{"c2/0 write k=b [70,80] ok @3; c2/1 read k -> x [200,210] ok @4 v3", Invalid, "20 ms after revision 3"},
	} {
		r := Revisions(withStoreRevisions(historyOf(t, first+tc.text)))
		expectResult(t, tc.text, &r, tc.want, tc.detail)
	}
}

func TestSmallestOffsetOfAClock(t *testing.T) {
	type bound struct {
		a, b  int
		ahead time.Duration // the most that b can be ahead of a
	}
	for _, tc := range []struct {
		name   string
		bounds []bound
		want   clockOffset
	}{
		{"a range", []bound{{0, 1, -10}, {1, 0, 30}}, clockOffset{"a", 10, 30}},
		{"a point", []bound{{0, 1, 10}, {1, 0, -10}, {0, 0, 0}}, clockOffset{"a", -10, -10}},
		{"no upper end", []bound{{0, 1, -10}}, clockOffset{"a", 10, 10 + time.Minute}},
		{"no lower end", []bound{{1, 0, -10}}, clockOffset{"a", -10 - time.Minute, -10}},
		{"the smaller of two", []bound{{0, 1, -10}, {1, 0, 30}, {1, 2, 20}}, clockOffset{"b", -20, -10}},
		{"right clocks", []bound{{0, 1, 0}, {1, 0, 0}}, clockOffset{}},
		{"a contradiction", []bound{{0, 1, -10}, {1, 0, 5}}, clockOffset{}},
		{"one within a client", []bound{{0, 1, -10}, {2, 2, -1}}, clockOffset{}},
	} {
		c := newClockBounds()
		for _, name := range []string{"a", "b", "c"} {
			c.clientIndex(name)
		}
		for _, b := range tc.bounds {
			c.addBound(b.a, b.b, 100, 100+b.ahead)
		}
		got, ok := c.smallestOffset()
		expectEqual(t, tc.name, []any{got, ok}, []any{tc.want, tc.want.client != ""})
	}
}

// Each client reads the other's write. So the clock of c1 may be from 20 ms behind to 60 ms ahead.
func TestExcusedTriesOffsetsWithinTheBounds(t *testing.T) {
	h := historyOf(t, `c1/0 write k=a [100,101] ok; c2/0 read k -> a [110,120] ok
		c2/0 write j=b [200,201] ok; c1/0 read j -> b [250,260] ok`)
	h.Ops[0].Due = h.Ops[0].Call
	for shift, want := range map[time.Duration]string{
		-20: "c1 was 20 ms behind", 40: "c1 was 40 ms ahead of", 60: "c1 was 60 ms ahead of", 30: "", 80: "",
	} {
		r := AllowForClockSkew(h, Result{Verdict: Invalid}, func(h *history.History) Result {
			o := h.Ops[0]
			call := (100 - shift) * milli
			if o.Due == call && o.Call == call && o.Return == call+milli {
				return Result{Verdict: Valid}
			}
			return Result{Verdict: Invalid}
		})
		verdict := Unknown
		if want == "" {
			verdict = Invalid
		}
		expectResult(t, shift*milli, &r, verdict, want)
	}
}

// With revisions, an offset is tried only if the recorded times contradict them.
func TestExcusedTrustsClocksThatAgreeWithRevisions(t *testing.T) {
	for text, want := range map[string]Verdict{
		"c2/0 write k=b [90,100] ok @3":                                            Invalid,
		"c2/0 write k=b [80,90] ok @3":                                             Unknown,
		"c2/0 read k -> a [200,210] ok @2 v1; c1/0 read k -> a [120,130] ok @2 v1": Invalid,
		"c2/0 read k -> a [200,210] ok @2 v1; c1/0 write k=b [120,130] ok @3":      Unknown,
	} {
		valid := func(*history.History) Result { return Result{Verdict: Valid} }
		r := AllowForClockSkew(withStoreRevisions(historyOf(t, "c1/0 write k=a [100,110] ok @2; "+text)),
			Result{Verdict: Invalid}, valid)
		expectResult(t, text, &r, want, "")
	}
}

func TestFastPathProvesCausality(t *testing.T) {
	const write = "c1/0 write k=a [3,4] ok; "
	for text, want := range map[string]bool{
		write + "c2/0 read k -> a [1,3] ok":                              true,
		write + "c2/0 read k -> a [1,2] ok":                              false,
		write + "c2/0 read k -> a [1,2] failed; c2/1 write k=a [1,2] ok": true,
		write + "c2/0 read k -> a [4,5] ok; c2/0 read k -> a [6,7] ok":   true,
	} {
		expectEqual(t, text, isCausal(historyOf(t, text).Packed()), want)
	}
}
