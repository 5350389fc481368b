package workloads

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

func workload(t *testing.T, name, flags string) reckon.Workload {
	t.Helper()
	w, err := reckon.Workloads.Lookup(name)
	require.NoError(t, err)
	fs := pflag.NewFlagSet(name, pflag.ContinueOnError)
	v := w.New(fs)
	require.NoError(t, fs.Parse(strings.Fields(flags)))
	return v
}

// TestEventualLoads: the streams of all clients together have the rate, unique values, and keys
// that the final reads cover; they are the same every time; reads are of keys that were written
// before.
func TestEventualLoads(t *testing.T) {
	for _, name := range []string{"set", "sessions"} {
		for _, clients := range []int{1, 3} {
			s := setting(clients)
			s.Nodes = []string{"n1", "n2", "n3"}
			w := workload(t, name, "--rate=50")
			require.NoError(t, w.(reckon.Validator).Validate(s))
			var all []reckon.Op
			for c := range clients {
				ops := until(w.Ops(s, c, seed.Stream(1, "x")), s.Duration)
				again := until(w.Ops(s, c, seed.Stream(1, "x")), s.Duration)
				if !slices.Equal(ops, again) {
					t.Errorf("%s: client %d does not repeat itself", name, c)
				}
				all = append(all, ops...)
			}
			n := len(all)
			assert.GreaterOrEqual(t, n, 4998,
				"%s: %d operations of %d clients in 100 s at 50 a second", name, n, clients)
			assert.LessOrEqual(t, n, 5002, "%s: %d operations of %d clients in 100 s at 50 a second", name, n, clients)
			final := map[string]bool{}
			for op := range w.(reckon.FinalReader).Final(s) {
				final[op.Key] = true
			}
			values := map[string]bool{}
			first := map[string]time.Duration{}
			slices.SortStableFunc(all, func(a, b reckon.Op) int { return int(a.Due - b.Due) })
			deleted := map[string]time.Duration{}
			for _, op := range all {
				if !final[op.Key] {
					t.Fatalf("%s: %s is not read in the end", name, op.Key)
				}
				switch {
				case op.Kind == history.Read:
					if _, ok := first[op.Key]; !ok {
						t.Fatalf("%s: %s is read before it is written", name, op.Key)
					}
				case op.Value == "":
					deleted[op.Key] = op.Due
				default:
					_, gone := deleted[op.Key]
					require.False(t, values[op.Value], "%s: %v repeats a value, or follows a deletion", name, op)
					require.False(t, gone, name)
					values[op.Value] = true
					first[op.Key] = min(op.Due, first[op.Key]+op.Due)
				}
			}
			if (len(deleted) > 100) != (name == "sessions") {
				t.Errorf("%s deletes %d keys", name, len(deleted))
			}
			checks := w.Checks(s)
			if assert.GreaterOrEqual(t, len(checks), 4, name) {
				assert.Equal(t, "converges", checks[0].Name, name)
			}
		}
	}
}

func TestEventualLoadsRefuse(t *testing.T) {
	for _, name := range []string{"set", "sessions"} {
		for _, flags := range []string{"--rate=0", "--rate=-1", "--rate=1e6", "--rate=NaN"} {
			if err := workload(t, name, flags).(reckon.Validator).Validate(setting(1)); err == nil {
				t.Errorf("%s %s was taken", name, flags)
			}
		}
	}
}
