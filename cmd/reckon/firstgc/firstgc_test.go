package firstgc

import (
	"runtime/debug"
	"testing"
)

func TestOnlyTheInitialPercentageIsRestored(t *testing.T) {
	defer debug.SetGCPercent(currentPercent())
	for set, want := range map[int]int{initialPercent: 100, 400: 400, 25: 25, -1: -1} {
		debug.SetGCPercent(set)
		restore(100)
		if got := currentPercent(); got != want {
			t.Errorf("after %d: got %d, want %d", set, got, want)
		}
	}
}
