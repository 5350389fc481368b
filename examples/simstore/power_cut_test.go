package simstore

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/reckontest"
)

var forgetSync = flag.Bool("forget-sync", false, "plant the bug")

func TestMain(m *testing.M) { reckontest.Main(m) }

func TestWritesSurviveAPowerCut(t *testing.T) {
	reckontest.Test(t, "simulate simstore simple uniform power-cut --duration 9s --seed 1",
		"--threshold", "outage < 5s", fmt.Sprint("--forget-sync=", *forgetSync))
}

// The control: with the bug, the test above fails.
func TestAForgottenSyncIsFound(t *testing.T) {
	cmd := exec.Command(os.Args[0], "-test.run=TestWritesSurviveAPowerCut", "-forget-sync")
	cmd.Env = append(os.Environ(), "TMPDIR="+t.TempDir()) // a failed run is kept
	out, err := cmd.CombinedOutput()
	assert.Error(t, err, "want a failure for lost updates:\n%s", out)
	assert.True(t, regexp.MustCompile(`lost-update +invalid`).Match(out),
		"got %v, want a failure for lost updates:\n%s", err, out)
}
