package world

import (
	"bytes"
	"crypto/rand"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

// Each simulation draws its jitter from its own seed, on its own goroutine; everybody else draws
// real randomness.
func TestJitterIsEachSimulationsOwn(t *testing.T) {
	draw := func(seed uint64) []byte {
		release := jitterSeed(newJitter(loop.New(seed)))
		defer release()
		b := make([]byte, 32)
		if _, err := rand.Reader.Read(b); err != nil {
			t.Error(err)
		}
		return b
	}
	one := draw(1)
	two := draw(2)
	if bytes.Equal(one, two) {
		t.Error("two seeds have one jitter")
	}
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			assert.True(t, bytes.Equal(draw(1), one), "a seed's jitter depends on what runs beside it")
			assert.True(t, bytes.Equal(draw(2), two), "a seed's jitter depends on what runs beside it")
		})
	}
	wg.Wait()
	a := make([]byte, 32)
	b := make([]byte, 32)
	_, _ = rand.Reader.Read(a)
	_, _ = rand.Reader.Read(b)
	assert.False(t, bytes.Equal(a, b), "outside of simulations the random numbers are no longer random")
	assert.False(t, bytes.Equal(a, one), "outside of simulations the random numbers are no longer random")
	outer := newJitter(loop.New(1))
	release := jitterSeed(outer)
	jitterSeed(newJitter(loop.New(2)))()
	got := make([]byte, 32)
	_, _ = rand.Reader.Read(got)
	release()
	if !bytes.Equal(got, one) {
		t.Error("a simulation within another took its jitter away")
	}
}
