package campaign

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

const studyHead = "system: memory\ntopology: simple\nworkload: uniform\nfault: none\n"

// markerFile is in each run of these tests, and says for which configuration it was made.
const markerFile = "made-for"

// newStudy returns the directory of a matrix whose runs are all made.
func newStudy(t *testing.T, text string, shard matrix.Shard) string {
	t.Helper()
	f, cells := parsed(t, text)
	d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, shard, "test")
	require.NoError(t, err)
	runMissing(t, d.Path())
	return d.Path()
}

// runMissing resumes the matrix, and returns how many runs that made. Every cell must then have a run of its own.
func runMissing(t *testing.T, path string) (d *Dir, made int) {
	t.Helper()
	d, err := Resume(path)
	require.NoError(t, err)
	require.NoError(t, d.Run(t.Context(), Options{Jobs: 1, Start: func(_ context.Context, c *index.Cell, dir, log string) Exit {
		made++
		s := invented(c)
		s.Verdict = results.StatusValid
		s.Inconclusive = nil
		record(t, d, c, s)
		require.NoError(t, os.WriteFile(filepath.Join(dir, markerFile), []byte(configuration(c.Cell)), 0o666))
		require.NoError(t, os.WriteFile(log, fmt.Append(nil, c.Seed), 0o666))
		return Exit{}
	}}))
	require.NoError(t, d.Plan())
	for _, c := range d.Index.Cells {
		madeFor, _ := os.ReadFile(d.Path(index.CellsDir, c.Name, markerFile))
		log, _ := os.ReadFile(d.Path(index.LogsDir, c.Name+".log"))
		_, isOwn := d.adopt(c)
		require.True(t, isOwn)
		require.Equal(t, configuration(c.Cell), string(madeFor),
			"%s has the run or the log of another cell, or none", c.Name)
		require.Equal(t, fmt.Sprint(c.Seed), string(log), "%s has the run or the log of another cell, or none", c.Name)
	}
	if entries, _ := os.ReadDir(d.Path(index.CellsDir)); len(entries) != len(d.Index.Cells) {
		t.Fatalf("got %d runs in %s, want %d", len(entries), index.CellsDir, len(d.Index.Cells))
	}
	return d, made
}

func revisionTo(t *testing.T, path, text string) *Revision {
	t.Helper()
	d, err := OpenToRevise(path)
	require.NoError(t, err)
	r, err := d.Revise(parsed(t, text))
	require.NoError(t, err)
	return r
}

func countRuns(t *testing.T, path string) (n int) {
	require.NoError(t, filepath.WalkDir(path, func(_ string, e fs.DirEntry, err error) error {
		if err == nil && e.Name() == markerFile {
			n++
		}
		return err
	}))
	return n
}

