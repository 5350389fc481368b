package scorecard

import (
	"strings"

	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// addMarks gives the card's numbers the marks of their readings, so that other outputs show no worse value.
func (c *Card) addMarks(o measure.Outcome) {
	for i, row := range c.Rows {
		m, err := measure.Find(row.Label)
		if err != nil || m.Name == measure.Outage { // each outage has a row, with its own mark
			continue
		}
		if r := m.Read(o); r.IsMarked() && row.Value == m.Format(r.Shown()) {
			c.Rows[i].Value = headline.ReadingText(r, m.Unit)
		}
	}
	for _, row := range c.Phases.Rows {
		for i, column := range c.Phases.Columns {
			m, err := measure.Find(strings.TrimSuffix(row.Label+" "+column, " "+wholeRun))
			if err != nil { // the workers' times are measured only for the whole run
				continue
			}
			if r := m.Read(o); r.IsMarked() {
				row.Cells[i] = headline.ReadingText(r, m.Unit)
			}
		}
	}
}

// legend explains the marks that occur in the card's values.
func (c *Card) legend() string {
	var values []string
	for _, row := range c.Rows {
		values = append(values, row.Value)
	}
	for _, row := range c.Phases.Rows {
		values = append(values, row.Cells...)
	}
	var entries []string
	for _, m := range []struct{ mark, meaning string }{
		{headline.AtLeastMark, "not over when the load ended"},
		{headline.UncertainMark, "the record does not settle it"},
	} {
		if strings.Contains(strings.Join(values, " "), m.mark) {
			entries = append(entries, m.mark+" "+m.meaning)
		}
	}
	return strings.Join(entries, "; ")
}
