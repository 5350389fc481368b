package site

import (
	"cmp"
	"path/filepath"
	"time"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A side is a run or a matrix that is compared.
type side struct {
	compare.PageSide
	runs       compare.Side
	started    time.Time
	thresholds []measure.Measure
}

// compare renders the comparison of two runs or matrices. The older one is the base.
func (s *sheet) compare(x *archive.Index, first, second string) error {
	a, errA := s.loadSide(x, first)
	b, errB := s.loadSide(x, second)
	if err := cmp.Or(errA, errB); err != nil {
		return err
	}
	if b.started.Before(a.started) {
		a, b = b, a
	}
	primary := b.thresholds
	if len(a.runs.Runs) == 1 && len(b.runs.Runs) == 1 { // nothing can be significant, so more measures cost nothing
		primary = measure.All()
	}
	c, err := compare.Compare(a.runs, b.runs, true, primary...)
	if err == nil {
		s.comparison, err = compare.PageRender(c, [2]compare.PageSide{a.PageSide, b.PageSide}, s.Links.Runs)
	}
	return err
}

// loadSide reads the run or the matrix at path.
func (s *sheet) loadSide(x *archive.Index, path string) (d side, err error) {
	for _, m := range x.Matrices {
		if m.Path == path {
			d.Name = m.Name + ", " + m.Status()
			d.Link = s.Links.To(path, index.PageFile)
			d.started = m.Started
		}
	}
	for _, r := range x.Runs {
		if r.Path == path {
			d.Name = r.Configuration().String() + ", " + r.Status()
			d.Link = s.Links.To(path, results.ReportFile)
			d.started = r.Started
		}
		if r.Matrix == path {
			for _, t := range thresholdsOf(r) {
				d.thresholds = append(d.thresholds, t.Measure)
			}
		}
	}
	if d.Link == "" {
		return d, errUnknown{path}
	}
	d.Name += ", " + local(d.started, "2 January 2006 15:04")
	d.runs, err = compare.Load([]string{filepath.Join(x.Root, path)})
	return d, err
}
