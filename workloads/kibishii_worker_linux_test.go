package workloads

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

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
	g := &workerGroup{WorkerConfig: WorkerConfig{Lease: time.Second}, env: worker.Env{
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
			if err != nil || !strings.Contains(seen, "is gone, in the middle of generate 7") {
				t.Fatalf("%s, %v", seen, err)
			}
			seen, err = restart(ctx)
			endedAtOnce := c.script == breaks && strings.Contains(seen, "of worker c1 has ended")
			if err != nil || (!strings.Contains(seen, "of worker c1 runs") && !endedAtOnce) {
				t.Fatalf("%s, %v", seen, err)
			}
			if c.script != breaks {
				if again, err := restart(ctx); err != nil || again != seen || started() != 2 {
					t.Errorf("healed twice it is %s, where it was %s; %d processes were started; %v", again, seen, started(), err)
				}
			}
			seen, err = h.Back(ctx, c.within)
			if !strings.Contains(seen, c.seen) || (err != nil) != (c.err != "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("%s, %v", seen, err)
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
	if seen, err := h.Back(t.Context(), time.Minute); err != nil || seen != "and was killed again before it was asked" {
		t.Errorf("%s, %v", seen, err)
	}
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
		if err != nil || strings.Contains(seen, "was writing") != (script != works) {
			t.Errorf("%s: %s, %v", script, seen, err)
		}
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
	if len(events) > 0 || len(g.survivors()) != 1 || g.passCtx.Err() != nil {
		t.Fatalf("after a fault: got %d events and %d survivors, want 0 and 1", len(events), len(g.survivors()))
	}
	_, err = restart(t.Context())
	require.NoError(t, err)
	e := <-events
	if want := "exit status 3; see logs/kibishii-c1.log"; e.Step != history.WorkerExited || e.Detail != want {
		t.Errorf("got %+v, want an exit with %q", e, want)
	}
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
	if len(recorded) != 1 || recorded[0] != long || !h.registered {
		t.Errorf("got %d answers, and registered is %t; want the long answer, and true", len(recorded), h.registered)
	}
}
