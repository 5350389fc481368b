package series

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

const interruptedRole = "interrupted-series"

// interruptedSeries makes one run that ignores interrupts. It prints each line of the run, and from the first on
// interrupts itself until it exits.
func interruptedSeries() {
	ctx, stop := Interruptible()
	defer stop()
	self, _ := os.FindProcess(os.Getpid())
	Process{Args: []string{"hangs", os.Args[2]}, Dir: os.Args[1], Line: func(line string) {
		fmt.Println(line)
		go func() {
			for range time.Tick(proc.InterruptWindow / 10) {
				_ = self.Signal(os.Interrupt)
			}
		}()
	}}.Run(ctx)
}

func TestSecondInterruptRemovesSnapshotDataWithOutputClosed(t *testing.T) {
	for flag, kept := range map[string]bool{"--seed=1": false, "--keep-data": true} {
		run, err := results.Create(filepath.Join(t.TempDir(), "run"))
		require.NoError(t, err)
		reader, output, err := os.Pipe()
		file := results.PlanFile{Flags: plan.Flags{"from-snapshot": {"/backup.db"}}}
		err = errors.Join(err, reader.Close(), run.WritePlan(file), os.MkdirAll(run.Path(results.ScratchDir), 0o777))
		require.NoError(t, err)
		cmd := reexec.Command(interruptedRole, run.Path(), flag)
		cmd.Stdout = output
		if err := errors.Join(cmd.Run(), output.Close()); cmd.ProcessState.ExitCode() != results.StatusUnknown.Exit() {
			t.Errorf("%s: %v", flag, err)
		}
		if _, err := os.Stat(run.Path(results.ScratchDir)); (err == nil) != kept {
			t.Errorf("%s: the data: %v", flag, err)
		}
	}
}
