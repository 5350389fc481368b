package numbers

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestShortPhaseHasNoRate(t *testing.T) {
	ops := slices.Concat(inStage(history.Preload, okWrite(-1, -0.8)), okWrite(0, 0.2), okWrite(0, 0.2))
	for _, c := range []struct {
		faultAt float64
		callers int
		want    bool
	}{{0.003, 0, false}, {0.003, 2, false}, {0.1, 0, true}, {0.1, 2, false}, {0.3, 2, true}} {
		got := readingOf(Info{InFlight: c.callers}, ops, faultEvents(0, c.faultAt, 19.998)...).Numbers().Throughput
		assert.Equal(t, c.want, got.Before != nil, "%+v", c)
		assert.Equal(t, c.want, got.GoodputBefore != nil, "%+v", c)
		assert.Nil(t, got.After, "%+v", c)
	}
}
