package supervisor

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// child is a real process in a group of its own.
type child struct {
	cmd  *exec.Cmd
	done chan struct{}
}

func (c *child) PID() int                { return c.cmd.Process.Pid }
func (c *child) Done() <-chan struct{}   { return c.done }
func (c *child) State() *os.ProcessState { <-c.done; return c.cmd.ProcessState }

func (c *child) Kill() error {
	_ = c.cmd.Process.Kill() // it may have ended
	<-c.done
	return nil
}

// supervised is a supervisor, and what it has started and reported.
type supervised struct {
	*Supervisor
	started  chan *child
	exits    chan Exit
	startErr error
}

// supervise starts the shell script, and restarts it up to that many times after the backoff.
func supervise(t *testing.T, script string, restarts int, backoff time.Duration) *supervised {
	t.Parallel()
	s := &supervised{started: make(chan *child, 10), exits: make(chan Exit, 10)}
	s.Supervisor = New(Config{
		Name: "app",
		Start: func() (worker.Process, error) {
			c := &child{exec.Command("sh", "-c", script), make(chan struct{})}
			c.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
			if s.startErr != nil {
				return nil, s.startErr
			}
			if err := c.cmd.Start(); err != nil {
				return nil, err
			}
			go func() { _ = c.cmd.Wait(); close(c.done) }()
			s.started <- c
			return c, nil
		},
		Exited:  func(e Exit) { s.exits <- e },
		Backoff: func(e Exit) (time.Duration, bool) { return backoff, e.Earlier < restarts },
		Failed:  func(err error) { t.Errorf("got the error %v, want none", err) },
	})
	t.Cleanup(s.Stop)
	require.NoError(t, s.Start())
	return s
}

const forever = "exec sleep 600"

func TestExitsAreCountedUntilTheBackoffGivesUp(t *testing.T) {
	s := supervise(t, "exit 3", 2, 0)
	for earlier := range 3 {
		if got, want := <-s.exits, (Exit{Reason: "exit status 3", Earlier: earlier}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	finished := s.Finished()
	assert.True(t, finished)
	assert.Len(t, s.started, 3)
}

func TestHurrySkipsTheBackoff(t *testing.T) {
	s := supervise(t, "exit 0", 1, time.Hour)
	if got := <-s.exits; !got.Success || s.Running() {
		t.Errorf("got %+v and running = %v, want a success and no process", got, s.Running())
	}
	s.SkipBackoff()
	if len(s.started) != 2 {
		t.Errorf("got %d starts, want 2", len(s.started))
	}
}

func TestProcessRunsOnlyAfterTheLastHoldEnds(t *testing.T) {
	t.Parallel()
	dead := reckon.Dead
	paused := reckon.Paused
	terminated := reckon.Terminated
	for name, tc := range map[string]struct {
		holds, releases []reckon.State
		wantStarts      int
	}{
		"two pauses":          {[]reckon.State{paused, paused}, []reckon.State{paused, paused}, 1},
		"two kills":           {[]reckon.State{dead, terminated}, []reckon.State{dead, terminated}, 2},
		"killed while paused": {[]reckon.State{paused, dead}, []reckon.State{dead, paused}, 2},
		"paused while dead":   {[]reckon.State{terminated, paused}, []reckon.State{paused, terminated}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := supervise(t, forever, 0, 0)
			for _, state := range tc.holds {
				_, err := s.Hold(state)
				require.NoError(t, err)
			}
			var running []bool
			for _, state := range tc.releases {
				_, err := s.Release(state)
				require.NoError(t, err)
				running = append(running, s.Running())
			}
			if want := []bool{false, true}; !slices.Equal(running, want) || len(s.started) != tc.wantStarts {
				t.Errorf("got running = %v and %d starts, want %v and %d", running, len(s.started), want, tc.wantStarts)
			}
			s.Stop()
			if assert.Len(t, s.exits, tc.wantStarts-1, "got other exits than %d by a fault", tc.wantStarts-1) {
				assert.False(t, len(s.exits) > 0 && !(<-s.exits).ByFault,
					"got other exits than %d by a fault", tc.wantStarts-1)
			}
		})
	}
}

func TestCondemnGivesTheReasonAndSparesAPausedProcess(t *testing.T) {
	s := supervise(t, forever, 0, 0)
	p := <-s.started
	seen, err := s.Hold(reckon.Paused)
	require.NoError(t, err, "want a stopped process")
	require.True(t, strings.HasSuffix(seen, "is stopped"), "got %q, %v; want a stopped process", seen, err)
	if s.TerminateFor(p, "too early", 0) {
		t.Error("got a paused process condemned, want it spared")
	}
	_, err = s.Release(reckon.Paused)
	require.NoError(t, err, "want it condemned")
	require.True(t, s.TerminateFor(p, "its probe failed", time.Minute),
		"got a running process spared (%v), want it condemned", err)
	if got, want := <-s.exits, (Exit{Reason: "its probe failed"}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestResumeRepeatsAFailedStartUntilStop(t *testing.T) {
	s := supervise(t, forever, 0, 0)
	_, err := s.Hold(reckon.Dead)
	require.NoError(t, err)
	s.startErr = errors.New("no disk")
	if _, err := s.Release(reckon.Dead); !errors.Is(err, s.startErr) {
		t.Errorf("got %v, want %v", err, s.startErr)
	}
	s.startErr = nil
	if _, err := s.Resume(); err != nil || !s.Running() {
		t.Errorf("got %v and running = %v, want a process", err, s.Running())
	}
	s.Stop()
	s.SkipBackoff()
	if len(s.started) != 2 {
		t.Errorf("got %d starts, want 2", len(s.started))
	}
}
