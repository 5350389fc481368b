package campaign

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A randomStudy is a matrix whose user edits its file and its input at random.
type randomStudy struct {
	*testing.T
	rng       *rand.Rand
	path      string
	roundTrip int // in regions.csv, in milliseconds
	planned   int // the round trip when the session began
	made      int // runs
}

const studySeed = 77 // as from --seed

func (s *randomStudy) editInput() {
	s.roundTrip = 10 * (1 + s.rng.IntN(3))
	require.NoError(s, os.WriteFile("regions.csv", fmt.Appendf(nil, "rtt,a,b\na,0,%d\nb,%[1]d,0\n", s.roundTrip), 0o666))
}

func (s *randomStudy) randomFile() *matrix.File {
	rates := []string{"10", "[10, 20]", "[20, 10]", "[30, 10, 20]"}[s.rng.IntN(4)]
	f, err := matrix.Parse("m.yaml", fmt.Appendf(nil, "{system: memory, topology: wan, workload: uniform, "+
		"fault: none, flags: {number-nodes: 2, duration: 2s, wan-matrix: regions.csv, rate: %s}, repeats: %d}",
		rates, 1+s.rng.IntN(2)))
	require.NoError(s, err)
	return f
}

func (s *randomStudy) plan(f *matrix.File) []*matrix.Cell {
	cells, err := f.Cells()
	require.NoError(s, err)
	require.NoError(s, f.Plan(cells))
	return cells
}

// revise applies another file, which is sometimes the matrix's own copy.
func (s *randomStudy) revise() {
	f := s.randomFile()
	if s.rng.IntN(2) == 0 {
		require.NoError(s, os.WriteFile(filepath.Join(s.path, index.MatrixFile), f.Text, 0o666))
	}
	d, err := OpenToRevise(s.path)
	require.NoError(s, err)
	d.Adapt(f)
	r, err := d.Revise(f, s.plan(f))
	require.NoError(s, err)
	require.NoError(s, r.Apply())
}

// makeRun records a run as its process would: it reads the input again.
func (s *randomStudy) makeRun(c *index.Cell, dir string, isInterrupted bool) {
	flags := maps.Clone(c.Flags)
	flags["seed"] = []string{fmt.Sprint(c.Seed)}
	p, err := plan.New(c.Args, flags)
	require.NoError(s, err)
	p.Origin.Inputs = conditions.NamedInputs(c.Flags)
	run, err := results.Create(dir)
	require.NoError(s, err)
	summary := invented(c)
	summary.Verdict = results.StatusValid
	summary.Inconclusive = nil
	summary.Interrupted = isInterrupted
	require.NoError(s, run.WritePlan(results.NewPlanFile(p, dir)))
	require.NoError(s, run.WriteSummary(summary))
	require.NoError(s, run.WriteFile(results.ReportFile, []byte("<!DOCTYPE html>")))
	require.NoError(s, run.WriteFile(markerFile, fmt.Append(nil, s.roundTrip)))
	s.made++
}

// resume runs a session, during which the input may change. It may be interrupted, or lose its index as if killed.
func (s *randomStudy) resume() {
	d, err := Resume(s.path)
	require.NoError(s, err)
	s.planned = s.roundTrip
	s.check(d)
	before, err := os.ReadFile(d.Path(index.IndexFile))
	require.NoError(s, err)
	ctx, interrupt := context.WithCancel(s.Context())
	defer interrupt()
	require.NoError(s, d.Run(ctx, Options{Jobs: 1, Start: func(_ context.Context, c *index.Cell, dir, _ string) Exit {
		isInterrupted := s.rng.IntN(5) == 0
		s.makeRun(c, dir, isInterrupted)
		if isInterrupted {
			interrupt()
		} else if s.rng.IntN(6) == 0 {
			s.editInput()
		}
		return Exit{}
	}}))
	s.check(d)
	if s.rng.IntN(4) == 0 {
		require.NoError(s, os.WriteFile(d.Path(index.IndexFile), before, 0o666))
	}
}

// check compares the index with the runs on the disk.
func (s *randomStudy) check(d *Dir) {
	s.Helper()
	if got := countRuns(s.T, s.path); got != s.made || d.Index.Seed != studySeed {
		s.Fatalf("got %d runs and the seed %d, want %d and %d", got, d.Index.Seed, s.made, studySeed)
	}
	runsByRoundTrip := map[string]int{}
	finished := 0
	for _, c := range d.Index.Cells {
		if c.State != index.Finished {
			runsByRoundTrip[fmt.Sprint(s.planned)] += 0 // the notes also describe the plans of what is still to run
			continue
		}
		run := d.readPlan(c.Name)
		require.NotNil(s, run, c.Name)
		require.Equal(s, c.Seed, run.Seed, c.Name)
		require.Equal(s, c.Flags["rate"], run.Flags["rate"], c.Name)
		roundTrip, err := os.ReadFile(d.Path(index.CellsDir, c.Name, markerFile))
		require.NoError(s, err)
		runsByRoundTrip[string(roundTrip)]++
		finished++
	}
	notes := strings.Join(d.Index.Notes, "\n")
	for _, ms := range []string{"10", "20", "30"} {
		_, want := runsByRoundTrip[ms]
		if got := strings.Contains(notes, "round trips of "+ms+" to"); got != want {
			s.Fatalf("runs by round trip are %v, but the notes are %q", runsByRoundTrip, notes)
		}
	}
	outdated := finished - runsByRoundTrip[fmt.Sprint(s.roundTrip)]
	warning := fmt.Sprintf("regions.csv has changed, and the matrix keeps %d run", outdated)
	require.Equal(s, min(outdated, 1), strings.Count(notes, "has changed"), notes)
	if outdated > 0 {
		require.Contains(s, notes, warning)
	}
}

// Whatever is edited and interrupted, no run is lost, and every row and note agrees with the plans of the runs.
func TestRandomSessionsAgreeWithTheirRuns(t *testing.T) {
	for seed := range testenv.Sized[uint64](6, 1) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Chdir(t.TempDir())
			s := &randomStudy{T: t, rng: rand.New(rand.NewPCG(seed, 0)), path: "m"}
			s.editInput()
			f := s.randomFile()
			f.Seed = studySeed
			_, err := Create(s.path, f, s.plan(f), matrix.Shard{}, "test")
			require.NoError(t, err)
			for range 8 {
				if s.rng.IntN(2) == 0 {
					s.editInput()
				}
				if s.rng.IntN(3) == 0 {
					s.revise()
				}
				s.resume()
			}
		})
	}
}

// A shard that was killed before it wrote its index still contributes its runs.
func TestMergeAdoptsRuns(t *testing.T) {
	f, cells := parsed(t, small)
	d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{Index: 1, Of: 2}, "test")
	require.NoError(t, err)
	record(t, d, d.Index.Cells[0], invented(d.Index.Cells[0]))
	merged, err := Merge(filepath.Join(t.TempDir(), "merged"), []string{d.Path()})
	require.NoError(t, err)
	x := merged.Index
	assert.Len(t, x.Cells, len(cells), "want %d and one run", len(cells))
	if assert.Equal(t, len(cells)-1, x.Unfinished, "want %d and one run", len(cells)) {
		assert.Nil(t, x.OtherCells, "want %d and one run", len(cells))
	}
}
