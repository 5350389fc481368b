package conductor

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"time"
)

// Log opens a process's log, and records beside it when its bytes arrive. Lines can then be put on the run's time
// axis, whatever their format is.
func (j *Journal) Log(name string) (io.WriteCloser, error) {
	log, err := j.Recorder.Log(name)
	if err != nil {
		return log, err
	}
	times, size, err := j.Recorder.LogTimes(name)
	if err != nil {
		return nil, errors.Join(err, log.Close())
	}
	return &timedLog{log: log, times: times, now: j.Clock.Now, offset: size}, nil
}

// logResolution limits the entries that a flood of writes makes.
const logResolution = time.Millisecond

// A timedLog is safe for concurrent use.
type timedLog struct {
	log, times io.WriteCloser
	now        func() time.Duration

	mu     sync.Mutex
	offset int64
	last   time.Duration // of the last entry in times
}

func (l *timedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now := l.now(); len(p) > 0 && now-l.last >= logResolution {
		l.last = now
		if _, err := fmt.Fprintf(l.times, "%d %d\n", l.offset, now); err != nil {
			return 0, err
		}
	}
	n, err := l.log.Write(p)
	l.offset += int64(n)
	return n, err
}

func (l *timedLog) Close() error { return errors.Join(l.log.Close(), l.times.Close()) }
