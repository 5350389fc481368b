package scorecard

func failedMaintenanceRows(r run) (rows []Row) {
	for _, m := range r.FailedMaintenance {
		rows = append(rows, Row{Label: "maintenance", Value: countOf(m.Failed, m.Tried), Detail: m.Step + " steps failed"})
	}
	return rows
}
