package archive

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A scan looks for runs, and reads those that are not known.
type scan struct {
	next     *Index
	runs     map[string]*Run // of the last index
	matrices map[string]*Matrix
	indexes  map[string]*matrixIndex // those that this scan has read, by the path of their matrix
	todo     []job
	known    []job // that were in the last index, and may have changed
	strict   bool  // a directory that cannot be read is an error
}

type job struct{ path, matrix string }

// directory looks for runs in a directory, and reports whether there was anything of reckon's.
func (s *scan) directory(path, matrix string, level int) (found bool, err error) {
	entries, err := os.ReadDir(filepath.Join(s.next.Root, path))
	if err != nil {
		return false, err
	}
	has := func(name string) bool {
		_, ok := slices.BinarySearchFunc(entries, name, func(e os.DirEntry, name string) int { return strings.Compare(e.Name(), name) })
		return ok
	}
	switch {
	case has(results.PlanName):
		s.todo = append(s.todo, job{path, matrix})
		return true, nil
	case has(index.MatrixFile) && has(index.IndexFile):
		s.matrix(path)
		path, matrix, level = filepath.ToSlash(filepath.Join(path, index.CellsDir)), path, depth
		if entries, err = os.ReadDir(filepath.Join(s.next.Root, path)); err != nil {
			return true, nil // none was run yet
		}
		found = true
	case has("comparison.json"): // which may lie beside runs
		found = true
	}
	for _, e := range entries {
		if !e.IsDir() || strings.HasPrefix(e.Name(), ".") || e.Name() == index.AsideDir { // links lead to runs that are listed already
			continue
		}
		at := filepath.ToSlash(filepath.Join(path, e.Name()))
		if s.runs[at] != nil {
			s.known = append(s.known, job{at, matrix})
			found = true
			continue
		}
		below := false
		if level <= depth {
			if below, err = s.directory(at, matrix, level+1); err != nil && s.strict {
				return true, err
			} else if err != nil {
				below = true
				s.leave(at, err.Error())
			}
		}
		if !below && level == 0 {
			s.leave(at, "it is no run: neither it nor a directory below it has a "+results.PlanName)
		}
		found = found || below
	}
	return found, nil
}

func (s *scan) leave(path, why string) { s.next.Left = append(s.next.Left, Left{path, why}) }

// stamp returns that of a file; the zero Stamp where there is none.
func (s *scan) stamp(path, name string) Stamp {
	info, err := os.Stat(filepath.Join(s.next.Root, path, name))
	if err != nil {
		return Stamp{}
	}
	return Stamp{info.ModTime().UnixNano(), info.Size()}
}

// matrix reads a matrix's index, unless it is known.
func (s *scan) matrix(path string) {
	stamp := s.stamp(path, index.IndexFile)
	if m := s.matrices[path]; m != nil && m.File == stamp {
		s.next.Matrices = append(s.next.Matrices, m)
		return
	}
	x, err := s.readMatrixIndex(path)
	if err != nil {
		s.leave(path, err.Error())
		return
	}
	m := &Matrix{
		Path: path, Name: x.File, Started: x.Started, Verdict: x.Verdict, Reason: x.Reason, Cells: len(x.Cells),
		File: stamp, Outcome: x.Verdict, Gated: gatedMeasure(x.Baseline), Baseline: x.Baseline,
	}
	if x.Missed > 0 {
		m.Outcome = results.StatusInvalid
	}
	m.Outcome = m.Outcome.Worst(x.Baseline.Status())
	for _, c := range x.Cells {
		if c.Outcome.Thresholds == index.ThresholdsUnknown {
			m.Outcome = m.Outcome.Worst(results.StatusUnknown)
		}
	}
	s.next.Matrices = append(s.next.Matrices, m)
}

// gatedMeasure returns the measure of the largest regression, or else a gated measure, or "".
func gatedMeasure(b *index.Baseline) string {
	switch {
	case b == nil:
		return ""
	case b.Regressions == 0 && len(b.Measures) > 0:
		return b.Measures[0]
	}
	if i := slices.IndexFunc(b.Changes, func(c index.Change) bool { return !c.Advisory }); i >= 0 {
		c := b.Changes[i]
		m, err := measure.FindStored(cmp.Or(c.MeasureName, c.Measure)) // older releases stored only the title
		if err != nil {                                                // another program registered it
			return c.Measure
		}
		return m.Title()
	}
	return ""
}

// again takes over the known runs whose summary did not change, and has the others read. Asking for
// the files is most of the work, and done on all cores.
func (s *scan) again() {
	same := make([]bool, len(s.known))
	var g errgroup.Group
	parts := 2 * runtime.GOMAXPROCS(0)
	for part := range parts {
		g.Go(func() error {
			for i := part * len(s.known) / parts; i < (part+1)*len(s.known)/parts; i++ {
				run := s.runs[s.known[i].path]
				mayBeRestored := run.Outdated != "" && s.stamp(run.Path, results.OpsFile).Size > 0
				same[i] = s.stamp(run.Path, results.SummaryFile) == run.File && !mayBeRestored
			}
			return nil
		})
	}
	_ = g.Wait() // none returns an error
	for i, j := range s.known {
		if same[i] {
			s.next.Runs = append(s.next.Runs, s.runs[j.path])
		} else {
			s.todo = append(s.todo, j)
		}
	}
}

// read reads the runs that are not known.
func (s *scan) read() {
	var dirs []string
	for _, j := range s.todo {
		dirs = append(dirs, filepath.Join(s.next.Root, j.path))
	}
	type reading struct {
		run *Run
		why string
	}
	for i, r := range Each(dirs, func(_ string, r Record, err error) reading {
		if err != nil {
			return reading{why: err.Error()}
		}
		return reading{run: runOf(r)}
	}) {
		j := s.todo[i]
		if r.run == nil {
			s.leave(j.path, r.why)
			continue
		}
		r.run.Path, r.run.Matrix, r.run.File = j.path, j.matrix, s.stamp(j.path, results.SummaryFile)
		s.next.Runs = append(s.next.Runs, r.run)
	}
}

// Find returns the directories of the runs in a directory, which may be a run's own. It follows the
// path itself where it is a link (runs/latest), and no link below it.
func Find(path string) (dirs []string, err error) {
	root, err := filepath.EvalSymlinks(path)
	if err == nil {
		root, err = filepath.Abs(root)
	}
	if err != nil {
		return nil, err
	}
	s := scan{next: &Index{Root: root}, indexes: map[string]*matrixIndex{}, strict: true}
	if _, err := s.directory(".", "", 0); err != nil {
		return nil, err
	}
	for _, j := range s.todo {
		dirs = append(dirs, filepath.Join(root, j.path))
	}
	if len(dirs) == 0 {
		return nil, fmt.Errorf("%s: no run found: there is no %s in or below it", path, results.PlanName)
	}
	return dirs, nil
}