func TestRevisionMakesOnlyMissingRuns(t *testing.T) {
	const first = "flags: {duration: 2s, rate: [10, 20]}\nrepeats: 2"
	for edited, want := range testenv.FewKeys(3, map[string][3]int{ // kept, made, set aside
		first + " # a comment":                                               {4, 0, 0},
		first + "\nthresholds: [outage < 1us]":                               {4, 0, 0},
		first + "\nexclude: {rate: 10}":                                      {2, 0, 2},
		first + "\nseed: 2":                                                  {0, 4, 4},
		first + "\npair: rate":                                               {2, 2, 2},
		"flags: {duration: 2s, rate: [10, 20]}\nrepeats: 5":                  {4, 6, 0},
		"flags: {duration: 2s, rate: [10, 20]}":                              {2, 0, 2},
		"flags: {duration: 2s, rate: [20, 10]}\nrepeats: 2":                  {4, 0, 0},
		"flags: {duration: 2s, rate: [5, 10, 20]}\nrepeats: 2":               {4, 2, 0},
		"flags: {duration: 3s, rate: [10, 20]}\nrepeats: 2":                  {0, 4, 4},
		"flags: {duration: 2000ms, rate: [10, 20]}\nrepeats: 2":              {4, 0, 0},
		"flags: {duration: 2s, rate: [10, 20], nodes: [1, 3]}\nrepeats: 2":   {4, 4, 0},
		"flags: {duration: 2s, rate: [10, 20], nodes: [1, 3]}\npair: nodes":  {2, 2, 2},
		"flags: {duration: 2s, rate: [10, 20], link-latency: 7}\nrepeats: 2": {0, 4, 4},
	}) {
		edited = strings.ReplaceAll(edited, "nodes", "number-nodes")
		path := newStudy(t, studyHead+first, matrix.Shard{})
		r := revisionTo(t, path, studyHead+edited)
		require.NoError(t, r.Apply())
		d, made := runMissing(t, path)
		if got := [3]int{len(r.Kept), made, r.SetAside}; got != want {
			t.Errorf("%q: kept, made and set aside %v, want %v", edited, got, want)
		}
		if got, want := d.Index.Missed > 0, strings.Contains(edited, "thresholds"); got != want {
			t.Errorf("%q: missed a threshold: got %v, want %v", edited, got, want)
		}
		_, fresh := parsed(t, studyHead+edited)
		seeds := map[uint64]uint64{}
		for i, c := range d.Index.Cells {
			other, isPaired := seeds[fresh[i].Seed]
			assert.False(t, isPaired && other != c.Seed, "%q", edited)
			assert.Equal(t, fresh[i].Name, c.Name,
				"%q: %s has another name than in a new matrix, or another seed than its pair", edited, c.Name)
			seeds[fresh[i].Seed] = c.Seed
		}
		merged, err := Merge(filepath.Join(t.TempDir(), "merged"), []string{path})
		require.NoError(t, err)
		if _, made := runMissing(t, merged.Path()); made > 0 {
			t.Errorf("%q: after a merge, %d runs were made again", edited, made)
		}
		require.NoError(t, revisionTo(t, path, studyHead+first).Apply())
		_, again := runMissing(t, path)
		assert.LessOrEqual(t, again, 0, "%q", edited)
		assert.Equal(t, 4+made, countRuns(t, path), "%q", edited)
	}
}

// Whatever the edits are and wherever they are killed, each configuration is run once, and no run is lost.
func TestKilledRevisionsLoseNothing(t *testing.T) {
	errKilled := errors.New("killed")
	for seed := range testenv.Sized[uint64](4, 1) {
		rng := rand.New(rand.NewPCG(seed, 0))
		asked := map[string]bool{}
		randomFile := func() string {
			rates := fmt.Sprint(rng.Perm(4)[:1+rng.IntN(4)])
			rates = strings.NewReplacer(" ", ", 1", "[", "[1").Replace(rates)
			text := fmt.Sprintf("%sflags: {duration: 2s, rate: %s%s}\nrepeats: %d", studyHead, rates,
				[]string{"", ", number-nodes: [3, 1]"}[rng.IntN(2)], 1+rng.IntN(2))
			_, cells := parsed(t, text)
			for _, c := range cells {
				asked[configuration(c)] = true
			}
			return text
		}
		path := newStudy(t, randomFile(), matrix.Shard{})
		for edit := range 5 {
			killSoon := func() func() error {
				left := rng.IntN(8)
				return func() error {
					if left--; left < 0 {
						return errKilled
					}
					return nil
				}
			}
			err := revisionTo(t, path, randomFile()).apply(killSoon())
			for kills := 0; errors.Is(err, errKilled) && kills < 20; kills++ {
				if _, err := Open(path); err == nil {
					t.Fatalf("seed %d, edit %d: a half-revised matrix can be opened", seed, edit)
				}
				err = replayJournal(path, killSoon())
			}
			_, err = OpenToRevise(path)
			require.NoError(t, err)
			runMissing(t, path)
			if countRuns(t, path) != len(asked) {
				t.Fatalf("seed %d, edit %d: got %d runs, want %d", seed, edit, countRuns(t, path), len(asked))
			}
		}
	}
}

