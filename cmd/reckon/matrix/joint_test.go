package matrix

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// place makes the record of a run whose clock is ahead by that much, and for which the store was away in between. It
// writes every 50 ms over ten seconds; revisions are those of the one store, in the order of true time.
func place(name string, rng *rand.Rand, ahead, from, to time.Duration) *run {
	h := &history.History{}
	for n := range 200 {
		due := time.Duration(n)*50*time.Millisecond + time.Duration(rng.IntN(40))*time.Millisecond
		took := time.Duration(1+rng.IntN(8)) * time.Millisecond
		o := history.Op{
			Stage: history.Load, Kind: history.Write, Client: "c1", Key: "1",
			Due: due + ahead, Call: due + ahead, Return: due + took + ahead, Outcome: history.OK,
		}
		o.Revision = int64(due+took/2) + int64(name[len(name)-1]) // no two places have the same
		if due >= from && due < to {
			o.Outcome = history.Unknown
			o.Revision = 0
			o.Return = due + ahead + time.Second
		}
		h.Ops = append(h.Ops, o)
	}
	h.Events = []history.Event{history.NewBuild(time.Unix(0, 0)), history.NewMarked(0, "cut zone b").When(ahead + 4*time.Second)}
	return &run{
		name: name, h: h, load: [2]time.Duration{ahead, ahead + 10*time.Second},
		sum: results.Summary{
			Verdict: results.StatusValid, Ops: results.Ops{Offered: 200}, Writes: &results.Writes{Followed: 100},
		},
	}
}

// Whatever their clocks show, runs are laid beside each other as they were, and the one for which the store was away is
// named.
func TestJudge(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, ahead := range []time.Duration{0, 3 * time.Hour, -700 * time.Millisecond} {
		a := place("zone-a", rng, 0, 0, 0)
		b := place("zone-b", rng, ahead, 4*time.Second, 7*time.Second)
		require.NoError(t, b.align(a))
		wrong := (b.ahead.By - ahead).Abs()
		assert.LessOrEqual(t, wrong, b.ahead.Uncertainty,
			"a clock that is ahead by %v is said to be by %+v", ahead, b.ahead)
		assert.LessOrEqual(t, b.ahead.Uncertainty, 20*time.Millisecond,
			"a clock that is ahead by %v is said to be by %+v", ahead, b.ahead)
		j, err := judgeJoint([]*run{a, b})
		require.NoError(t, err)
		if n := len(j.Parts[0].Outages) + len(j.All.Outages); n != 0 {
			t.Errorf("%d outages of zone-a, or of all clients together: %+v", n, j)
		}
		out := j.Parts[1].Outages
		if assert.Len(t, out, 1, "outages of zone-b: want one from 4 to 7 s") {
			assert.GreaterOrEqual(t, out[0].At[0], 3.9, "outages of zone-b: want one from 4 to 7 s")
			assert.LessOrEqual(t, out[0].At[0], 4.2, "outages of zone-b: want one from 4 to 7 s")
			assert.GreaterOrEqual(t, out[0].At[1], 6.9, "outages of zone-b: want one from 4 to 7 s")
			assert.LessOrEqual(t, out[0].At[1], 7.3, "outages of zone-b: want one from 4 to 7 s")
			assert.Equal(t, "cut zone b", out[0].After, "outages of zone-b: want one from 4 to 7 s")
		}
		want := fmt.Sprintf("VALID  Outage %.2f s for zone-b. 0 of 200 acknowledged writes lost.",
			out[0].At[1]-out[0].At[0])
		if j.Answer != want {
			t.Errorf("the answer is %s", j.Answer)
		}
	}
}

// What nobody marked is an outage all the same.
func TestUnmarked(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	a := place("zone-a", rng, 0, 0, 0)
	b := place("zone-b", rng, 0, 4*time.Second, 7*time.Second)
	for _, r := range []*run{a, b} {
		r.h.Events = r.h.Events[:1]
	}
	j, err := judgeJoint([]*run{a, b})
	if assert.NoError(t, err, "want one outage, of zone-b") {
		if assert.Empty(t, j.Parts[0].Outages, "want one outage, of zone-b") {
			assert.Len(t, j.Parts[1].Outages, 1, "want one outage, of zone-b")
		}
	}
}

// Runs of other times, or of other clusters, say nothing together.
func TestApart(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	a := place("zone-a", rng, 0, 0, 0)
	b := place("zone-b", rng, 0, 0, 0)
	for i := range b.h.Ops {
		b.h.Ops[i].Revision += int64(time.Hour)
	}
	if err := b.align(a); err == nil {
		t.Error("they wrote at different times")
	}
	for i := range b.h.Ops { // two new clusters, with the same load
		a.h.Ops[i].Revision = int64(i + 2)
		b.h.Ops[i].Revision = int64(i + 2)
	}
	err := b.align(a)
	assert.ErrorContains(t, err, "different clusters", "both were given the same revisions")
	for i := range b.h.Ops { // two busy ones, of which one is busier
		a.h.Ops[i].Revision = int64(1000 + 100*i)
		b.h.Ops[i].Revision = int64(1 + 120*i)
	}
	err = b.align(a)
	assert.ErrorContains(t, err, "different clusters", "their revisions grow at different rates")
}
