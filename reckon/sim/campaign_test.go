package sim_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/sim"
)

// Seed 10 takes ten seconds of virtual time, and the four after it take one each, so they end before it.
func TestCampaignReportsSeedsInOrder(t *testing.T) {
	const never = time.Hour
	for _, c := range []struct {
		name      string
		last      uint64 // the seed at which Done ends the campaign
		interrupt time.Duration
		want      []uint64
	}{
		{"whole", 0, never, []uint64{10, 11, 12, 13, 14}},
		{"ended at the slow seed", 10, never, []uint64{10}},
		{"ended at a later seed", 12, never, []uint64{10, 11, 12}},
		{"interrupted", 0, 2500 * time.Millisecond, []uint64{11, 12}},
		{"interrupted and ended", 11, 2500 * time.Millisecond, []uint64{11}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.interrupt)
			defer cancel()
			var got []uint64
			runs := sim.Campaign[uint64]{
				From: 10, Runs: 5, Workers: 2,
				Run: func(_ context.Context, seed uint64) (uint64, error) {
					if seed == 10 {
						time.Sleep(9 * time.Second)
					}
					time.Sleep(time.Second)
					return 2 * seed, nil
				},
				Done: func(seed, result uint64, err error) bool {
					assert.Equal(t, 2*seed, result, c.name)
					assert.NoError(t, err, c.name)
					got = append(got, seed)
					return seed != c.last
				},
			}.Go(ctx)
			assert.True(t, slices.Equal(got, c.want),
				"%s: got the seeds %v in %d runs, want %v", c.name, got, runs, c.want)
			assert.Equal(t, uint64(len(c.want)), runs, c.name)
		})
	}
}

func TestCampaignGoesOnAfterAPanic(t *testing.T) {
	var got []error
	sim.Campaign[int]{
		Runs: 2,
		Run:  func(_ context.Context, seed uint64) (int, error) { return 1 / int(seed), nil },
		Done: func(_ uint64, _ int, err error) bool {
			got = append(got, err)
			return true
		},
	}.Go(t.Context())
	if assert.Len(t, got, 2, "want a panic of the first seed, and none of the second") {
		assert.ErrorContains(t, got[0], "panicked", "want a panic of the first seed, and none of the second")
		assert.NoError(t, got[1], "want a panic of the first seed, and none of the second")
	}
}
