package workloads

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/worker"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// newTestMember is a worker on a real host whose processes are shells that run the scripts, one
// after the other.
func newTestMember(t *testing.T, scripts ...string) (h *workerHandle, started func() int) {
	t.Helper()
	hosttest.Need(t)
	on, err := host.New("c1")
	require.NoError(t, err)
	t.Cleanup(func() { on.Close() })
	n := 0
	g := &workerGroup{Lease: time.Second, env: worker.Env{
		Event:   func(history.Event) {},
		Scratch: func(string) (string, error) { return t.TempDir(), nil },
		Start: func(_, _ string, _ reckon.Command, stdout io.Writer) (worker.Process, error) {
			script := scripts[n]
			n++
			return on.Start(host.Command{Path: "/bin/sh", Args: []string{"sh", "-c", script}, Stdout: stdout})
		},
	}}
	g.passCtx, g.endPasses = context.WithCancelCause(t.Context())
	h = newWorkerHandle(g, "c1")
	g.workers = []*workerHandle{h}
	t.Cleanup(h.stop)
	require.NoError(t, h.supervisor.Start())
	return h, func() int { return n }
}

const (
	works     = `echo '{"msg":"registered"}'; echo '{"msg":"begins","op":"1","cmd":"generate","pass":7}'; exec sleep 1000`
	registers = `echo '{"msg":"registered"}'; exec sleep 1000`
	idles     = `exec sleep 1000`
	breaks    = `exit 3`
)

// A worker that was killed is started again once, however often it is healed; what becomes of it
// then is seen afterwards.
func TestAWorkerThatWasKilled(t *testing.T) {
	for _, c := range []struct {
		name, script string
		within       time.Duration // beyond the lease, which is a second
		seen, err    string
	}{
		{"comes back", registers, time.Minute, "and is registered again after", ""},
		{"cannot register: its store is down", idles, 200 * time.Millisecond, "but is not registered again within 1.2s", ""},
		{"ends by itself", breaks, time.Minute, "", "has ended by itself (exit status 3)"},
	} {
		t.Run(c.name, func(t *testing.T) {
			h, started := newTestMember(t, works, c.script)
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			require.NoError(t, h.Busy(ctx))
			seen, restart, err := h.Kill(ctx)
			require.NoError(t, err)
			require.Contains(t, seen, "is gone, in the middle of generate 7")
			seen, err = restart(ctx)
			endedAtOnce := c.script == breaks && strings.Contains(seen, "of worker c1 has ended")
			require.NoError(t, err)
			require.False(t, !strings.Contains(seen, "of worker c1 runs") && !endedAtOnce, "seen %s, err %v", seen, err)
			if c.script != breaks {
				again, err := restart(ctx)
				assert.NoError(t, err)
				assert.Equal(t, seen, again)
				assert.Equal(t, 2, started())
			}
			seen, err = h.Back(ctx, c.within)
			assert.Contains(t, seen, c.seen)
			if assert.Equal(t, c.err != "", err != nil) {
				assert.False(t, err != nil && !strings.Contains(err.Error(), c.err), "seen %s, err %v", seen, err)
			}
		})
	}
}

// One that is killed once more while it is awaited has not ended by itself.
func TestAWorkerThatIsKilledTwice(t *testing.T) {
	h, _ := newTestMember(t, works, idles)
	_, restart, err := h.Kill(t.Context())
	if err == nil {
		_, err = restart(t.Context())
	}
	require.NoError(t, err)
	time.AfterFunc(50*time.Millisecond, func() { h.Kill(t.Context()) })
	seen, err := h.Back(t.Context(), time.Minute)
	assert.NoError(t, err)
	assert.Equal(t, "and was killed again before it was asked", seen)
}

// A worker runs again after its last hold, whichever that is.
func TestHoldsOfAWorkerEndInAnyOrder(t *testing.T) {
	for first := range 2 {
		h, started := newTestMember(t, idles, idles)
		var releases []func() (string, error)
		for _, s := range []reckon.State{reckon.Paused, reckon.Dead} {
			_, release, err := h.hold(s)
			require.NoError(t, err)
			releases = append(releases, release)
		}
		for i, release := range []int{first, 1 - first} {
			if seen, err := releases[release](); err != nil || started() != i+1 {
				t.Errorf("after %d releases, %d processes were started: %s, %v", i+1, started(), seen, err)
			}
		}
	}
}

func TestWaitForAWorkersWrites(t *testing.T) {
	for script, limit := range map[string]time.Duration{
		`sleep 0.2; echo '{"msg":"` + beginsWriting + `"}'; ` + works: time.Minute,
		works: time.Millisecond, // it waits for the store
	} {
		h, _ := newTestMember(t, script)
		h.group.AwaitWriting(t.Context(), h.name, limit)
		seen, _, err := h.Kill(t.Context())
		assert.NoError(t, err, script)
		assert.Equal(t, script != works, strings.Contains(seen, "was writing"), script)
	}
}

func TestOnlyAWorkerThatEndsByItselfIsRecorded(t *testing.T) {
	h, _ := newTestMember(t, works, breaks)
	g := h.group
	g.Workload = "kibishii"
	require.NoError(t, h.Busy(t.Context()))
	events := make(chan history.Event, 10)
	g.env.Event = func(e history.Event) { events <- e }
	_, restart, err := h.Kill(t.Context())
	require.NoError(t, err)
	require.Empty(t, events, "after a fault")
	require.Len(t, g.survivors(), 1, "after a fault")
	require.NoError(t, g.passCtx.Err(), "after a fault")
	_, err = restart(t.Context())
	require.NoError(t, err)
	e := <-events
	want := "exit status 3; see logs/kibishii-c1.log"
	assert.Equal(t, history.WorkerExited, e.Step)
	assert.Equal(t, want, e.Detail)
	if want := "exit status 3"; e.Finding != want {
		t.Errorf("got the finding %q, want %q", e.Finding, want)
	}
	<-g.passCtx.Done()
	// The group has no caller, so a pass would panic.
	require.NoError(t, g.Run(t.Context()))
	require.NoError(t, g.Finish(t.Context()))
}

// An answer may be longer than a scanner's line, and a kill may cut the last one off.
func TestAWorkersAnswersAreRecordedWhole(t *testing.T) {
	long := `{"answer":"read","client":"` + strings.Repeat("c", 1<<17) + "\"}\n"
	var recorded []string
	h := newWorkerHandle(&workerGroup{answers: &answerConfig{}, env: worker.Env{
		Answer: func(line []byte) { recorded = append(recorded, string(line)) },
	}}, "c1")
	output := long + `{"msg":"registered"}` + "\n" + `{"answer":"re`
	h.readOutput(io.NopCloser(strings.NewReader(output)), make(chan struct{}))
	if assert.Len(t, recorded, 1, "want the long answer, and true") {
		assert.Equal(t, long, recorded[0], "want the long answer, and true")
		assert.True(t, h.registered, "want the long answer, and true")
	}
}
