package series

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

func TestAttemptsThatFoundSomethingAreNamed(t *testing.T) {
	failed := []check.Result{{Name: "uniform durable", Verdict: check.Invalid}}
	attempts := []results.Summary{
		{Verdict: results.StatusInconclusive, Checks: failed},
		{Verdict: results.StatusInconclusive},
		{Verdict: results.StatusInconclusive, StoreFindings: []string{"n1 and n2 both led term 3"}},
		{Verdict: results.StatusInvalid, Checks: failed}, // set aside because its input changed
		{Verdict: results.StatusInconclusive, Checks: []check.Result{{Verdict: check.Invalid, NotGuaranteed: true}}},
	}
	// The layouts of repeats, comparisons and matrices.
	for _, layout := range []struct{ runs, name string }{{"", "seed-1"}, {"", "A/seed-1"}, {"cells", "leader"}} {
		s := &Series{Location: t.TempDir(), Runs: layout.runs}
		path := filepath.Join(s.Location, s.Runs, layout.name)
		for _, summary := range attempts {
			dir, err := results.Create(path)
			require.NoError(t, err)
			err = errors.Join(dir.WritePlan(results.PlanFile{}), dir.WriteSummary(summary))
			_, asideErr := s.SetAside(layout.name)
			require.NoError(t, err)
			require.NoError(t, asideErr)
		}
		aside := filepath.Join(s.Location, AsideDir, layout.name)
		want := []string{
			"an earlier, inconclusive attempt failed uniform durable; see " + filepath.Join(aside, "1"),
			"an earlier, inconclusive attempt has a finding about the store; see " + filepath.Join(aside, "3"),
		}
		if got := AttemptWarnings(path); !slices.Equal(got, want) {
			t.Errorf("%+v: got %q, want %q", layout, got, want)
		}
	}
}
