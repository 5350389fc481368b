package check

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

// follow shows the history to a Live, and returns after how many operations it found a violation; 0
// where it did not.
func follow(h *history.History, window time.Duration) (int, *Result) {
	l := NewLive(inMemory{h}, window)
	for i := range h.Ops {
		if r := l.Take(&h.Ops[i]); r != nil {
			return i + 1, r
		}
	}
	return 0, nil
}

// Judged while it is recorded, an honest run is never called invalid, however many writes end
// unknown; a run with a lie in its first half mostly is, before its end, and only where the whole
// record is invalid too.
func TestLive(t *testing.T) {
	runs := fewer(400)
	lied := 0
	found := 0
	early := 0
	for seed := range uint64(runs) {
		l := mixed{ops: 2000, groups: 1 + int(seed%20), keys: 5, latency: 20, gap: 3, hot: seed%5 == 0}
		if seed%2 == 0 {
			l.unknown = int(seed%7) * 30
			l.failed = 20
		}
		h := l.history(seed)
		if n, r := follow(h, 2*l.latency); r != nil {
			t.Fatalf("seed %d: after %d operations of an honest store: %v", seed, n, r)
		}
		half := &history.History{Ops: slices.Clone(h.Ops[:1000])}
		if !lieAbout(half, rand.New(rand.NewPCG(seed, 5))) {
			continue
		}
		copy(h.Ops, half.Ops)
		slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return int(a.Return - b.Return) })
		whole := Revisions(h)
		n, r := follow(h, 2*l.latency)
		if r != nil && whole.Verdict != Invalid {
			require.Contains(t, whole.Detail, "clocks", "seed %d: %d", seed, n)
		}
		if whole.Verdict == Invalid {
			lied++
			if r != nil {
				found++
			}
			if n > 0 && n < 1500 {
				early++
			}
		}
	}
	t.Logf("of %d runs with a lie %d were found, %d of them in the first three quarters", lied, found, early)
	assert.GreaterOrEqual(t, lied, runs/2,
		"of %d runs with a lie only %d were found, %d of them early", lied, found, early)
	assert.GreaterOrEqual(t, found, lied*3/4,
		"of %d runs with a lie only %d were found, %d of them early", lied, found, early)
	assert.GreaterOrEqual(t, early, found*3/4,
		"of %d runs with a lie only %d were found, %d of them early", lied, found, early)
}

// A read from before a revision that was acknowledged long ago is reported at once, unless it may be stale.
func TestLiveReportsAnOldRevision(t *testing.T) {
	for _, serializable := range []bool{false, true} {
		h := &history.History{}
		for i := range int64(4) {
			at := time.Duration(i) * time.Second
			h.Ops = append(h.Ops, history.Op{
				Kind: history.Write, Key: "k", Value: string(rune('a' + i)), Revision: i + 2, Store: i + 2,
				Call: at, Return: at + time.Millisecond, Outcome: history.OK,
			})
		}
		h.Ops = append(h.Ops, history.Op{
			Kind: history.Read, Key: "k", Value: "a", Revision: 2, Version: 1, Store: 2, Serializable: serializable,
			Call: 4 * time.Second, Return: 4*time.Second + time.Millisecond, Outcome: history.OK,
		})
		if _, r := follow(h, 100*time.Millisecond); (r == nil) != serializable {
			t.Errorf("serializable = %t: got %v, want a violation only for a linearizable read", serializable, r)
		}
	}
}

// BenchmarkLive judges operations as they come, with their decoding. It reports which share of a
// core that takes at 5,000 operations a second.
func BenchmarkLive(b *testing.B) {
	h := mixed{ops: 200_000, groups: 1000, keys: 10, latency: 20 * time.Millisecond, gap: 200 * time.Microsecond, unknown: 20}.history(1)
	var lines []byte
	for i := range h.Ops {
		lines = append(h.Ops[i].AppendJSON(lines), '\n')
	}
	for b.Loop() {
		l := NewLive(inMemory{h}, 7*time.Second)
		for rest := lines; len(rest) > 0; {
			end := 0 // what comes in a fifth of a second
			for range min(1000, len(h.Ops)-int(l.taken)) {
				end += bytes.IndexByte(rest[end:], '\n') + 1
			}
			ops, _, err := history.ReadOps(bytes.NewReader(rest[:end]))
			require.NoError(b, err)
			for i := range ops {
				if r := l.Take(&ops[i]); r != nil {
					b.Fatal(r)
				}
			}
			rest = rest[end:]
		}
		if l.stopped || l.settled.revision == 0 {
			b.Fatal("it gave up")
		}
	}
	perOp := b.Elapsed().Seconds() / float64(b.N) / float64(len(h.Ops))
	b.ReportMetric(perOp*5000, "cores")
}
