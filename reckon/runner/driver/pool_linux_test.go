package driver

import (
	"bytes"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// slowSink takes its time to record operations, and counts their lines.
type slowSink struct {
	Sink
	begun, lines atomic.Int64
}

func (s *slowSink) Ops(lines []byte) {
	n := int64(bytes.Count(lines, []byte{'\n'}))
	s.begun.Add(n)
	time.Sleep(200 * time.Millisecond)
	s.lines.Add(n)
}

type nopCloser struct{ io.Writer }

func (nopCloser) Close() error { return nil }

// trackedLog is a log that remembers whether it was closed.
type trackedLog struct {
	io.Writer
	closed bool
}

func (l *trackedLog) Close() error {
	l.closed = true
	return nil
}

func TestFailedStartClosesTheLog(t *testing.T) {
	p := &plan.Plan{}
	p.Setting.Clients = []string{"c1"}
	p.Flags = plan.Flags{"padding": {strings.Repeat("x", 4<<20)}} // the job does not fit in a pipe's buffer
	log := &trackedLog{Writer: io.Discard}
	f := NewPool(PoolConfig{
		Plan:         p,
		Log:          func(string) (io.WriteCloser, error) { return log, nil },
		RunInProcess: func(io.Reader, io.Writer) {}, // exits without reading its job
	})
	if err := f.Start(); err == nil {
		t.Fatal("Start succeeded, though the driver did not read its job")
	}
	if !log.closed {
		t.Error("the driver's log is still open")
	}
}

// A driver that is closed has nothing more to record: the counts that follow are the last line.
func TestAClosedDriverIsSilent(t *testing.T) {
	hosttest.Need(t)
	h, err := host.New("c1")
	require.NoError(t, err)
	defer h.Close()
	out, stdout, err := os.Pipe()
	require.NoError(t, err)
	sink := &slowSink{}
	d := newDriverConn("c1", sink, nopCloser{io.Discard})
	d.in = nopCloser{io.Discard}
	d.process, err = h.Start(host.Command{Path: "/bin/sh", Args: []string{"sh", "-c", "echo '{}'; echo said; exec sleep 1000"}, Stdout: stdout})
	stdout.Close()
	require.NoError(t, err)
	go d.listen(out)
	for sink.begun.Load() == 0 { // it is about to record
		time.Sleep(time.Millisecond)
	}
	d.close()
	begun, n := sink.begun.Load(), sink.lines.Load()
	assert.Equal(t, int64(1), begun, "%d operations are to be recorded, %d are", begun, n)
	assert.Equal(t, int64(1), n, "%d operations are to be recorded, %d are", begun, n)
}
