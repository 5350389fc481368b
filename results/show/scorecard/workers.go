package scorecard

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// workerRows shows what the workers of kibishii or filetree found in their files, and how their passes went.
func workerRows(r run) []Row {
	k := r.Kibishii
	if k == nil {
		return nil
	}
	rows := []Row{
		{Label: labelOf("damaged files"), Value: headline.DamagedFiles(k), Level: levelIf(len(k.Damaged) > 0, Failure)},
	}
	shown := k.Damaged[:r.shownCount(len(k.Damaged))]
	for _, d := range shown {
		rows = append(rows, Row{"damaged", "on " + d.Node, d.Path + ": " + d.What, Failure})
	}
	rows = append(rows, moreRow("damaged", len(shown), len(k.Damaged)+int(k.DamagedMore))...)
	if slices.ContainsFunc(k.Damaged, func(d results.DamagedPath) bool { return d.Copied }) {
		rows = append(rows, Row{Label: "copied to", Value: path.Join(results.ScratchDir, check.CopiesDir),
			Detail: fmt.Sprintf("up to 100 files a pass, and %d MiB a worker", check.MaxCopiedBytes>>20)})
	}

	return slices.Concat(rows, verifiedRows(k), []Row{passesRow(k)}, passReasonRows(r), stallRows(r))
}

// verifiedRows says how much was verified, and whether the trees were older than the faults.
func verifiedRows(k *results.Kibishii) []Row {
	v := k.Verified()
	if v == nil {
		return nil
	}
	kind := "each of a new tree"
	if v.Once {
		kind = "of trees generated once, before the load"
	}
	return []Row{
		{Label: labelOf("verify passes"), Value: human.OutOf(v.Passed, v.Begun), Detail: kind},
		{Label: labelOf("verified files"), Value: human.Count(v.Files), Detail: human.Size(float64(v.Bytes))},
	}
}

// passesRow counts all passes, and says how many of them were not measured, such as the final verify.
func passesRow(k *results.Kibishii) Row {
	o := k.ByOutcome()
	total := o.Total()
	var details []string
	if o.Passed < total {
		details = append(details, fmt.Sprintf("%s incomplete, %s failed, %s damaged",
			human.Count(o.Incomplete), human.Count(o.Failed), human.Count(o.Damaged)))
	}
	if inLoad := k.LoadOutcomes.Total(); 0 < inLoad && inLoad < total {
		details = append(details, human.Count(total-inLoad)+" began outside the load")
	}
	if inWarmup := k.WarmupOutcomes.Total(); inWarmup > 0 {
		details = append(details, human.Count(inWarmup)+" ended in the warm-up")
	}
	return Row{
		Label: labelOf("passed passes"), Value: human.OutOf(o.Passed, total), Detail: strings.Join(details, "; "),
		Level: levelIf(o.Passed < total, Warning),
	}
}

// passReasonRows says why passes failed, and then why others were incomplete.
func passReasonRows(r run) (rows []Row) {
	for _, outcome := range []check.PassOutcome{check.Failed, check.Incomplete} {
		label := nestedPrefix + outcome.String()
		isOther := func(x results.PassReason) bool { return x.Outcome != outcome.String() }
		reasons := slices.DeleteFunc(slices.Clone(r.Kibishii.Reasons), isOther)
		for _, x := range reasons[:r.shownCount(len(reasons))] {
			detail := joinDetails(human.Line(x.Why, maxQuoted), firstEnd(x))
			rows = append(rows, Row{label, human.Count(x.Passes), detail, Warning})
		}
		if left := len(reasons) - r.shownCount(len(reasons)); left > 0 {
			rows = append(rows, Row{Label: label, Detail: human.CountOf(left, "more reason")})
		}
	}
	return rows
}

// firstEnd says when the first of the passes ended. Its call may be long before the fault that made it fail.
func firstEnd(x results.PassReason) string {
	switch {
	case x.Ended == 0: // a summary of an earlier release
		return ""
	case x.Passes > 1:
		return "the first ended at " + instant(x.Ended)
	}
	return "ended at " + instant(x.Ended)
}

// stallRows shows the longest stall of the job. Workers may have gone on while their caller could not see it. The stall
// is dated by its end, because it begins with the last progress before its cause. Older summaries lack its time.
func stallRows(r run) []Row {
	k := r.Kibishii
	if k.Standstill.All == nil {
		return nil
	}
	row := Row{Label: labelOf("stall"), Value: human.Length(*k.Standstill.All)}
	row.Detail = "without progress, as seen from c1"
	if at, ok := stallSpan(k); ok {
		row.Detail = joinDetails(row.Detail, "until "+instant(at[1]), disturbanceMark(r, at))
	}
	return []Row{row}
}

// stallSpan returns when the longest stall began and ended, if that is known.
func stallSpan(k *results.Kibishii) (at [2]float64, ok bool) {
	if k.StallFrom == nil || k.Standstill.All == nil {
		return at, false
	}
	return [2]float64{*k.StallFrom, *k.StallFrom + *k.Standstill.All/1e3}, true
}
