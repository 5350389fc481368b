package scorecard

import (
	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
)

// workerRows shows what the workers of kibishii or filetree found in their files.
func workerRows(r run) []Row {
	k := r.Kibishii
	if k == nil {
		return nil
	}
	rows := []Row{{Label: "damaged files", Value: damagedFiles(k), Level: levelIf(len(k.Damaged) > 0, Failure)}}
	shown := k.Damaged[:r.shownCount(len(k.Damaged))]
	for _, d := range shown {
		rows = append(rows, Row{"damaged", "on " + d.Node, d.Path + ": " + d.What, Failure})
	}
	rows = append(rows, moreRow("damaged", len(shown), len(k.Damaged)+int(k.DamagedMore))...)

	failed, unfinished := k.Generate.Failed+k.Verify.Failed, k.Generate.Unknown+k.Verify.Unknown
	passes := failed + unfinished + k.Generate.OK + k.Verify.OK
	row := Row{Label: "failed passes", Value: countOf(failed, passes), Level: levelIf(failed+unfinished > 0, Warning)}
	if unfinished > 0 {
		row.Detail = amount.Count(unfinished) + " did not finish"
	}
	return append(rows, row)
}

// damagedFiles formats the damaged paths, each counted once, beside the files that all verify passes checked.
func damagedFiles(k *results.Kibishii) string {
	damaged := int64(len(k.Damaged)) + k.DamagedMore
	return countOf(damaged, max(k.Checked, k.Files+damaged)) // summaries of earlier releases lack Checked
}
