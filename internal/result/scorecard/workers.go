package scorecard

import (
	"fmt"
	"path"
	"slices"

	"github.com/reckon-bench/reckon/internal/run/passoutcome"
	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
)

// workerRows shows what the workers of kibishii or filetree found in their files.
func workerRows(r run) []Row {
	k := r.Kibishii
	if k == nil {
		return nil
	}
	rows := []Row{
		{Label: labelOf("damaged files"), Value: damagedFiles(k), Level: levelIf(len(k.Damaged) > 0, Failure)},
	}
	shown := k.Damaged[:r.shownCount(len(k.Damaged))]
	for _, d := range shown {
		rows = append(rows, Row{"damaged", "on " + d.Node, d.Path + ": " + d.What, Failure})
	}
	rows = append(rows, moreRow("damaged", len(shown), len(k.Damaged)+int(k.DamagedMore))...)
	if slices.ContainsFunc(k.Damaged, func(d results.DamagedPath) bool { return d.Copied }) {
		rows = append(rows, Row{Label: "copied to", Value: path.Join(results.ScratchDir, passoutcome.CopiesDir),
			Detail: fmt.Sprintf("up to 100 files a pass, and %d MiB a worker", passoutcome.MaxCopiedBytes>>20)})
	}

	o := k.ByOutcome()
	others := o.Incomplete + o.Failed + o.Damaged
	row := Row{Label: labelOf("passed passes"), Value: countOf(o.Passed, o.Passed+others)}
	if others > 0 {
		row.Level = Warning
		row.Detail = fmt.Sprintf("%s incomplete, %s failed, %s damaged",
			amount.Count(o.Incomplete), amount.Count(o.Failed), amount.Count(o.Damaged))
	}
	return append(rows, row)
}

// stallSlot returns the workers' longest stall. Beside an outage of operations, it is shown only if they ended in one.
func stallSlot(r run) string {
	k := r.Kibishii
	if k == nil || k.Standstill.All == nil || (r.Ops.Offered > 0 && !k.StalledAtEnd) {
		return ""
	}
	slot := "Longest stall " + amount.Length(*k.Standstill.All)
	if k.StalledAtEnd {
		slot += ", still stalled at the end"
	}
	return slot
}

// damagedFiles formats the damaged files beside all that were checked. Each file counts once.
func damagedFiles(k *results.Kibishii) string {
	if k.Distinct == 0 && k.Files+k.Checked+k.DamagedFiles() > 0 { // a summary of an earlier release
		return amount.Count(k.DamagedFiles())
	}
	return countOf(k.DamagedFiles(), k.Distinct)
}
