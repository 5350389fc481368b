package gossip

import (
	"os"
	"testing"

	"github.com/moby/sys/reexec"
)

// TestMain lets the test's binary be the members that the tests start.
func TestMain(m *testing.M) {
	if reexec.Init() {
		return
	}
	os.Exit(m.Run())
}
