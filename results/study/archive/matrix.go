package archive

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A matrixIndex is the part of a matrix's index.json that is read.
type matrixIndex struct {
	Version  int             `json:"version"`
	File     string          `json:"file"`
	Started  time.Time       `json:"started"`
	Verdict  results.Status  `json:"verdict"`
	Reason   string          `json:"reason"`
	Missed   int             `json:"thresholds_missed"`
	Baseline *index.Baseline `json:"baseline"`
	Cells    []struct {
		Name    string `json:"name"`
		Outcome struct {
			Run        results.Status   `json:"run_verdict"`
			Thresholds index.Thresholds `json:"thresholds"`
		} `json:"outcome"`
	} `json:"cells"`
}

// readMatrixIndex reads the index of the matrix in dir, and adds it to s.indexes.
func (s *scan) readMatrixIndex(dir string) (*matrixIndex, error) {
	x := new(matrixIndex)
	if err := readJSON(filepath.Join(s.next.Root, dir, index.IndexFile), x); err != nil {
		return nil, err
	}
	if x.Version != index.Version {
		return nil, fmt.Errorf("its index has version %d, and this reckon reads version %d", x.Version, index.Version)
	}
	s.indexes[dir] = x
	return x, nil
}

// applyMatrixThresholds adds the results of a matrix's thresholds to the runs of its cells. Cells of earlier releases
// lack them. Runs keep the results in the cache, so a matrix is skipped unless its index or one of its runs changed.
func (s *scan) applyMatrixThresholds() {
	changed := map[string]bool{}
	for _, j := range s.todo {
		changed[j.matrix] = true
	}
	for _, m := range s.next.Matrices {
		if changed[m.Path] && s.indexes[m.Path] == nil {
			if _, err := s.readMatrixIndex(m.Path); err != nil {
				s.leave(m.Path, err.Error())
			}
		}
	}
	thresholds := map[string]index.Thresholds{} // by the run's path
	for dir, x := range s.indexes {
		for _, c := range x.Cells {
			// An inconclusive cell may be run again, and the index then lags behind the new run.
			if c.Outcome.Run == results.StatusValid {
				thresholds[path.Join(dir, index.CellsDir, c.Name)] = c.Outcome.Thresholds
			}
		}
	}
	for i, r := range s.next.Runs {
		if t := thresholds[r.Path]; t == index.ThresholdMissed || t == index.ThresholdsUnknown {
			s.next.Runs[i] = r.withMatrixThresholds(t)
		}
	}
}

// withMatrixThresholds returns a copy of the run whose matrix's thresholds were missed or not measured. It does not
// change r, which an earlier Index may share.
func (r *Run) withMatrixThresholds(t index.Thresholds) *Run {
	run := *r
	run.MissedMatrixThreshold = t == index.ThresholdMissed
	if run.MissedMatrixThreshold {
		run.Outcome = results.StatusInvalid
	} else {
		run.Outcome = run.Outcome.Worst(results.StatusUnknown)
	}
	return &run
}

// FindMatrices returns the matrices in or below root, the newest first, and what could not be read. It reads no run.
func FindMatrices(root string) ([]*Matrix, []Left, error) {
	s := scan{next: &Index{Root: root}, indexes: map[string]*matrixIndex{}}
	_, err := s.directory(".", "", 0)
	slices.SortStableFunc(s.next.Matrices, func(a, b *Matrix) int { return b.Started.Compare(a.Started) })
	return s.next.Matrices, s.next.Left, err
}
