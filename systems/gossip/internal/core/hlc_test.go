package core

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestRises: whatever the wall clock does, stamps rise, exceed all that was observed, and are not
// before the wall clock.
func TestRises(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	c := newClock(0, 500*time.Millisecond)
	wall := uint64(1_000_000)
	last := Stamp(0)
	for range 100_000 {
		switch rng.IntN(4) {
		case 0:
			wall += rng.Uint64N(20)
		case 1:
			wall -= min(rng.Uint64N(1000), wall) / 100 // it may go back
		case 2:
			s := stampOf(wall + rng.Uint64N(1000))
			if err := c.Observe(s, wall); err == nil {
				last = max(last, s)
			} else if !errors.Is(err, errAhead) || s <= stampOf(wall+500) {
				t.Fatalf("observe %v at %d: %v", s, wall, err)
			}
		}
		s := c.Next(wall)
		require.Greater(t, s, last, "issued %v after %v at %d ms", s, last, wall)
		require.GreaterOrEqual(t, s, stampOf(wall), "issued %v after %v at %d ms", s, last, wall)
		last = s
	}
}

// TestAhead: a clock that is far off moves nobody else's.
func TestAhead(t *testing.T) {
	c := newClock(0, 500*time.Millisecond)
	err := c.Observe(stampOf(1501), 1000)
	assert.ErrorIs(t, err, errAhead, "501 ms ahead")
	assert.Zero(t, c.Last(), "501 ms ahead")
	err = c.Observe(stampOf(1500), 1000)
	if assert.NoError(t, err, "500 ms ahead") {
		assert.Equal(t, stampOf(1500)+1, c.Next(1000), "500 ms ahead")
	}
}

// TestRestart: a clock that is restored issues nothing twice though the wall clock went back.
func TestRestart(t *testing.T) {
	c := newClock(0, time.Second)
	before := c.Next(5000)
	if after := newClock(before, time.Second).Next(10); after <= before {
		t.Errorf("issued %v, and after a restart %v", before, after)
	}
}

// TestManyInAMillisecond: one millisecond has more than one stamp, and more than 65,536 spill into
// the next.
func TestManyInAMillisecond(t *testing.T) {
	c := newClock(0, time.Second)
	seen := map[Stamp]bool{}
	for range 70_000 {
		seen[c.Next(7)] = true
	}
	if len(seen) != 70_000 || c.Last().Milliseconds() != 8 {
		t.Errorf("%d different stamps, the last %v", len(seen), c.Last())
	}
}
