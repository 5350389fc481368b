package report

import (
	"github.com/reckon-bench/reckon/results"
)

// passTimeRow is a part of the load on the page.
type passTimeRow struct {
	Name    string
	Time    *results.PassTime
	Longest *float64
	Stall   *float64
}

func passTimeRows(k *results.Kibishii, hasFault bool) []passTimeRow {
	rows := []passTimeRow{{"all", k.Time.All, k.Longest.All, k.Standstill.All}}
	if hasFault {
		rows = append(rows,
			passTimeRow{"before", k.Time.Before, k.Longest.Before, k.Standstill.Before},
			passTimeRow{"during", k.Time.During, k.Longest.During, k.Standstill.During},
			passTimeRow{"after", k.Time.After, k.Longest.After, k.Standstill.After})
	}
	return rows
}
