package testenv

import (
	"testing"
)

func TestNoTwoTestsShareAddresses(t *testing.T) {
	seen := map[string]bool{}
	for range 100 {
		seen[LoopbackNet(t)] = true
	}
	if len(seen) != 100 {
		t.Errorf("100 nets are %d different ones", len(seen))
	}
	var kept string
	t.Run("ended", func(t *testing.T) { kept = LoopbackNet(t) })
	if again := LoopbackNet(t); again != kept {
		t.Errorf("%s is not free after its test: got %s", kept, again)
	}
}
