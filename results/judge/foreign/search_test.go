package foreign

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
)

// asPorcupine judges the operations by porcupine, with nothing left out.
func asPorcupine(h History, initial string) check.Verdict {
	var in []porcupine.Operation
	for _, o := range h {
		end := o.End
		if o.Unknown {
			end = after
		}
		in = append(in, porcupine.Operation{Input: o, Call: o.Call, Return: end})
	}
	if porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return initial },
		Step: func(state, input, _ any) (bool, any) {
			o := input.(Op)
			now := state.(string)
			switch {
			case o.Do == "write":
				return true, o.Value
			case o.Do == "append":
				return true, now + o.Value
			case o.Do == "read":
				return now == o.Value, now
			case now != o.From:
				return o.Unknown || o.Unmatched, now
			}
			return !o.Unmatched, o.Value
		},
	}, in) {
		return check.Valid
	}
	return check.Invalid
}

// random returns a history of a register with few values, in which some answers are guesses.
func random(rng *rand.Rand, size, processes int, verbs []string, guess int) (h History) {
	now := int64(0)
	state := ""
	free := make([]int64, processes)
	for range size {
		p := rng.IntN(processes)
		now += int64(1 + rng.IntN(2))
		o := Op{Process: p, Do: verbs[rng.IntN(len(verbs))], Value: strconv.Itoa(rng.IntN(4)), From: strconv.Itoa(rng.IntN(4))}
		o.Call = max(free[p], now-int64(rng.IntN(5)))
		now = max(now, o.Call)
		o.End = now + int64(rng.IntN(6))
		free[p] = o.End + 1
		o.Unknown = o.Do != "read" && rng.IntN(8) == 0
		truth := rng.IntN(guess) > 0
		switch {
		case o.Unknown && rng.IntN(2) == 0: // it had no effect
		case o.Do == "write":
			state = o.Value
		case o.Do == "append":
			state += o.Value
		case o.Do == "read" && truth:
			o.Value = state
		case o.Do == "cas" && truth && state != o.From:
			o.Unmatched = !o.Unknown
		case o.Do == "cas":
			state = o.Value
		}
		h = append(h, o)
	}
	return h
}

func TestSearchAgreesWithPorcupine(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	seen := map[check.Verdict]int{}
	for _, verbs := range [][]string{{"read", "write"}, {"read", "write", "cas"}, {"read", "write", "append"}} {
		for n := range 2000 {
			h := random(rng, 3+rng.IntN(9), 1+rng.IntN(5), verbs, 12)
			initial := []string{"", "2"}[n%2]
			want := asPorcupine(h, initial)
			seen[want]++
			got, err := h.register(Promise{Initial: initial}, time.Minute)
			require.NoError(t, err, "%v; want %v, of a register that begins with %q:\n%v", got, want, initial, h)
			require.Equal(t, want, got.Verdict,
				"%v; want %v, of a register that begins with %q:\n%v", got, want, initial, h)
			if want == check.Invalid {
				isSmallest(t, got.Evidence, initial)
			}
		}
	}
	assert.GreaterOrEqual(t, seen[check.Valid], 1000, "the histories are too much alike")
	assert.GreaterOrEqual(t, seen[check.Invalid], 1000, "the histories are too much alike")
}

// A few operations contradict only where the whole history does.
func TestWindowsContradictNoValidHistory(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	contradicted := 0
	for range 3000 {
		h := random(rng, 4+rng.IntN(9), 1+rng.IntN(4), []string{"read", "write", "cas"}, 12)
		s := newSearch(h.needed(""))
		until := time.Now().Add(time.Minute)
		found := slices.ContainsFunc(s.ops, func(o Op) bool {
			return !o.Unknown && (s.contradicts(o.End, 2, until) || s.contradicts(o.End, 4, until))
		})
		if found && asPorcupine(h, "") == check.Valid {
			t.Fatalf("a part of a valid history has no order:\n%v", h)
		}
		if found {
			contradicted++
		}
	}
	if contradicted < 300 {
		t.Errorf("only %d histories were contradicted by a part", contradicted)
	}
}

// isSmallest has porcupine confirm that the evidence proves a violation, and that nothing contradicted
// before its last operation ended.
func isSmallest(t *testing.T, h History, initial string) {
	t.Helper()
	if asPorcupine(h, initial) != check.Invalid {
		t.Fatalf("an order explains the evidence:\n%v", h)
	}
	end := h[len(h)-1].End
	var sooner History
	for _, o := range h {
		if o.End >= end && !o.Unknown {
			if o.Do == "read" {
				continue
			}
			o.Unknown = true
			o.Unmatched = false
		}
		sooner = append(sooner, o)
	}
	if asPorcupine(sooner, initial) != check.Valid {
		t.Fatalf("the evidence is too long:\n%v", h)
	}
}

// A register that is never at rest is remembered in as much memory for each operation, however long
// the history is.
func TestMemoryGrowsWithTheHistory(t *testing.T) {
	remembered := func(n int) int {
		var h History
		for i := range int64(n) {
			h = append(h, Op{Process: int(i % 4), Do: "write", Value: strconv.Itoa(int(i % 5)), Call: 10 * i, End: 10*i + 35})
		}
		s := newSearch(slices.Clone(h))
		if v := s.run("", time.Minute); v != check.Valid {
			t.Fatal(v)
		}
		return s.memory
	}
	if short, long := remembered(1000), remembered(16000); long > 20*short {
		t.Errorf("%d bytes for 1,000 operations, %d for 16,000", short, long)
	}
}
