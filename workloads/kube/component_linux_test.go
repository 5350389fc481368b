package kube

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

func TestPausesAreThoseOfAKubelet(t *testing.T) {
	t.Parallel()
	for n, want := range []float64{1, 10, 20, 40, 80, 160, 300, 300} {
		if got := restartDelay(n).Seconds(); got != want {
			t.Errorf("pause before start %d: %v, want %v", n+1, got, want)
		}
	}
}

// A mortal is a process that lives until it is killed. No process has its number, so signals reach nobody.
type mortal struct {
	once sync.Once
	done chan struct{}
}

func (*mortal) PID() int                { return 1 << 30 }
func (m *mortal) Done() <-chan struct{} { return m.done }
func (*mortal) State() *os.ProcessState { return nil }
func (m *mortal) Kill() error           { m.once.Do(func() { close(m.done) }); return nil }

// A life is a component in virtual time, with what is recorded of it.
type life struct {
	*component
	begun time.Time
	last  *mortal
	said  []string // both under the component's lock
}

func live(t *testing.T, health string) *life {
	l := &life{begun: time.Now()}
	l.component = &component{name: scheduler, member: reckon.Member{Name: "n1"}, healthURL: health, env: worker.Env{
		Start: func(string, string, reckon.Command, io.Writer) (worker.Process, error) {
			l.last = &mortal{done: make(chan struct{})}
			return l.last, nil
		},
		Dial: func(string) reckon.Dial {
			return func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("refused") }
		},
		Event: func(e history.Event) {
			if e.EndedByFault() {
				e.Step = "felled"
			}
			l.said = append(l.said, fmt.Sprint(time.Since(l.begun), " ", e.Step))
		},
	}}
	require.NoError(t, l.withSupervisor().Start())
	return l
}

// at waits until the component is so old, and at rest.
func (l *life) at(seconds time.Duration) *life {
	time.Sleep(time.Until(l.begun.Add(seconds * time.Second)))
	synctest.Wait()
	return l
}

func (l *life) crash() { _ = l.last.Kill() }

func (l *life) want(t *testing.T, said ...string) {
	t.Helper()
	l.Stop()
	if !slices.Equal(l.said, said) {
		t.Errorf("recorded %q\nwant     %q", l.said, said)
	}
}

func TestComponentWaitsEverLongerUnlessItIsHurried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := live(t, "")
		l.at(5).crash()
		l.at(10).crash()
		l.at(30).crash()
		l.at(35).SkipBackoff()
		l.at(700).crash() // forgiven
		l.at(800).want(t, "0s started", "5s finished", "6s started", "10s finished", "20s started", "30s finished",
			"35s started", "11m40s finished", "11m41s started")
	})
}

// Neither the end of a pause nor that of one of two faults starts a component whose host is dead.
func TestComponentStaysDownWhileAnyFaultHoldsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := live(t, "")
		must := func(_ string, err error) {
			t.Helper()
			require.NoError(t, err)
		}
		l.at(1).crash()
		l.at(3).crash()
		must(l.at(4).Hold(reckon.Dead))
		must(l.at(5).Hold(reckon.PowerOff))
		must(l.at(20).Release(reckon.Dead))
		l.at(25).SkipBackoff()
		must(l.at(30).Release(reckon.Dead))
		must(l.at(40).Hold(reckon.Dead))
		must(l.Release(reckon.Dead))
		l.at(100).want(t, "0s started", "1s finished", "2s started", "3s finished",
			"30s started", "40s felled", "40s started")
	})
}

// One that never answers is asked for four minutes, and has half a minute to end.
func TestComponentThatFailsItsProbesIsEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		live(t, "https://10.1.0.1:10259/livez").at(300).want(t, "0s started", "4m30s finished", "4m31s started")
	})
}
