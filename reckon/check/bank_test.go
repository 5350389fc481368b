package check

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestBank(t *testing.T) {
	type reads = [][]Balance
	split := func(a, b int64) []Balance { return []Balance{{Account: "a", Amount: a}, {Account: "b", Amount: b}} }
	for _, tc := range []struct {
		reads      reads
		total      *int64
		overdrafts bool
		want       Verdict
		detail     string
		wrong      int
	}{
		{nil, nil, false, Unknown, "no read", -1},
		{reads{split(0, 9), split(4, 5)}, nil, false, Valid, "2 reads with the same total, 9", -1},
		{reads{split(0, 9), split(4, 6)}, nil, false, Invalid, "and the first read one of 9", 1},
		{reads{split(-1, 10)}, new(int64(9)), true, Valid, "1 read with a total of 9", -1},
		{reads{split(-1, 10)}, new(int64(9)), false, Invalid, "account a has -1", 0},
		{reads{split(1, 10)}, new(int64(9)), false, Invalid, "11, not 9", 0},
		{reads{{{Account: "a", None: true}}}, nil, false, Invalid, "no balance", 0},
	} {
		r, wrong := Bank(slices.Values(tc.reads), tc.total, tc.overdrafts)
		expectResult(t, tc.reads, &r, tc.want, tc.detail)
		expectEqual(t, "the wrong read", wrong, tc.wrong)
	}
}

func TestCounterWithoutAWrongRead(t *testing.T) {
	for _, ops := range [][]CounterOp{nil, {{Outcome: history.OK, Read: true}}} {
		_, wrong := Counter(ops, 0)
		expectEqual(t, ops, wrong, -1)
	}
}
