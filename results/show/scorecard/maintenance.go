package scorecard

func failedMaintenanceRows(r run) (rows []Row) {
	for _, m := range r.FailedMaintenance {
		detail := m.Step + " steps failed"
		rows = append(rows, Row{Label: "maintenance", Value: countOf(m.Failed, m.Tried), Detail: detail})
	}
	return rows
}
