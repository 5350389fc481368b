package summary

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// randomCuts returns cuts of whole seconds within a load of a minute, and for each second whether it is cut.
func randomCuts(rng *rand.Rand, loadStart time.Duration) (c cuts, isCut []bool) {
	isCut = make([]bool, 70)
	var all []results.Disturbance
	for from := rng.IntN(10); from < 55; {
		to := from + 1 + rng.IntN(5)
		all = append(all, results.Disturbance{Span: [2]float64{float64(from), float64(to)}})
		for s := from; s < to; s++ {
			isCut[s] = true
		}
		from = to + rng.IntN(20)
	}
	return newCuts(all, loadStart), isCut
}

func TestTheRestOfARunHasAClockThatStoodStillInTheCuts(t *testing.T) {
	const loadStart = 7 * time.Second
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 0))
		c, isCut := randomCuts(rng, loadStart)
		at := func(second int) time.Duration { return loadStart + time.Duration(second)*time.Second }
		shifted := func(second int) time.Duration { // counts the seconds that remain
			return at(len(slices.DeleteFunc(slices.Clone(isCut[:second]), func(cut bool) bool { return cut })))
		}
		var (
			h          history.History
			wantOps    [][2]time.Duration
			wantEvents []time.Duration
		)
		for due := range 60 {
			end := due + rng.IntN(10)
			h.Ops = append(h.Ops, history.Op{Client: "c1", Due: at(due), Call: at(due), Return: at(end)})
			h.Events = append(h.Events, history.Event{At: at(due)})
			wantEvents = append(wantEvents, shifted(due))
			if !isCut[due] {
				wantOps = append(wantOps, [2]time.Duration{shifted(due), shifted(end)})
			}
		}
		rest := c.history(&h, func(yield func(int32, *history.Op) bool) {
			for i := range h.Ops {
				if !yield(int32(i), &h.Ops[i]) {
					return
				}
			}
		})
		var gotOps [][2]time.Duration
		for _, o := range rest.Rows() {
			gotOps = append(gotOps, [2]time.Duration{o.Due, o.Return})
		}
		if !slices.Equal(gotOps, wantOps) {
			t.Fatalf("seed %d: got the operations %v, want %v", seed, gotOps, wantOps)
		}
		for i, e := range rest.Events {
			require.Equal(t, wantEvents[i], e.At, "seed %d", seed)
			require.Equal(t, at(i), h.Events[i].At, "seed %d", seed)
		}

		planned := Planned{From: 20 * time.Second, To: 40 * time.Second}
		in := c.info(Info{Warmup: 5 * time.Second, Duration: time.Minute, Planned: []Planned{planned}}, loadStart)
		for second, got := range map[int]time.Duration{
			5: in.Warmup, 20: in.Planned[0].From, 40: in.Planned[0].To, 60: in.Duration,
		} {
			if want := shifted(second) - loadStart; got != want {
				t.Fatalf("seed %d: the plan's second %d is at %v, want %v", seed, second, got, want)
			}
		}
	}
}

func TestTheRestOfARunLacksOnlyThePassesWithinACut(t *testing.T) {
	c := newCuts([]results.Disturbance{{Span: [2]float64{10, 20}}}, 0)
	var h history.History
	for _, at := range [][2]time.Duration{{1, 5}, {8, 12}, {12, 18}, {18, 25}, {5, 25}} {
		h.Passes = append(h.Passes, history.Pass{Call: at[0] * time.Second, Return: at[1] * time.Second})
	}
	var got [][2]float64
	for _, p := range c.history(&h, func(func(int32, *history.Op) bool) {}).Passes {
		got = append(got, [2]float64{p.Call.Seconds(), p.Return.Seconds()})
	}
	if want := [][2]float64{{1, 5}, {8, 10}, {10, 15}, {5, 15}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
