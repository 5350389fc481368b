package scorecard

import "github.com/reckon-bench/reckon/reckon/lib/human"

// workloadMeasureRows shows the registered measures. It reads only the summary, so any reckon shows them.
func workloadMeasureRows(r run) (rows []Row) {
	for _, v := range r.WorkloadValues {
		row := Row{Label: v.Name, Value: "not measured", Detail: v.Remark, Level: levelIf(v.Remark != "", Warning)}
		if v.Unbounded {
			row.Value = "unbounded"
		} else if v.Value != nil {
			row.Value = human.In(v.Unit, *v.Value)
		}
		rows = append(rows, row)
	}
	return rows
}
