package overhead

import (
	"bytes"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
	"github.com/reckon-bench/reckon/reckon/runner/driver"
	runload "github.com/reckon-bench/reckon/reckon/runner/load"
	"github.com/reckon-bench/reckon/results"
)

const (
	// peer is the load generator of etcd's own developers, tools/benchmark, which make bench-peak builds.
	peer = "benchmark"
	// peakValueSize is the size of a value, in bytes.
	peakValueSize = 10
)

// A peakClient is a process that puts as fast as its callers get answers, over one connection to each member. It is
// stopped outside its turns.
type peakClient struct {
	name     string
	pid      int
	slices   []slice
	recorder *recorder // nil for the peer
}

func (c *peakClient) signal(b *testing.B, s unix.Signal) {
	if err := unix.Kill(c.pid, s); err != nil {
		b.Fatalf("signal %s: %v", c.name, err)
	}
}

// startProcess starts a process that ends with the benchmark.
func startProcess(b *testing.B, cmd *exec.Cmd) (pid int) {
	cmd.SysProcAttr = &unix.SysProcAttr{Pdeathsig: unix.SIGKILL}
	err := cmd.Start()
	require.NoError(b, err, "make bench-peak builds it")
	b.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return cmd.Process.Pid
}

// startPeer starts etcd's benchmark, with more puts than it can finish.
func startPeer(b *testing.B, name string, members *cluster) *peakClient {
	cmd := exec.Command(testenv.Path("bin", peer), "put",
		"--endpoints", strings.Join(members.endpoints, ","), "--conns", "1", "--clients", strconv.Itoa(peakCallers),
		"--key-space-size", strconv.Itoa(keys), "--val-size", strconv.Itoa(peakValueSize), "--total", "100000000")
	c := &peakClient{name: name, pid: startProcess(b, cmd)}
	c.signal(b, unix.SIGSTOP)
	return c
}

// startDriver starts the load driver of a build of reckon. This process records its operations, as a runner does.
func startDriver(b *testing.B, name, program string, members *cluster) *peakClient {
	p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "none"}, plan.Flags{
		"link-latency": {"0"}, "duration": {"1h"}, "write-ratio": {"1"}, "payload-size": {strconv.Itoa(peakValueSize)},
		"arrival-process": {"closed"}, "in-flight": {strconv.Itoa(peakCallers)},
	})
	require.NoError(b, err)
	p.Members = members.members
	dir, err := results.Create(filepath.Join(b.TempDir(), "run"))
	require.NoError(b, err)
	b.Cleanup(func() { _ = dir.Close() })
	c := &peakClient{name: name, recorder: &recorder{b: b, dir: dir}}

	// The pool would start its own binary on a host, so it gets pipes to a process of ours.
	cmd := exec.Command(program)
	cmd.Args = []string{driverRole}
	cmd.Stderr = os.Stderr
	started := make(chan struct{})
	epoch := clock.Epoch()
	pool := driver.NewPool(driver.PoolConfig{
		Plan: p, Epoch: epoch, Log: dir.Log, Sink: c.recorder,
		RunInProcess: func(in io.Reader, out io.Writer) {
			cmd.Stdin = in
			cmd.Stdout = out
			close(started)
			<-b.Context().Done() // which keeps the pipes open
		},
	})
	require.NoError(b, pool.Start())
	b.Cleanup(pool.Close)
	<-started
	c.pid = startProcess(b, cmd)
	require.NoError(b, pool.Ready(b.Context()))
	c.signal(b, unix.SIGSTOP)
	require.NoError(b, pool.Load(clock.NewMonotonic(epoch).Now()))
	return c
}

// checkRecord fails unless a driver has recorded the puts that etcd's revisions counted. Every client must have put
// something in its last turn.
func (c *peakClient) checkRecord(b *testing.B) {
	if c.slices[len(c.slices)-1].puts < peakCallers {
		b.Errorf("%s: got %+v in its last turn, want at least %d puts", c.name, c.slices[len(c.slices)-1], peakCallers)
	}
	if c.recorder == nil {
		return
	}
	const unwritten = 1000 // in flight, or in the driver's buffer
	counted := total(c.slices).puts
	recorded := float64(c.recorder.acknowledged.Load())
	if math.Abs(recorded-counted) > unwritten+counted/100 {
		b.Errorf("%s: got %.0f acknowledged puts on record, want the %.0f revisions", c.name, recorded, counted)
	}
}

// A recorder writes a driver's operations into a run's directory.
type recorder struct {
	b            *testing.B
	dir          *results.Dir
	acknowledged atomic.Int64
}

var _ driver.Sink = (*recorder)(nil)

func (r *recorder) Ops(lines []byte) {
	r.acknowledged.Add(int64(bytes.Count(lines, []byte(`"ok"`))))
	if err := r.dir.Ops(lines); err != nil {
		r.b.Error(err)
	}
}

func (*recorder) API([]byte)                   {}
func (*recorder) Notices([]byte)               {}
func (*recorder) Progress(runload.Progress)    {}
func (*recorder) Event(history.Event)          {}
func (*recorder) Answered(clusterstate.Answer) {}
