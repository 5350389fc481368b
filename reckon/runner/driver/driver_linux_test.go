package driver

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/load"
)

// Lines are written whole and in order, and a flush returns although others go on adding.
func TestLineWriter(t *testing.T) {
	r, w := io.Pipe()
	var got bytes.Buffer
	read := make(chan struct{})
	go func() {
		defer close(read)
		_, _ = io.Copy(&got, r)
	}()
	l := newLineWriter(w)
	var wg sync.WaitGroup
	const writers, lines = 8, 2000
	for i := range writers {
		wg.Go(func() {
			for n := range lines {
				l.op(reckon.Op{Client: strconv.Itoa(i), Process: n})
			}
		})
	}
	for range 20 {
		require.NoError(t, l.flush()) // while they are at it
	}
	wg.Wait()
	l.line("done")
	require.NoError(t, l.flush())
	w.Close()
	<-read
	all := strings.Split(strings.TrimSuffix(got.String(), "\n"), "\n")
	require.Len(t, all, writers*lines+1)
	require.Equal(t, "done", all[len(all)-1])
	next := map[string]int{}
	for _, line := range all[:len(all)-1] {
		var op reckon.Op
		require.NoError(t, json.Unmarshal([]byte(line), &op))
		if op.Process != next[op.Client] {
			t.Fatalf("writer %s: line %d, want %d", op.Client, op.Process, next[op.Client])
		}
		next[op.Client]++
	}
}

// A reader that went away is an error, and nobody waits for it.
func TestLineWriterWithoutReader(t *testing.T) {
	r, w := io.Pipe()
	r.Close()
	l := newLineWriter(w)
	l.line("x")
	if err := l.flush(); err == nil {
		t.Error("no error")
	}
	l.line("y")
	if err := l.flush(); err == nil {
		t.Error("no error the second time")
	}
}

// BenchmarkOffer offers operations for two seconds on one core, through all of a load driver but
// its client, which does nothing: pacing, processes, recording and encoding. It reports the
// generator's lag and the CPU that an operation costs, and fails where it could not keep up at all.
func BenchmarkOffer(b *testing.B) {
	for _, rate := range []int{1000, 4000, 100_000} {
		b.Run(fmt.Sprintf("rate=%d", rate), func(b *testing.B) { benchmarkOffer(b, rate) })
	}
}

func benchmarkOffer(b *testing.B, rate int) {
	const length = 2 * time.Second
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer debug.SetGCPercent(debug.SetGCPercent(driverGC)) // as Main does
	for b.Loop() {
		mono := clock.NewMonotonic(clock.Epoch())
		d := newDriver(plan.Parts{}, job{Epoch: mono.Epoch()}, nil, nil, newLineWriter(io.Discard))
		stop := d.reportEvery(progressEvery)
		g := load.NewGenerator(load.Config{
			Name: "c1", Clock: mono, Wait: clock.Waiter(mono), Record: d.record, Client: acknowledging{},
			Timeout: 5 * time.Second, InFlight: plan.MaxInFlight, Clients: 1, Processes: &d.processes,
		})
		before := cpuTime(b)
		start := mono.Now() + 10*time.Millisecond
		offered, lag, err := g.Send(b.Context(), evenly(time.Second/time.Duration(rate)), start, start+length)
		stop()
		require.NoError(b, err, "offered %d", offered)
		require.Equal(b, rate*int(length/time.Second), offered, "offered %d", offered)
		took := (mono.Now() - start).Seconds()
		b.ReportMetric(float64(offered)/took, "ops/s")
		b.ReportMetric(float64((cpuTime(b)-before).Nanoseconds())/1e3/float64(offered), "cpu-us/op")
		b.ReportMetric(float64(lag.ValueAtQuantile(50))/1e3, "lag-p50-us")
		b.ReportMetric(float64(lag.ValueAtQuantile(99))/1e3, "lag-p99-us")
	}
}

// cpuTime returns how long this process has worked.
func cpuTime(b *testing.B) time.Duration {
	var u unix.Rusage
	require.NoError(b, unix.Getrusage(unix.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// acknowledging is a client that acknowledges everything at once.
type acknowledging struct{}

func (acknowledging) Do(_ context.Context, op reckon.Op) reckon.Op {
	op.Outcome = history.OK
	return op
}

func (acknowledging) Close() error { return nil }

// evenly is writes without end, one every gap.
func evenly(gap time.Duration) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for i := 0; yield(reckon.Op{Kind: history.Write, Key: "k", Value: strconv.Itoa(i), Due: time.Duration(i) * gap}); i++ {
		}
	}
}

// dead is a client program that has ended.
type dead struct{ acknowledging }

func (dead) Do(_ context.Context, op reckon.Op) reckon.Op {
	op.Outcome = history.Failed
	op.Error = "the client program ended"
	return op
}

var _ reckon.DurableClient = (*dead)(nil)

func (dead) Ended() bool { return true }

// A load whose client ended by itself is not what was planned, and the report says why.
func TestLoadWithoutClient(t *testing.T) {
	r, w := io.Pipe()
	d := newDriver(plan.Parts{}, job{Setting: reckon.Setting{Clients: []string{"c1"}}}, nil, dead{}, newLineWriter(w))
	go d.load(t.Context(), 0)
	for line := range readLines(r) {
		text, done := strings.CutPrefix(line, "done ")
		if !done {
			continue
		}
		var got Report
		err := json.Unmarshal([]byte(text), &got)
		assert.NoError(t, err, line)
		assert.Equal(t, "the client program ended", got.Error, line)
		return
	}
}

// slowStarters is a system whose client programs need two seconds to start.
type slowStarters struct{ reckon.System }

type slowStarter struct {
	acknowledging
	ready time.Time
}

func (slowStarters) Dial(context.Context, []reckon.Member, reckon.Dial) (reckon.Client, error) {
	return slowStarter{ready: time.Now().Add(2 * time.Second)}, nil
}

var _ reckon.DurableClient = (*slowStarter)(nil)

func (slowStarter) Ended() bool { return false }

func (s slowStarter) Do(ctx context.Context, op reckon.Op) reckon.Op {
	_ = clock.Sleep(ctx, time.Until(s.ready))
	return op
}

func TestLoadWaitsForClientPrograms(t *testing.T) {
	// The client of the probes needs two seconds, and --client-ready is a minute.
	for needs, want := range map[time.Duration]time.Duration{
		0: 2 * time.Second, 5 * time.Second: 5 * time.Second, time.Hour: time.Minute,
	} {
		out := newLineWriter(io.Discard)
		synctest.Test(t, func(t *testing.T) {
			p := plan.Parts{System: slowStarters{}}
			start := time.Now()
			p.Options.ClientReady = time.Minute
			job := job{Members: []reckon.Member{{Name: "n1"}}}
			newDriver(p, job, nil, slowStarter{ready: start.Add(needs)}, out).awaitClients(t.Context())
			if got := time.Since(start); got != want {
				t.Errorf("the load's client needs %v: waited %v, want %v", needs, got, want)
			}
		})
	}
}
