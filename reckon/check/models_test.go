package check

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

// under returns n intervals whose instants all differ, and ends of all kinds.
func under(rng *rand.Rand, n int) []Interval {
	instants := rng.Perm(2 * n)
	all := make([]Interval, n)
	for i := range all {
		a := int64(instants[2*i])
		b := int64(instants[2*i+1])
		all[i] = Interval{min(a, b), max(a, b), []history.Outcome{history.OK, history.OK, history.Unknown, history.Failed}[rng.IntN(4)]}
	}
	return all
}

// The bounds of a counter are those of all sets of additions that can have taken effect.
func TestCounterAgreesWithAllSetsOfAdditions(t *testing.T) {
	verdicts := map[Verdict]int{}
	for seed := range uint64(3000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var ops []CounterOp
		for _, u := range under(rng, 7) {
			ops = append(ops, CounterOp{u, false, int64(rng.IntN(7) - 2)})
		}
		read := &ops[rng.IntN(len(ops))]
		read.Read, read.N, read.Outcome = true, int64(rng.IntN(12)-1), history.OK
		least := int64(1000)
		most := int64(-1000)
		for set := range 1 << len(ops) {
			sum := int64(0)
			possible := true
			for i, o := range ops {
				in := set>>i&1 == 1
				must := !o.Read && o.Outcome == history.OK && o.Return < read.Call
				may := !o.Read && o.Outcome != history.Failed && o.Call <= read.Return
				possible = possible && (in || !must) && (may || !in)
				if in {
					sum += o.N
				}
			}
			if possible {
				least = min(least, sum)
				most = max(most, sum)
			}
		}
		want := Valid
		if read.N < least || read.N > most {
			want = Invalid
		}
		got, _ := Counter(ops, 0)
		if got.Verdict != want {
			t.Fatalf("seed %d: %v, want %v: read %d of %d to %d in %v", seed, got, want, read.N, least, most, ops)
		}
		verdicts[want]++
	}
	assert.GreaterOrEqual(t, verdicts[Valid], 300, "too much of one kind")
	assert.GreaterOrEqual(t, verdicts[Invalid], 300, "too much of one kind")
}

// What SetFull counts in one pass is what its definition says of each element and each read.
func TestSetFullAgreesWithItsDefinition(t *testing.T) {
	verdicts := map[Verdict]int{}
	for seed := range uint64(3000) {
		rng := rand.New(rand.NewPCG(seed, 1))
		names := []string{"a", "b", "c"}
		var ops []SetOp
		for i, u := range under(rng, 7) {
			if i < len(names) {
				if u.Outcome == history.Failed {
					u.Outcome = history.Unknown
				}
				ops = append(ops, SetOp{u, false, []int32{int32(i)}})
				continue
			}
			o := SetOp{u, true, nil}
			for e := range names {
				if rng.IntN(4) > 0 {
					o.Elements = append(o.Elements, int32(e))
				}
			}
			ops = append(ops, o)
		}
		lost, stale, kept := define(ops, len(names))
		for _, linearizable := range []bool{false, true} {
			want := Unknown
			switch {
			case lost || stale && linearizable:
				want = Invalid
			case kept:
				want = Valid
			}
			got, who := SetFull(names, ops, linearizable)
			require.Equal(t, want, got.Verdict, "seed %d, linearizable %v: %v, %v", seed, linearizable, got, ops)
			require.Equal(t, want == Invalid, len(who) > 0,
				"seed %d, linearizable %v: %v, %v", seed, linearizable, got, ops)
			verdicts[want]++
		}
	}
	assert.GreaterOrEqual(t, verdicts[Valid], 300, "too much of one kind")
	assert.GreaterOrEqual(t, verdicts[Invalid], 300, "too much of one kind")
	assert.GreaterOrEqual(t, verdicts[Unknown], 30, "too much of one kind")
}

// define reports whether an element was lost, whether one was missing for some time, and whether one
// was kept.
func define(ops []SetOp, elements int) (lost, stale, kept bool) {
	for e := range int32(elements) {
		known := afterAll
		present := int64(-1)
		for _, o := range ops {
			if has := slices.Contains(o.Elements, e); has && o.Outcome == history.OK {
				known = min(known, o.Return)
				if o.Read {
					present = max(present, o.Call)
				}
			}
		}
		gone := false
		missing := false
		for _, o := range ops {
			if o.Read && o.Outcome == history.OK && !slices.Contains(o.Elements, e) && o.Call > known {
				missing = true
				gone = gone || o.Call > present
			}
		}
		lost = lost || gone
		stale = stale || missing
		kept = kept || present >= 0 && !gone
	}
	return lost, stale, kept
}
