package load

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Progress counts the operations of a load that have ended since the last report.
type Progress struct {
	OK, Failed, Unknown int
	Latencies           Latencies // of the acknowledged operations
	Preloaded           int       // acknowledged writes of the preload
}

// Latencies counts latencies in microseconds. The zero value is empty and ready.
type Latencies struct{ h *hdrhistogram.Histogram }

// Latencies are kept to two significant digits, up to maxLatency.
const (
	latencyDigits = 2
	maxLatency    = time.Hour
)

// Add counts one latency.
func (l *Latencies) Add(d time.Duration) {
	if l.h == nil {
		l.h = hdrhistogram.New(1, maxLatency.Microseconds(), latencyDigits)
	}
	_ = l.h.RecordValue(min(max(d, time.Microsecond), maxLatency).Microseconds()) // within its range
}

// Merge adds other's counts.
func (l *Latencies) Merge(other Latencies) {
	if other.h == nil {
		return
	}
	if l.h == nil {
		l.h = hdrhistogram.New(1, maxLatency.Microseconds(), latencyDigits)
	}
	l.h.Merge(other.h)
}

// Count returns how many latencies were counted.
func (l Latencies) Count() int64 {
	if l.h == nil {
		return 0
	}
	return l.h.TotalCount()
}

// Quantile returns the q-quantile of the latencies, or 0 if there are none.
func (l Latencies) Quantile(q float64) time.Duration {
	if l.h == nil {
		return 0
	}
	return time.Duration(l.h.ValueAtQuantile(100*q)) * time.Microsecond
}

// MarshalText encodes the latencies as pairs of microseconds and count, such as "2047:3 2063:1". Empty text means no
// latencies. hdrhistogram's own encoding creates a compressor per call, which cost the runner 1 % of a core, in bursts.
func (l Latencies) MarshalText() (b []byte, err error) {
	if l.h == nil {
		return nil, nil
	}
	for _, bar := range l.h.Distribution() {
		if bar.Count > 0 {
			b = fmt.Appendf(b, "%d:%d ", bar.From, bar.Count)
		}
	}
	return bytes.TrimSpace(b), nil
}

func (l *Latencies) UnmarshalText(b []byte) error {
	l.h = nil
	for pair := range strings.FieldsSeq(string(b)) {
		value, count, _ := strings.Cut(pair, ":")
		us, err1 := strconv.ParseUint(value, 10, 63)
		n, err2 := strconv.ParseUint(count, 10, 48)
		if l.h == nil {
			l.h = hdrhistogram.New(1, maxLatency.Microseconds(), latencyDigits)
		}
		if err1 != nil {
			return fmt.Errorf("decode latencies: %w", err1)
		}
		if err2 != nil {
			return fmt.Errorf("decode latencies: %w", err2)
		}
		if err := l.h.RecordValues(int64(us), int64(n)); err != nil {
			return fmt.Errorf("decode latencies: %w", err)
		}
	}
	return nil
}
