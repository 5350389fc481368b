package clock

import (
	"testing"
	"time"
)

func TestClocksOfOneEpochAgree(t *testing.T) {
	e := Epoch()
	a := NewMonotonic(e)
	b := NewMonotonic(e)
	x := a.Now()
	y := b.Now()
	z := a.Now()
	const slack = time.Millisecond // a bound for hangs, not for accuracy
	if x < 0 || y < x-slack || z < y-slack {
		t.Errorf("clocks disagree: %v %v %v", x, y, z)
	}
}
