package plot

import (
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// drawnColumns returns the measures of the figure, as far as any run has them, with their names in the CSV file.
func (o *overview) drawnColumns() (all []report.Column) {
	for _, name := range o.drawn {
		c := o.table.ColumnOf(name)
		switch { // scripts know them by these names
		case c.Measure == nil:
			continue
		case name == measure.Outage:
			c.Heading = "longest outage"
		case name == measure.Errors:
			c.Heading = name
		case name == measure.MissedSLO:
			c.Heading = c.Measure.Printed
		}
		all = append(all, c)
	}
	return all
}

// drawnTable returns the numbers of each row of the figure. slo_ms is empty if each run keeps its own.
func (o *overview) drawnTable() [][]string {
	table := [][]string{{"configuration", "measure", "unit", "value", "numbers", "text", "hit", "runs", "slo_ms"}}
	slo := ""
	if o.table.SLO.Common() > 0 {
		slo = decimal(o.table.SLO.Common())
	}
	columns := o.drawnColumns()
	for _, i := range o.rows {
		row := o.table.Rows[i]
		add := func(name, unit string, e report.Entry) {
			table = append(table, []string{
				o.table.Labels[row.Configuration], name, unit, field(e.Median),
				strings.Join(sortedFields(e.Readings), " "), e.Text, string(row.Hit), strconv.Itoa(len(row.Cells)), slo,
			})
		}
		for _, column := range columns {
			if e := column.Entries[i]; e.MedianRun != nil {
				add(column.Heading, column.Measure.Unit, e)
			}
		}
		t := newTally(row.Group)
		for k, name := range t.names {
			add(name+" "+t.things, "", report.Entry{Median: measure.Measure{}.ReadingOf(float64(t.passCounts[k]))})
		}
	}
	return table
}
