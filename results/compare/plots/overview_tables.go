package plots

import (
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/internal/plotspec"
	"github.com/reckon-bench/reckon/internal/result/matrixtable"
	"github.com/reckon-bench/reckon/results/measure"
)

// valueColumns end each row of the overview's tables.
var valueColumns = []string{"measure", "unit", "value", "numbers", "text"}

func valueCells(name, unit string, e matrixtable.Entry) []string {
	return []string{name, unit, decimal(e.Median), strings.Join(sortedDecimals(e.Values), " "), e.Text}
}

// rows returns a row for each count, which begins with the key.
func (t tally) rows(key ...string) (all [][]string) {
	for k, name := range t.names {
		count := matrixtable.Entry{Median: float64(t.passCounts[k])}
		all = append(all, slices.Concat(key, valueCells(name+" "+t.things, "", count)))
	}
	return all
}

// tableColumns returns the measures of both tables and the further ones, as far as any run has them.
func (o *overview) tableColumns(further ...string) (all []matrixtable.Column) {
	names := []string{"p50", "p99"}
	if o.hasClosedLoop() {
		names = append(names, plotspec.Throughput)
	}
	for _, name := range slices.Concat(names, []string{measure.Outage, measure.Errors}, further) {
		c := o.table.ColumnOf(name)
		switch { // scripts know them by these names
		case name == measure.Outage:
			c.Heading = "longest outage"
		case name == measure.Errors:
			c.Heading = name
		case name == measure.MissedSLO && c.Measure != nil:
			c.Heading = c.Measure.Printed
		}
		all = append(all, c)
	}
	return slices.DeleteFunc(all, func(c matrixtable.Column) bool { return c.Measure == nil })
}

// configurationTable returns overview.csv, which pools all runs of a configuration. Scripts rely on its rows, their
// order and their marks.
func (o *overview) configurationTable() [][]string {
	table := [][]string{append([]string{"configuration"}, valueColumns...)}
	for _, column := range o.tableColumns() {
		for i := o.first; i < o.end; i++ {
			e := column.Measure.Summarize(o.table.Configurations[i])
			e.Text = strings.Replace(e.Text, matrixtable.PartialMark, "", 1)
			if e.MedianRun != nil {
				cells := valueCells(column.Heading, column.Measure.Unit, e)
				table = append(table, append([]string{o.table.Labels[i]}, cells...))
			}
		}
	}
	for i := o.first; i < o.end; i++ {
		table = append(table, newTally(o.table.Configurations[i], countVerdicts).rows(o.table.Labels[i])...)
	}
	return table
}

// addDrawnTable adds a table of all that is drawn, if overview-rows.csv lacks a column. Scripts rely on the kinds of
// rows in that file, so it cannot gain one.
func (o *overview) addDrawnTable() {
	written := o.tableColumns(measure.MissedSLO)
	var columns []matrixtable.Column
	isComplete := true
	for _, name := range o.drawn {
		c := o.table.ColumnOf(name)
		if c.Measure == nil {
			continue
		}
		isSame := func(other matrixtable.Column) bool { return other.Measure.Name == c.Measure.Name }
		isComplete = isComplete && slices.ContainsFunc(written, isSame)
		columns = append(columns, c)
	}
	if !isComplete {
		o.tables[drawnSuffix] = o.rowTable(columns)
	}
}

// rowTable returns the columns' numbers for each row of the figure. slo_ms is empty if each run keeps its own.
func (o *overview) rowTable(columns []matrixtable.Column) [][]string {
	table := [][]string{append([]string{"configuration", "hit", "runs", "slo_ms"}, valueColumns...)}
	slo := ""
	if o.table.SLO.Common() > 0 {
		slo = decimal(o.table.SLO.Common())
	}
	for _, i := range o.rows {
		row := o.table.Rows[i]
		key := []string{o.table.Labels[row.Configuration], string(row.Hit), strconv.Itoa(len(row.Cells)), slo}
		for _, column := range columns {
			if e := column.Entries[i]; e.MedianRun != nil {
				table = append(table, slices.Concat(key, valueCells(column.Heading, column.Measure.Unit, e)))
			}
		}
		table = append(table, newTally(row.Group, countChecks).rows(key...)...)
	}
	return table
}
