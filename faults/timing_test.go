package faults_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// watchedCluster also notes what faults wait for, and the deadlines of their holds.
type watchedCluster struct {
	*cluster
	writes bool // a write is committed while a fault waits for one
}

func (c watchedCluster) WatchWrites(delay time.Duration) func(context.Context, time.Duration) bool {
	return func(_ context.Context, limit time.Duration) bool {
		c.note("await a write after %v for %v", delay, limit)
		return c.writes
	}
}

func (watchedCluster) Workers() []worker.Worker { return nil }

var _ worker.Cluster = (*watchedCluster)(nil)

func (c watchedCluster) Instance(host string) reckon.Node { return node{c.cluster, host} }

var _ worker.GenerateWatcher = (*watchedCluster)(nil)

func (c watchedCluster) AwaitWriting(_ context.Context, worker string, limit time.Duration) {
	c.note("await %s for %v", worker, limit)
}

func (c watchedCluster) NextGenerate(worker string) func(context.Context) error {
	return func(context.Context) error { return c.try("await a pass of", worker) }
}

func (c watchedCluster) HoldAll(
	ctx context.Context, nodes []reckon.Node, _ reckon.State,
) (func(context.Context) error, error) {
	if deadline, ok := ctx.Deadline(); ok {
		c.note("hold %s within %v", nodes[0].Name(), time.Until(deadline))
	} else {
		c.note("hold %s", nodes[0].Name())
	}
	return func(context.Context) error { return nil }, nil
}

func TestWaitsAndDeadlines(t *testing.T) {
	for line, want := range map[string]string{
		// The last restart must begin within the load: 10 s for two restarts, less a second for each start.
		"rolling --signal=term":                        "hold n1 within 4s; hold n2 within 4s; hold n3 within 4s",
		"rolling":                                      "hold n1; hold n2; hold n3",
		"rolling --nodes=1 --signal=term":              "hold n1",
		"rolling --nodes=2 --signal=term --for=9s":     "hold n1; hold n2",
		"rolling --nodes=2 --signal=term --for=9001ms": "hold n1 within 9.9s; hold n2 within 9.9s",
		"rolling --nodes=2 --signal=term --for=20s":    "hold n1 within 500ms; hold n2 within 500ms",

		// Together they take half of the load that is left.
		"power-cut --has=trees --target=c1":                "await c1 for 9.5s; hold c1",
		"power-cut --has=trees --target=c1 --power-cuts=2": "await c1 for 2.5s; hold c1; await c1 for 2.5s; hold c1",
		"power-cut --has=trees,once --target=c1":           "hold c1",
		"lost-flush --has=trees --target=c1":               "await a pass of c1; hold c1",

		"lost-flush --has=trees,two-clients --target=c2,c1": "await a pass of c2; await a pass of c1; hold c2",
	} {
		synctest.Test(t, func(t *testing.T) {
			f, s := validLine(t, line)
			c := watchedCluster{cluster: &cluster{names: s.Nodes, leader: "n1"}}
			for _, planned := range f.Strikes(s, seed.Stream(1, "test")) {
				_, err := planned.Inject(t.Context(), c)
				require.NoError(t, err, line)
			}
			notes := slices.DeleteFunc(c.notes, func(note string) bool {
				return strings.HasPrefix(note, "ask") || strings.HasPrefix(note, "harm")
			})
			if got := strings.Join(notes, "; "); got != want {
				t.Errorf("%s: got %q, want %q", line, got, want)
			}
		})
	}
}

func TestConstrainedNeedsAWriteBetweenItsCuts(t *testing.T) {
	f, s := validLine(t, "constrained --nodes=5")
	s.Revisions = reckon.GlobalRevisions
	s.Links[link.Path{From: "n4", To: "n5"}] = link.Shape{Delay: 70 * time.Millisecond}
	for _, writes := range []bool{false, true} {
		c := watchedCluster{&cluster{names: s.Nodes, leader: "n1"}, writes}
		planned := f.Strikes(s, seed.Stream(1, "test"))
		_, err := planned[0].Inject(t.Context(), c)
		require.NoError(t, err)
		in, err := planned[1].Inject(t.Context(), c)
		if assert.NoError(t, err, "with writes %v", writes) {
			assert.NotEqual(t, writes, in.Ineffective, "with writes %v", writes)
			assert.Contains(t, c.notes, "await a write after 90ms for 2.5s", "with writes %v", writes)
		}
	}
}

func TestTimelineNumbersAndCountsItsEntries(t *testing.T) {
	f, s := validLine(t, "timeline --faults=intermittent-full at=2s for=4s mtbf=1s; pause at=1s queue=q")
	var got []string
	for _, planned := range f.Strikes(s, seed.Stream(1, "test")) {
		got = append(got, fmt.Sprintf("%d %s %q", planned.Entry, planned.Word, planned.Line))
	}
	want := []string{`2 pause "queue q"`, `1 intermittent-full "1 "`, `1 intermittent-full "1 "`}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := f.(plan.InjectionCounter).Injections(s); got != 2 {
		t.Errorf("counted %d injections, want the 2 of intermittent-full", got)
	}
}

// twoPasses is a worker that rewrites its file before each time that it is at rest.
type twoPasses struct{ fakeWorker }

func (p *twoPasses) AtRest(ctx context.Context, do func(string) (string, error)) error {
	p.notes = append(p.notes, "pass")
	if err := os.WriteFile(filepath.Join(p.tree, "file"), fmt.Append(nil, len(p.notes)), 0o666); err != nil {
		return err
	}
	return p.fakeWorker.AtRest(ctx, do)
}

func TestOnlyALostWriteWaitsForTwoPasses(t *testing.T) {
	for kind, want := range map[string]int{"lose": 2, "flip": 1} {
		f, s := validLine(t, "corrupt-data --corrupt="+kind)
		w := &twoPasses{fakeWorker{name: "c1", tree: t.TempDir()}}
		c := withWorkers{&cluster{}, []worker.Worker{w}}
		_, err := f.Strikes(s, seed.Stream(1, "test"))[0].Inject(t.Context(), c)
		if assert.NoError(t, err, kind) {
			assert.Len(t, w.notes, want, kind)
		}
	}
}
