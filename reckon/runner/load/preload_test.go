package load

import (
	"iter"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// preloadedKeys is a workload that preloads values of one size.
type preloadedKeys struct {
	reckon.Workload
	keys, size int
}

var _ reckon.Preloader = (*preloadedKeys)(nil)

func (k preloadedKeys) Preload(reckon.Setting, int, int) iter.Seq[reckon.Op] {
	value := strings.Repeat("x", k.size)
	return func(yield func(reckon.Op) bool) {
		for i := 0; i < k.keys && yield(reckon.Op{Kind: history.Write, Key: strconv.Itoa(i), Value: value}); i++ {
		}
	}
}

// A serialLink carries one write after the other in virtual time, even those that have timed out.
type serialLink struct {
	perWrite           time.Duration
	refuses            func(reckon.Op) bool
	now, busyUntil     time.Duration
	inFlight           []reckon.Op
	mostInFlight, sent int
	written            map[string]bool
}

const preloadTimeout = 5 * time.Second

func (l *serialLink) Now() time.Duration { return l.now }

func (l *serialLink) send(op reckon.Op) {
	l.busyUntil = max(l.busyUntil, l.now) + l.perWrite
	op.Call = l.now
	op.Return = l.busyUntil
	op.Outcome = history.OK
	switch {
	case op.Return > op.Call+preloadTimeout:
		op.Return = op.Call + preloadTimeout
		op.Outcome = history.Unknown
		op.Error = "timed out"
	case l.refuses != nil && l.refuses(op):
		op.Outcome = history.Failed
		op.Error = "refused"
	default:
		l.written[op.Key] = true
	}
	l.inFlight = append(l.inFlight, op)
	l.sent = l.sent + 1
	l.mostInFlight = max(l.mostInFlight, len(l.inFlight))
}

func (l *serialLink) next() (op reckon.Op, err error) {
	op = l.inFlight[0]
	l.inFlight = l.inFlight[1:]
	l.now = max(l.now, op.Return)
	return op, nil
}

func (l *serialLink) preload(keys, size int) error {
	l.written = map[string]bool{}
	p := Preload{
		Parts: plan.Parts{
			Workloads: []plan.Named[reckon.Workload]{{Value: preloadedKeys{keys: keys, size: size}}},
			Flags:     plan.Flags{"max-key": nil},
		},
		Setting: reckon.Setting{Clients: []string{"c1"}, OpTimeout: preloadTimeout},
		Stall:   time.Minute, Limit: 10 * time.Minute,
		Clock: l, Send: l.send, Next: l.next, Pause: func(until time.Duration) { l.now = until },
	}
	return p.Run()
}

// A hundred values of 1 MB at once would keep a link of 100 Mbit/s busy for longer than followers wait for their
// leader.
func TestPreloadLimitsWhatIsInFlight(t *testing.T) {
	for size, want := range map[int]int{10: plan.AtOnce, 100_000: 2, plan.PreloadBytes: 1, 1_000_000: 1} {
		l := serialLink{perWrite: time.Millisecond}
		err := l.preload(100, size)
		assert.NoError(t, err, "%d bytes: want 100 keys, %d at once", size, want)
		assert.Len(t, l.written, 100, "%d bytes: want 100 keys, %d at once", size, want)
		assert.Equal(t, 100, l.sent, "%d bytes: want 100 keys, %d at once", size, want)
		assert.Equal(t, want, l.mostInFlight, "%d bytes: want 100 keys, %d at once", size, want)
	}
}

func TestPreloadKeepsUpWithASlowLink(t *testing.T) {
	for _, perWrite := range []time.Duration{50 * time.Millisecond, 300 * time.Millisecond, 500 * time.Millisecond} {
		l := serialLink{perWrite: perWrite}
		err := l.preload(1000, 10_000)
		assert.NoError(t, err, "%v a write: %v", perWrite, 1100*perWrite)
		assert.Len(t, l.written, 1000, "%v a write: %v", perWrite, 1100*perWrite)
		assert.LessOrEqual(t, l.now, 1100*perWrite, "%v a write: %v", perWrite, 1100*perWrite)
	}
}

func TestFailedPreloadSaysHowFarItCame(t *testing.T) {
	for _, c := range []struct {
		link serialLink
		want string
	}{
		{serialLink{perWrite: time.Second}, "after 601 of the 1,000 keys of c1, because it may take at most 10m0s; " +
			"try a lower --max-key"},
		{serialLink{perWrite: time.Hour}, "after 0 of the 1,000 keys of c1, because no write was acknowledged for " +
			"1m0s; the last error was: timed out"},
		{serialLink{refuses: func(op reckon.Op) bool { return op.Key == "7" }},
			"after 999 of the 1,000 keys of c1, because a key was not acknowledged in 10 attempts"},
	} {
		err := c.link.preload(1000, plan.PreloadBytes)
		assert.ErrorContains(t, err, c.want)
		assert.Empty(t, c.link.inFlight)
	}
}
