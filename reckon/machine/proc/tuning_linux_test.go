package proc

import (
	"fmt"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChildGetsTheInitialSettingsAndTheThreadKeepsItsOwn(t *testing.T) {
	runtime.LockOSThread() // never unlocked, so that the thread ends with its tuning
	// Without the privilege, only the slack changes.
	settings{niceness: initial.niceness - 1, slack: initial.slack + 1000}.apply()
	tuned := current()
	if tuned == initial {
		t.Fatalf("the thread still has the initial settings %+v", initial)
	}
	var out strings.Builder
	cmd := exec.Command("sh", "-c", "nice; cat /proc/self/timerslack_ns")
	cmd.Stdout = &out
	require.NoError(t, StartUntuned(cmd))
	require.NoError(t, cmd.Wait())
	if want := fmt.Sprintf("%d\n%d\n", initial.niceness, initial.slack); out.String() != want {
		t.Errorf("the child's niceness and slack: got %q, want %q", out.String(), want)
	}
	if got := current(); got != tuned {
		t.Errorf("the thread after Start: got %+v, want %+v", got, tuned)
	}
}
