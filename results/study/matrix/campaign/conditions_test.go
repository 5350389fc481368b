package campaign

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// notesAfter makes the matrix's missing runs, each changed by edit, and returns its notes.
func notesAfter(t *testing.T, d *Dir, edit func(*index.Cell, *results.PlanFile, *results.Summary)) string {
	t.Helper()
	require.NoError(t, d.Run(t.Context(), Options{Jobs: 1, Start: func(_ context.Context, c *index.Cell, dir, _ string) Exit {
		s := invented(c)
		file := results.PlanFile{Args: c.Args, Seed: c.Seed, Flags: c.Plan().Flags}
		s.Verdict = results.StatusValid
		s.Inconclusive = nil
		s.LoadEnd = 9
		s.Throughput.Offered = 100
		file.Versions = results.ThisVersions()
		file.PlanVersion = results.PlanVersion
		edit(c, &file, &s)
		run, err := results.Create(dir)
		require.NoError(t, err)
		require.NoError(t, run.WritePlan(file))
		require.NoError(t, run.WriteSummary(s))
		require.NoError(t, os.WriteFile(run.Path("report.html"), nil, 0o666))
		return Exit{}
	}}))
	return strings.Join(d.Index.Notes, "\n")
}

func TestEveryTableWarnsOfOtherDisks(t *testing.T) {
	for _, tc := range []struct {
		threshold string
		shard     matrix.Shard
		want      int
	}{
		{"p50 < 1s", matrix.Shard{}, 1},
		{"outage < 1s", matrix.Shard{}, 1},
		{"p50 < 1s", matrix.Shard{Index: 1, Of: 2}, 1},
	} {
		f, cells := parsed(t, studyHead+"flags: {rate: [10, 20]}\nrepeats: 4\nthresholds: ["+tc.threshold+"]")
		d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, tc.shard, "test")
		require.NoError(t, err)
		notes := notesAfter(t, d, func(c *index.Cell, _ *results.PlanFile, s *results.Summary) {
			s.Setup = &results.Setup{Disk: map[string]string{"10": "dir", "20": "block"}[c.Flags["rate"][0]]}
		})
		if got := strings.Count(notes, "also differ in the kind of disk"); got != tc.want {
			t.Errorf("%+v: got %d warnings in %q", tc, got, notes)
		}
	}
}

func TestTheWarningOnLeadersNamesBlocksIfTheyAreOff(t *testing.T) {
	for text, want := range map[string]bool{"": false, "thresholds: [outage < 1s]": true} {
		f, cells := parsed(t, studyHead+"flags: {rate: [10, 20]}\n"+text)
		d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
		require.NoError(t, err)
		d.Index.Note("Warning: the runs also differ in what a shard found.")
		notes := notesAfter(t, d, func(c *index.Cell, _ *results.PlanFile, s *results.Summary) {
			s.Setup = &results.Setup{NodesDiffer: true, FirstLeader: fmt.Sprint("n", c.Number)}
		})
		assert.Equal(t, 1, strings.Count(notes, "also differ in"),
			"%q: want one warning, which names blocks: %v", text, want)
		assert.Equal(t, want, strings.Contains(notes, "blocks: true"),
			"%q: want one warning, which names blocks: %v", text, want)
	}
}

func TestRevisionSimulatesOlderCellsOfAMixedMatrixAgain(t *testing.T) {
	const text = studyHead + "repeats: 4\nthresholds: [outage < 1s]"
	for older, wantKept := range map[int]int{0: 4, 1: 3, 3: 1, 4: 4} {
		withOlder := func(n int) func(*index.Cell, *results.PlanFile, *results.Summary) {
			return func(c *index.Cell, file *results.PlanFile, s *results.Summary) {
				file.Backend = results.Simulated
				s.Links.Backend = results.Simulated
				if c.Repeat > n {
					file.Versions[plan.SimVersionKey] = fmt.Sprint(plan.SimVersion)
				}
			}
		}
		f, cells := simulatedFile(t, text)
		d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
		require.NoError(t, err)
		notes := notesAfter(t, d, withOlder(older))
		if got, want := strings.Contains(notes, "To simulate the older cells again"), wantKept < 4; got != want {
			t.Errorf("%d older runs: got the notes %q, want a warning: %v", older, notes, want)
		}
		d, err = OpenToRevise(d.Path())
		require.NoError(t, err)
		r, err := d.Revise(simulatedFile(t, text+" # a comment"))
		require.NoError(t, err)
		require.NoError(t, r.Apply())
		d, err = Resume(d.Path())
		require.NoError(t, err)
		notes = notesAfter(t, d, withOlder(0))
		assert.Len(t, r.Kept, wantKept, "%d older runs: want %d and no warning in %q", older, wantKept, notes)
		assert.NotContains(t, notes, "Warning", "%d older runs: want %d and no warning in %q", older, wantKept, notes)
	}
}

func TestRevisionRunsOlderLeaseCellsOfAMixedMatrixAgain(t *testing.T) {
	for _, tc := range []struct {
		workload        string
		older, wantKept int
	}{{"lease", 0, 4}, {"lease", 1, 3}, {"lease", 4, 4}, {"uniform", 1, 4}} {
		text := "system: etcd\ntopology: simple\nfault: none\nrepeats: 4\nworkload: " + tc.workload
		f, cells := parsed(t, text)
		d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
		require.NoError(t, err)
		notes := notesAfter(t, d, func(c *index.Cell, file *results.PlanFile, _ *results.Summary) {
			file.LoadVersion = 3
			if c.Repeat <= tc.older {
				file.LoadVersion = 2
			}
		})
		warns := strings.Contains(notes, "load of leases") && strings.Contains(notes, "To run the older cells again")
		if want := tc.wantKept < 4; warns != want {
			t.Errorf("%+v: got the notes %q, want a warning: %v", tc, notes, want)
		}
		d, err = OpenToRevise(d.Path())
		require.NoError(t, err)
		r, err := d.Revise(parsed(t, text+" # a comment"))
		require.NoError(t, err)
		if len(r.Kept) != tc.wantKept {
			t.Errorf("%+v: kept %d runs", tc, len(r.Kept))
		}
		require.NoError(t, r.Apply())
	}
}
