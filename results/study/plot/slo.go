package plot

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// An sloChoice is the SLO by which a figure judges its runs. Its times are in milliseconds.
type sloChoice struct {
	commonSLO   float64   // 0 if each run keeps its own
	replacesSLO bool      // some run has another SLO than commonSLO
	otherSLO    float64   // the figure's stricter SLO, if the runs cannot be judged by it
	overruled   []float64 // the other SLOs that the user set
}

// sloAxis is the flag that sets a run's SLO.
const sloAxis = "slo"

func dependsOnSLO(m measure.Measure) bool { return m.ByLimit && m.Name != measure.SLO }

// shareSLO judges all runs of the sheet by one SLO, if it shows a measure that depends on that. The sheets of a figure
// stand side by side, so it is the strictest of all their runs. Runs keep their own if the SLO is an axis of the
// figure. Sheets do if it tells them apart, or if their runs cannot be judged again.
func (fr *frame) shareSLO() {
	if fr.isUsed(sloAxis) || !slices.ContainsFunc(fr.measures(), dependsOnSLO) {
		return
	}
	own := fr.group.runs
	peers := fr.runs
	if slices.Contains(fr.groupAxes, sloAxis) {
		peers = runsWith(peers, sloAxis, valueOf(own[0], sloAxis))
	}
	runs, limit, warning := compare.WithCommonSLO(slices.Concat(own, strictestRun(peers)))
	hasLimit := func(r compare.Run) bool { return r.Values[measure.SLO] == limit }
	if warning != "" && !slices.ContainsFunc(own, hasLimit) {
		fr.otherSLO = limit
		runs, limit, warning = compare.WithCommonSLO(own)
	}
	for _, r := range own {
		if ms := r.Values[measure.SLO]; ms > limit {
			fr.replacesSLO = true
			if valueOf(r, sloAxis) != "" {
				fr.overruled = append(fr.overruled, ms)
			}
		}
	}
	fr.group = &group{fr.group.name, runs[:len(own)]}
	fr.commonSLO = limit
	if warning != "" {
		fr.warnings = append(fr.warnings, warning)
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
func (fr *frame) withSLO(label string, measures []measure.Measure) string {
	if (!fr.replacesSLO && fr.otherSLO == 0) || !slices.ContainsFunc(measures, dependsOnSLO) {
		return label
	}
	label = plotspec.WithSLO(label, fr.commonSLO)
	if len(fr.overruled) > 0 {
		label += ", not " + rangeText(fr.overruled, human.Length)
	}
	return label
}

// noteSLO says if the figure replaces an SLO that the user set, or if its other sheets or its page have another.
// The page does if the figure shows only some of the runs.
func (fr *frame) noteSLO() {
	own := human.Length(fr.commonSLO)
	if len(fr.overruled) > 0 {
		fr.note("All runs are judged by an SLO of " + own + ", although some set " +
			rangeText(fr.overruled, human.Length) + ".")
	}
	if fr.otherSLO > 0 {
		fr.note("These runs cannot be judged again, so they keep an SLO of " + own + ". Others have " +
			human.Length(fr.otherSLO) + ".")
	} else if ofPage := human.Length(fr.PageSLO); fr.commonSLO > 0 && fr.PageSLO > 0 && own != ofPage {
		fr.note("These runs have an SLO of " + own + ", and the matrix's table has " + ofPage + ".")
	}
}

// sloOf returns the limit by which the figure judges the run, in milliseconds.
func (fr *frame) sloOf(r compare.Run) float64 { return cmp.Or(fr.commonSLO, r.Values[measure.SLO]) }
