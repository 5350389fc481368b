package command

import (
	"os"
	"os/signal"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/reckontest/judgetest"
	"github.com/reckon-bench/reckon/results"
)

// What was recorded is judged although somebody interrupts that; the second time is meant.
func TestInterruptWhileJudging(t *testing.T) {
	ended := make(chan struct{})
	caught := make(chan os.Signal, 8)
	heard := make(chan os.Signal, 1)
	for _, c := range []chan os.Signal{caught, heard} {
		signal.Notify(c, os.Interrupt)
		defer signal.Stop(c)
	}
	interrupt := func() {
		require.NoError(t, syscall.Kill(os.Getpid(), syscall.SIGINT))
		<-heard
		signal.Notify(heard, os.Interrupt) // which waits until everybody who listens has been given the signal
	}
	interrupt() // the run's
	release := quitAtSecondInterrupt(caught, func() { close(ended) })
	defer release()
	dir := judgetest.Record(t, 1000)
	interrupt()
	s, err := launch.Judge.Conclude(dir)
	assert.NoError(t, err, "interrupted once: %s", s.Reason)
	assert.Equal(t, results.StatusValid, s.Verdict, "interrupted once: %s", s.Reason)
	select {
	case <-ended:
		t.Error("the first interrupt ended it")
	default:
	}
	for deadline := time.After(time.Minute); ; {
		interrupt() // the first ones may still count as copies
		select {
		case <-ended:
			return
		case <-deadline:
			t.Fatal("the second interrupt did not end it")
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// GNU timeout sends its signal twice. The clock is virtual, so that no stall makes the copy a second interrupt.
func TestCopyOfAnInterruptDoesNotEndJudging(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		caught := make(chan os.Signal, 8)
		caught <- os.Interrupt // the run's
		release := quitAtSecondInterrupt(caught, func() { t.Error("one interrupt and its copy ended it") })
		defer release()
		time.Sleep(time.Second)
		caught <- os.Interrupt
		caught <- os.Interrupt
		synctest.Wait()
	})
}
