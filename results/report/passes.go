package report

import (
	"github.com/reckon-bench/reckon/results"
)

// passRow is a command's passes on the page.
type passRow struct {
	Command string
	results.PassCount
}

// passTimeRow is a part of the load on the page.
type passTimeRow struct {
	Name       string
	Time       *results.PassTime
	Standstill *float64
}

func passTimeRows(k *results.Kibishii, hasFault bool) []passTimeRow {
	rows := []passTimeRow{{"all", k.Time.All, k.Standstill.All}}
	if hasFault {
		rows = append(rows,
			passTimeRow{"before", k.Time.Before, k.Standstill.Before},
			passTimeRow{"during", k.Time.During, k.Standstill.During},
			passTimeRow{"after", k.Time.After, k.Standstill.After})
	}
	return rows
}