func TestChangedInputsAreNotMixedSilently(t *testing.T) {
	t.Chdir(t.TempDir())
	setDelay := func(ms int) {
		require.NoError(t, os.WriteFile("regions.csv", fmt.Appendf(nil, ",a,b\na,0,%d\nb,%[1]d,0\n", ms), 0o666))
	}
	const text = "{system: memory, topology: wan, workload: uniform, fault: none, " +
		"flags: {number-nodes: 2, wan-matrix: regions.csv}, repeats: 2}"
	setDelay(20)
	path := newStudy(t, text, matrix.Shard{})
	for _, step := range []struct{ delay, made int }{{30, 2}, {20, 0}} {
		setDelay(step.delay)
		r := revisionTo(t, path, fmt.Sprint(text, " # ", step.delay))
		require.NoError(t, r.Apply())
		_, made := runMissing(t, path)
		assert.Equal(t, step.made, made, "at %d ms", step.delay)
		assert.Contains(t, r.Warnings, "regions.csv has changed; that sets aside 2 runs", "at %d ms", step.delay)
	}
	// An unchanged matrix file keeps its runs, and says that they differ.
	d, err := Resume(path)
	require.NoError(t, err)
	require.NoError(t, os.RemoveAll(d.Path(index.CellsDir, d.Index.Cells[0].Name)))
	setDelay(40)
	d, err = Resume(path)
	require.NoError(t, err)
	s := &starter{t: t, dir: d, tried: map[string]int{}}
	s.comes = func(c *index.Cell, _ int) *results.Summary { return new(invented(c)) }
	require.NoError(t, d.Run(t.Context(), Options{Jobs: 1, Start: s.start}))
	notes := strings.Join(d.Index.Notes, "\n")
	assert.Len(t, s.tried, 1, "want one run and a note")
	assert.Contains(t, notes, "different versions of regions.csv: 1 with", "want one run and a note")
}

func TestRevisionKeepsAttemptsAndVersions(t *testing.T) {
	const head = "system: etcd@v3.5\ntopology: simple\nworkload: uniform\nfault: none\n"
	f, cells := parsed(t, head)
	require.NoError(t, cells[0].Pin("etcd@v3.5.2"))
	d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
	require.NoError(t, err)
	record(t, d, d.Index.Cells[0], invented(d.Index.Cells[0]))
	where, err := d.series().SetAside(cells[0].Name)
	require.NoError(t, err)
	d.Index.Cells[0].Attempts = []index.Attempt{{Dir: where}}
	require.NoError(t, d.writeIndex())
	require.NoError(t, revisionTo(t, d.Path(), head+"repeats: 10").Apply())
	d, err = Resume(d.Path())
	require.NoError(t, err)
	first := d.Index.Cells[0]
	last := d.Index.Cells[9]
	if _, err := os.Stat(d.Path(first.Attempts[0].Dir, results.PlanName)); err != nil || first.Name == cells[0].Name {
		t.Errorf("%s lacks its attempt: %v", first.Name, err)
	}
	if got := last.Arguments()[0]; got != "etcd@v3.5.2" {
		t.Errorf("a new cell runs %s, want etcd@v3.5.2", got)
	}
}

func TestShardKeepsItsCells(t *testing.T) {
	const text = studyHead + "flags: {rate: [10, 20, 30]}\n"
	d, err := OpenToRevise(newStudy(t, text, matrix.Shard{Index: 1, Of: 2}))
	require.NoError(t, err)
	edits := map[string]bool{"thresholds: [p50 < 1s]": true, "repeats: 2": false}
	for _, edit := range slices.Sorted(maps.Keys(edits)) {
		if _, err := d.Revise(parsed(t, text+edit)); (err == nil) != edits[edit] {
			t.Errorf("%s: got %v, want accepted: %v", edit, err, edits[edit])
		}
	}
}
