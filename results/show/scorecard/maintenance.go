package scorecard

import (
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

func failedMaintenanceRows(r run) (rows []Row) {
	for _, m := range r.FailedMaintenance {
		detail := m.Step + " steps failed"
		rows = append(rows, Row{Label: "maintenance", Value: human.OutOf(m.Failed, m.Tried), Detail: detail})
	}
	return rows
}
