package faults_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// withWorkers is a cluster that also has workers.
type withWorkers struct {
	*cluster
	workers []worker.Worker
}

var _ worker.Cluster = (*withWorkers)(nil)

func (w withWorkers) Instance(host string) reckon.Node { return node{w.cluster, host} }

func (w withWorkers) Workers() []worker.Worker { return w.workers }

// fakeWorker is one that takes notes, whose tree is always at rest.
type fakeWorker struct {
	name, tree string
	notes      []string
	seen       string
}

func (w *fakeWorker) Name() string { return w.name }

func (w *fakeWorker) Busy(context.Context) error { w.notes = append(w.notes, "busy"); return nil }

func (w *fakeWorker) Back(context.Context, time.Duration) (string, error) {
	return "", errors.New("nobody asks here")
}

func (w *fakeWorker) Kill(context.Context) (string, func(context.Context) (string, error), error) {
	w.notes = append(w.notes, "killed")
	return "", func(context.Context) (string, error) {
		w.notes = append(w.notes, "restarted")
		return "", nil
	}, nil
}

func (w *fakeWorker) AtRest(_ context.Context, do func(string) (string, error)) (err error) {
	w.seen, err = do(w.tree)
	return err
}

// injectionsOf returns the fault's planned injections, with that seed.
func injectionsOf(t *testing.T, arg string, flags plan.Flags, number uint64) []reckon.Strike {
	t.Helper()
	var given []string
	for name, values := range flags {
		given = append(given, name+"="+values[0])
	}
	return made(t, arg, given...).Strikes(setting(3, 30*time.Second), seed.Stream(number, "fault "+arg))
}

var damageKinds = []string{"flip", "truncate", "delete", "swap", "add", "misplace", "lose"}

// The kind, the worker and the place are the seed's; all kinds come up.
func TestDamageIsDrawn(t *testing.T) {
	kinds := map[string]bool{}
	for number := range uint64(40) {
		name := injectionsOf(t, "corrupt-data", nil, number)[0].Name
		if again := injectionsOf(t, "corrupt-data", nil, number)[0].Name; again != name {
			t.Errorf("seed %d draws %q, and then %q", number, name, again)
		}
		kinds[name] = true
	}
	if len(kinds) != len(damageKinds) {
		t.Errorf("drawn: %v", kinds)
	}
}

// A tree that is written once has no earlier write to go back to.
func TestNoLostWriteIsDrawnForATreeOfBeforeTheLoad(t *testing.T) {
	f, s := validLine(t, "corrupt-data --has=workers,once")
	for number := range uint64(100) {
		if got := f.Strikes(s, seed.Stream(number, "test"))[0].Name; strings.HasSuffix(got, "lose") {
			t.Errorf("seed %d: got %q, want another kind", number, got)
		}
	}
}

// A tree that cannot be damaged in the way that is wanted is an injection that misses, with the reason.
func TestNothingToDamage(t *testing.T) {
	empty := t.TempDir()
	one := t.TempDir()
	blank := t.TempDir()
	for path, content := range map[string]string{filepath.Join(one, "file0"): "content", filepath.Join(blank, "file0"): ""} {
		require.NoError(t, os.WriteFile(path, []byte(content), 0o666))
	}
	for _, c := range []struct{ kind, tree, want string }{
		{"flip", empty, "no file to damage"}, {"swap", one, "one file"}, {"flip", blank, "no byte to damage"}, {"truncate", blank, "no byte to damage"},
	} {
		w := &fakeWorker{name: "c1", tree: c.tree}
		_, err := injectionsOf(t, "corrupt-data", plan.Flags{"corrupt": {c.kind}}, 1)[0].Inject(t.Context(), withWorkers{&cluster{}, []worker.Worker{w}})
		assert.ErrorContains(t, err, c.want, c.kind)
	}
}

func TestKillWorker(t *testing.T) {
	w := &fakeWorker{name: "c1"}
	s := injectionsOf(t, "kill-worker", nil, 1)[0]
	in, err := s.Inject(t.Context(), withWorkers{&cluster{}, []worker.Worker{w}})
	err = errors.Join(err, in.Heal(t.Context()))
	if assert.NoError(t, err) {
		assert.Equal(t, "killed worker c1", in.Detail)
		assert.Equal(t, []string{"busy", "killed", "restarted"}, w.notes)
	}
}

// Where no workload has workers the faults are refused before anything is built.
func TestFaultsThatNeedWorkers(t *testing.T) {
	s := setting(3, 30*time.Second)
	s.HasWorkers = false
	for _, name := range []string{"corrupt-data", "kill-worker"} {
		w, err := reckon.Faults.Lookup(name)
		require.NoError(t, err)
		err = w.New(pflag.NewFlagSet(name, pflag.ContinueOnError)).(reckon.Validator).Validate(s)
		assert.ErrorContains(t, err, "use kibishii or filetree", name)
		if _, err := injectionsOf(t, name, nil, 1)[0].Inject(t.Context(), &cluster{}); err == nil {
			t.Errorf("%s is injected where no worker is", name)
		}
	}
}
