package clock

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestClocksOfOneEpochAgree(t *testing.T) {
	e := Epoch()
	a := NewMonotonic(e)
	b := NewMonotonic(e)
	x := a.Now()
	y := b.Now()
	z := a.Now()
	const slack = time.Millisecond // a bound for hangs, not for accuracy
	assert.GreaterOrEqual(t, x, time.Duration(0), "clocks disagree")
	assert.GreaterOrEqual(t, y, x-slack, "clocks disagree")
	assert.GreaterOrEqual(t, z, y-slack, "clocks disagree")
}
