package conductor

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/runner/load"
)

func TestALongStepShowsItsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := &Journal{Clock: clock.NewMonotonic(clock.Epoch())}
		j.Progress(load.Progress{Preloaded: 7}) // of an earlier step
		stop := j.ReportOps("preload", 1_000_000, "keys written")
		j.ops.Add(200_000) // with the unanswered attempts
		j.Progress(load.Progress{Preloaded: 153_253})
		time.Sleep(reportEvery * 3 / 2)
		stop()
		notes := j.progress.takeSnapshot(0).Notes
		if assert.Len(t, notes, 1) {
			assert.True(t, strings.HasSuffix(notes[0], "preload: 153,253 of 1,000,000 keys written"), "%q", notes)
		}
	})
}

func TestAnInterruptedRunSaysWhatItWaitsFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := &Journal{Clock: clock.NewMonotonic(clock.Epoch())}
		j.progress.activeFaults = map[int]string{1: "defrag: n2"}
		ctx, interrupt := context.WithCancel(t.Context())
		defer j.ReportAfterInterrupt(ctx)()
		wantNotes := func(phase history.PhaseName, want string) {
			t.Helper()
			j.progress.setPhase(phase)
			time.Sleep(reportEvery + time.Millisecond)
			got, _, _ := strings.Cut(strings.TrimSpace(strings.Join(j.progress.takeSnapshot(0).Notes, "\n")), " (")
			if got != want {
				t.Errorf("%s: got %q, want %q", phase, got, want)
			}
		}
		wantNotes("load", "")
		interrupt()
		wantNotes("drain", "stopping: waiting for the end of defrag: n2")
		wantNotes("settle", "stopping: waiting for the step settle")
	})
}
