package filetree_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/worker"
	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// crew is a cluster of which a fault sees only the workers.
type crew struct {
	reckon.Cluster
	workers []worker.Worker
}

var _ worker.Cluster = (*crew)(nil)

func (crew) Instance(string) reckon.Node { return nil }

func (c crew) Workers() []worker.Worker { return c.workers }

// resting is a worker whose tree is at rest after each pass.
type resting struct {
	worker.Worker
	tree, seen string
	pass       func()
}

func (r *resting) Name() string { return "c1" }

func (r *resting) AtRest(_ context.Context, do func(string) (string, error)) (err error) {
	r.pass()
	r.seen, err = do(r.tree)
	return err
}

// corrupt returns the injection of corrupt-data that does damage of this kind.
func corrupt(t *testing.T, kind string, number uint64) reckon.Strike {
	t.Helper()
	reg, err := reckon.Faults.Lookup("corrupt-data")
	require.NoError(t, err)
	fs := pflag.NewFlagSet("corrupt-data", pflag.ContinueOnError)
	fault := reg.New(fs)
	require.NoError(t, fs.Set("corrupt", kind))
	setting := reckon.Setting{Seed: 1, Duration: 30 * time.Second, Nodes: []string{"n1"}, Clients: []string{"c1"}, HasWorkers: true}
	return fault.Strikes(setting, seed.Stream(number, "fault corrupt-data"))[0]
}

var treeSpec = kibishii.Spec{Levels: 2, Dirs: 2, Files: 3, Length: 4096, BlockSize: 1024, Pass: 7}

var treeOptions = kibishii.Options{Identity: kibishii.Identity{Node: "c1", Volume: "data"}}

// origins is what verifying a tree of data says of each kind of damage.
var origins = map[string]string{
	"flip": "flipped", "truncate": "truncated", "delete": "is not there", "swap": "", "add": "should not be there",
	"misplace": " at offset ", "lose": "stale: ",
}

// proving gives the worker a tree of Kibishii's, and returns how to verify it.
func proving(t *testing.T, w *resting) (verify func() []kibishii.Damage) {
	s := treeSpec
	w.pass = func() {
		s.Pass++
		_, err := kibishii.Generate(t.Context(), w.tree, s, treeOptions)
		require.NoError(t, err)
	}
	return func() []kibishii.Damage {
		r, err := kibishii.Verify(t.Context(), w.tree, s, treeOptions)
		require.NoError(t, err)
		return r.Damage
	}
}

// naming gives the worker a tree whose bytes name their origin, and returns how to verify it.
func naming(t *testing.T, w *resting, number uint64) (verify func() []kibishii.Damage) {
	o := disk.Options{NoOwners: true}
	tr, err := tree.New(tree.Spec{Seed: number, Size: 400_000, Files: 9, Directories: 2, Fanout: 2, Change: stream.DrawOne / 10}, 2)
	require.NoError(t, err)
	generation := -1
	w.pass = func() {
		generation++
		v, err := tr.At(generation)
		if err == nil && generation == 0 {
			err = disk.Generate(t.Context(), w.tree, v, o)
		} else if err == nil {
			_, err = disk.Advance(t.Context(), w.tree, o)
		}
		require.NoError(t, err)
	}
	return func() (all []kibishii.Damage) {
		v, err := tr.At(generation)
		require.NoError(t, err)
		r, err := disk.Verify(t.Context(), w.tree, v, o)
		require.NoError(t, err)
		for _, d := range r.Damage {
			all = append(all, kibishii.Damage{Path: d.Path, What: d.Detail()})
		}
		return all
	}
}

// Whatever is done to a tree, verifying it finds exactly the paths that the fault says it damaged.
func TestDamageIsWhatVerifyingFinds(t *testing.T) {
	trees := uint64(16)
	if testing.Short() {
		trees = 4
	}
	for kind := range origins {
		t.Run(kind, func(t *testing.T) {
			for number := range trees {
				w := &resting{tree: t.TempDir()}
				verify := proving(t, w)
				if number%2 == 1 {
					verify = naming(t, w, number)
				}
				in, err := corrupt(t, kind, number).Inject(t.Context(), crew{workers: []worker.Worker{w}})
				require.NoError(t, err)
				want := 1
				if kind == "swap" {
					want = 2
				}
				paths := map[string]bool{}
				for _, d := range verify() {
					paths[d.Path] = true
					if word := origins[kind]; number%2 == 1 && !strings.Contains(d.What, word) {
						t.Errorf("%s: %s does not say %q: %s", in.Detail, d.Path, word, d.What)
					}
					if !strings.Contains(in.Detail, d.Path+" ") {
						t.Errorf("%s: %s is damaged too (%s)", in.Detail, d.Path, d.What)
					}
				}
				assert.Len(t, paths, want, "seed %d: %s", number, in.Detail)
				assert.NotEmpty(t, w.seen, "seed %d: %s", number, in.Detail)
				if err := in.Heal(t.Context()); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
