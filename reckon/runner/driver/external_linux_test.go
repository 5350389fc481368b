package driver

import (
	"context"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/runner/load"
)

// startProgram starts a client program that is a line of shell, with more operations than a pipe
// holds.
func startProgram(t *testing.T, line string) *externalProgram {
	t.Helper()
	ops := slices.Repeat([]reckon.Op{{Kind: history.Read, Key: "k"}}, 10_000)
	none := func(func(reckon.Op) bool) {}
	p, err := start(externalConfig{Command: line, Ready: 30 * time.Second, Log: io.Discard, Ops: slices.Values(ops), Prerequisites: none, Duration: time.Minute})
	require.NoError(t, err)
	t.Cleanup(p.Close)
	return p
}

// sayReady prints the frame that says ready.
const sayReady = `printf '\020\000\000\000{"kind":"ready"}'`

// A program is ready when it has its operations, whatever it says before. Its command is any that a
// shell understands.
func TestReady(t *testing.T) {
	for _, c := range []struct{ name, line, want string }{
		{"reads, and is ready", "MODE=x; cd / && head -c 500000 >/dev/null; " + sayReady + "; cat >/dev/null; true", ""},
		{"is ready, and reads", sayReady + "; cat >/dev/null; true", ""},
		{"is ready, and does not read", "echo bored >&2; " + sayReady + "; sleep 1000; true", "it said that it is ready, and has not read its operations within 30s; it last printed:\n    bored"},
		{"reads, and is not ready", "cat >/dev/null; true", "it did not say that it is ready"},
		{"ends", "false; exit 7", "it ended before it was ready (exit status 7)"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			patience := time.Minute
			if strings.HasPrefix(c.name, "is ready, and does not") || strings.HasSuffix(c.name, "is not ready") {
				patience = 3 * time.Second // all of it is waited; what is printed comes before
			}
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			err := startProgram(t, c.line).handOver(ctx)
			if assert.False(t, c.want == "" && err != nil, "%v; want %q", err, c.want) {
				assert.False(t, c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)),
					"%v; want %q", err, c.want)
			}
		})
	}
}

// A program that has a result before it arrives counts by a clock that is ahead.
func TestClockAhead(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		ahead time.Duration
		want  string
	}{{0, ""}, {-time.Second, ""}, {time.Second, "its clock is ahead: it gave the result of"}} {
		unix := float64(now.Add(c.ahead).UnixNano()) / 1e9
		p := &externalProgram{log: proc.NewLastWords(io.Discard)}
		r := must(readFrame(strings.NewReader(frame(resultFrame("write", unix, unix, unix)))))
		r.arrived = now
		ops := []reckon.Op{{Kind: history.Write, Key: "a", Value: "1"}}
		err := p.applyResults(ops, []result{r}, 0)
		if assert.False(t, c.want == "" && err != nil, "ahead by %v: %v, want %q", c.ahead, err, c.want) {
			assert.False(t, c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)),
				"ahead by %v: %v, want %q", c.ahead, err, c.want)
		}
	}
}

// Where a load is cut short, the operations that the program had reported by then keep their outcome.
func TestCutShort(t *testing.T) {
	const n, apart = 60, 10 * time.Millisecond
	var ops []reckon.Op
	for i := range n {
		value := string(rune('A' + i))
		due := time.Duration(i) * apart
		ops = append(ops, reckon.Op{Kind: history.Write, Key: "k", Value: value, Due: due})
	}
	now := clock.NewMonotonic(clock.Epoch())
	from := now.Now() - time.Second
	began := float64(time.Now().Add(-time.Second).UnixMicro()) / 1e6
	var said strings.Builder
	for _, i := range rand.Perm(n) { // as they end
		if at := began + ops[i].Due.Seconds(); i%20 != 7 { // three have not ended
			said.WriteString(frame(resultFrame("write", at, at+0.001, at)))
		}
	}
	results := filepath.Join(t.TempDir(), "results")
	require.NoError(t, os.WriteFile(results, []byte(said.String()), 0o666))
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var recorded []reckon.Op
	reported := 0
	p, err := start(externalConfig{
		Command: "cat " + results + "; sleep 1000", Log: io.Discard,
		Ops: slices.Values(ops), Duration: time.Minute, OpTimeout: time.Minute,
		Clock: now, Processes: new(load.Processes), Name: "c1", Clients: 1,
		Record: func(op reckon.Op) { recorded = append(recorded, op) },
		Progress: func(history.Outcome, time.Duration) {
			if reported++; reported == n-3 {
				interrupt()
			}
		},
	})
	require.NoError(t, err)
	offered, _, err := p.Send(ctx, from)
	require.NoError(t, err, "%d operations were offered, and %d recorded", offered, len(recorded))
	require.Equal(t, n, offered, "%d operations were offered, and %d recorded", offered, len(recorded))
	require.Len(t, recorded, n, "%d operations were offered, and %d recorded", offered, len(recorded))
	for i, op := range recorded {
		want := i%20 != 7
		assert.Equal(t, want, op.Outcome == history.OK, "number %d was answered: %s", i, op.Error)
		assert.False(t, want && op.Latency() > 100*time.Millisecond,
			"number %d was answered, %t, %s, %s", i, want, op.Outcome, op.Error)
	}
}
