package conductor

import (
	"bytes"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

type closingBuffer struct{ bytes.Buffer }

func (*closingBuffer) Close() error { return nil }

type logRecorder struct {
	history.Recorder
	log, times closingBuffer
}

func (r *logRecorder) Log(string) (io.WriteCloser, error) { return &r.log, nil }

func (r *logRecorder) LogTimes(string) (io.WriteCloser, int64, error) {
	return &r.times, int64(r.log.Len()), nil
}

func TestLogRecordsArrivals(t *testing.T) {
	r := new(logRecorder)
	r.log.WriteString("old\n") // of an earlier process
	log, err := NewJournal(r, new(clock.Monotonic), nil, nil).Log("app")
	require.NoError(t, err)
	for _, at := range []time.Duration{2e6, 2e6 + 1, 5e6} {
		log.(*timedLog).now = func() time.Duration { return at }
		fmt.Fprintln(log, "x")
	}
	assert.Equal(t, "old\nx\nx\nx\n", r.log.String())
	assert.Equal(t, "4 2000000\n8 5000000\n", r.times.String())
}
