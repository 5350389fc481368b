package check

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Stale reads are those that Measure finds behind by a version or more, and lost writes those that some member's
// final answer is certainly older than.
func TestStaleAndLostAreCounted(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	stale := 0
	lost := 0
	for round := range 300 {
		h := &history.History{}
		var values []string
		for n := range 30 {
			o := history.Op{Client: "c1", Process: n, Key: fmt.Sprint(rng.IntN(3)), Stage: history.Load, Call: time.Duration(rng.IntN(100)), Outcome: history.Outcome(rng.IntN(3))}
			o.Return = o.Call + time.Duration(1+rng.IntN(20))
			if rng.IntN(2) == 0 {
				o.Kind = history.Write
				o.Value = fmt.Sprint("v", n)
				if round%3 == 0 && rng.IntN(8) == 0 {
					o.Value = ""
				}
				values = append(values, o.Value)
			} else if len(values) > 0 && rng.IntN(5) > 0 {
				o.Value = values[rng.IntN(len(values))]
			}
			h.Ops = append(h.Ops, o)
		}
		for key := range 3 {
			for _, m := range []string{"n1", "n2"} {
				h.Ops = append(h.Ops, history.Op{Client: m, Key: fmt.Sprint(key), Stage: history.Final, Value: values[rng.IntN(len(values))], Call: 200, Return: 201, Outcome: history.OK})
			}
		}
		m := Measure(h)
		got := StaleReads(h)
		if got.Stale != m.Reads-m.Fresh {
			t.Fatalf("round %d: %d stale reads; measured are %d of %d", round, got.Stale, m.Reads-m.Fresh, m.Reads)
		}
		stale += got.Stale
		if r := LostUpdate(h); r.Missing != nil && round%3 > 0 {
			want := outlived(h)
			require.Equal(t, want, r.Missing.Writes, "round %d", round)
			require.GreaterOrEqual(t, r.Missing.Of, want, "round %d", round)
			require.NotEmpty(t, r.Missing.Keys, "round %d", round)
			lost += r.Missing.Writes
		}
	}
	assert.GreaterOrEqual(t, stale, 100, "only %d stale reads and %d lost writes were planted", stale, lost)
	assert.GreaterOrEqual(t, lost, 20, "only %d stale reads and %d lost writes were planted", stale, lost)
}

// outlived counts acknowledged writes that some final answer is older than.
func outlived(h *history.History) (n int) {
	for _, w := range h.Ops {
		found := false
		for _, final := range h.Ops {
			for _, got := range h.Ops {
				older := got.Kind == history.Write && got.Value == final.Value && got.Key == w.Key && got.Outcome == history.OK && got.Return < w.Call
				found = found || final.Stage == history.Final && final.Key == w.Key && older
			}
		}
		if w.Kind == history.Write && w.Outcome == history.OK && found {
			n++
		}
	}
	return n
}

// How old an answer is counts from when the first write that it lacks was acknowledged.
func TestAgeOfStaleReads(t *testing.T) {
	op := func(kind history.Kind, value string, call, ret time.Duration) history.Op {
		return history.Op{Client: "c1", Process: int(call), Stage: history.Load, Kind: kind, Key: "k", Value: value, Call: call * time.Second, Return: ret * time.Second, Outcome: history.OK}
	}
	ops := []history.Op{
		op(history.Write, "a", 0, 1), op(history.Write, "b", 2, 3), op(history.Write, "c", 4, 5),
		op(history.Read, "a", 6, 7), op(history.Read, "b", 8, 9), op(history.Read, "c", 10, 11), op(history.Read, "", 12, 13),
	}
	for n, want := range map[int]Reads{4: {1, 1, 3000}, 5: {2, 2, 3000}, 6: {3, 2, 3000}, 7: {4, 3, 11000}} {
		if got := StaleReads(&history.History{Ops: ops[:n]}); *got != want {
			t.Errorf("%d operations: %+v, want %+v", n, *got, want)
		}
	}
}
