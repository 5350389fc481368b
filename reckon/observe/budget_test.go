package observe

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A store whose size lags, whose polls fail, and which applies writes after they have timed out is never filled beyond
// the limit. It is also not left far below it.
func TestBudgetKeepsALaggingStoreBelowItsLimit(t *testing.T) {
	const limit, tick = 50 << 20, 10 * time.Millisecond
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		bytes := 1 << (12 + rng.IntN(9))
		perTick := 1 + rng.IntN(20)
		var b budget
		b.notePoll("n1", limit, 0)
		var size, queued int64
		var sizes []int64 // by tick
		for now, full := time.Duration(0), false; !full; now += tick {
			stalled := now%(3*time.Second) >= 2*time.Second
			for range perTick {
				r, fullest, mayFit := b.reserve(bytes)
				if full = fullest != "" && !mayFit; fullest != "" {
					break
				}
				switch growth := int64(bytes + rng.IntN(bytes)); {
				case rng.IntN(10) == 0:
					b.finish(r, history.Failed, now)
				case stalled:
					queued += growth
					b.finish(r, history.Unknown, now)
				default:
					size += queued + growth
					queued = 0
					b.finish(r, history.OK, now)
				}
			}
			sizes = append(sizes, size)
			if now%(20*tick) == 0 && rng.IntN(4) > 0 {
				b.notePoll("n1", limit-sizes[max(0, len(sizes)-1-int(sizeLag/tick))], now)
			}
			if now > time.Hour {
				t.Fatalf("seed %d: it still waits at %d bytes", seed, size)
			}
		}
		got := size + queued
		assert.LessOrEqual(t, got, int64(limit),
			"seed %d, writes of %d bytes: want from %d to %d", seed, bytes, limit/2, limit)
		assert.GreaterOrEqual(t, got, int64(limit/2),
			"seed %d, writes of %d bytes: want from %d to %d", seed, bytes, limit/2, limit)
	}
}

func TestBudgetIsThatOfTheFullestMember(t *testing.T) {
	var b budget
	if _, fullest, _ := b.reserve(1 << 30); fullest != "" {
		t.Errorf("without polls: got the full member %s, want none", fullest)
	}
	b = budget{}
	b.notePoll("n1", unlimited, 0)
	b.notePoll("n2", 1000, 0)
	b.notePoll("n3", 5000, 0)
	_, fullest, mayFit := b.reserve(1000)
	assert.Equal(t, "n2", fullest)
	assert.False(t, mayFit)
}
