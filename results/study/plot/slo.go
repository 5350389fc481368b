package plot

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// sloAxis is the flag that sets a run's SLO.
const sloAxis = "slo"

func dependsOnSLO(m measure.Measure) bool { return m.ByLimit && m.Name != measure.SLO }

// shareSLO judges all runs of the sheet by one SLO, if it shows a measure that depends on that. The sheets of a figure
// stand side by side, so it is the strictest of all their runs. Runs keep their own if the SLO is an axis of the
// figure. Sheets do if it tells them apart, or if their runs cannot be judged again.
func (s *sheet) shareSLO() {
	if s.isUsed(sloAxis) || !slices.ContainsFunc(s.measures(), dependsOnSLO) {
		return
	}
	own := s.group.runs
	peers := s.runs
	if slices.Contains(s.groupAxes, sloAxis) {
		peers = runsWith(peers, sloAxis, valueOf(own[0], sloAxis))
	}
	runs, limit, warning := compare.WithCommonSLO(slices.Concat(own, strictestRun(peers)))
	hasLimit := func(r compare.Run) bool { return r.Values[measure.SLO] == limit }
	if warning != "" && !slices.ContainsFunc(own, hasLimit) {
		s.otherSLO = limit
		runs, limit, warning = compare.WithCommonSLO(own)
	}
	for _, r := range own {
		if ms := r.Values[measure.SLO]; ms > limit {
			s.replacesSLO = true
			if valueOf(r, sloAxis) != "" {
				s.overruled = append(s.overruled, ms)
			}
		}
	}
	s.group = &group{s.group.name, runs[:len(own)]}
	s.commonSLO = limit
	if warning != "" {
		s.warnings = append(s.warnings, warning)
	}
}

// strictestRun returns the run with the lowest SLO, or none if no run has one.
func strictestRun(runs []compare.Run) (strictest []compare.Run) {
	for i, r := range runs {
		if ms := r.Values[measure.SLO]; ms > 0 && (strictest == nil || ms < strictest[0].Values[measure.SLO]) {
			strictest = runs[i : i+1]
		}
	}
	return strictest
}

// withSLO returns the label of an axis of the measures. It names the SLO if that is not every run's own, or
// not that of the other sheets.
func (s *sheet) withSLO(label string, measures []measure.Measure) string {
	if (!s.replacesSLO && s.otherSLO == 0) || !slices.ContainsFunc(measures, dependsOnSLO) {
		return label
	}
	label = plotspec.WithSLO(label, s.commonSLO)
	if len(s.overruled) > 0 {
		label += ", not " + rangeText(s.overruled, human.Length)
	}
	return label
}

// noteSLO says if the figure replaces an SLO that the user set, or if its other sheets or its page have another.
// The page does if the figure shows only some of the runs.
func (s *sheet) noteSLO() {
	own := human.Length(s.commonSLO)
	if len(s.overruled) > 0 {
		s.note("All runs are judged by an SLO of " + own + ", although some set " +
			rangeText(s.overruled, human.Length) + ".")
	}
	if s.otherSLO > 0 {
		s.note("These runs cannot be judged again, so they keep an SLO of " + own + ". Others have " +
			human.Length(s.otherSLO) + ".")
	} else if ofPage := human.Length(s.PageSLO); s.commonSLO > 0 && s.PageSLO > 0 && own != ofPage {
		s.note("These runs have an SLO of " + own + ", and the matrix's table has " + ofPage + ".")
	}
}
