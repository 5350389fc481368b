package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A panel is a part of the wall of runs: the values that are fixed in it, and a row for each value
// of the dimension that varies most.
type panel struct {
	Title []string // a part for each dimension
	rows  []panelRow
}

type panelRow struct {
	label string
	group *index.Group
}

// byName is the row dimension of a single panel that has all configurations.
const byName = "configuration"

// rowDimension returns the dimension whose values are the rows of a panel: the one with the most
// values, and among equals the fault, which is what most people compare. It is byName if at least half
// of the configurations have names.
func rowDimension(x *index.Index, groups []*index.Group) string {
	unnamed := slices.DeleteFunc(slices.Clone(groups), func(g *index.Group) bool { return g.Cells[0].Label != "" })
	if 2*len(unnamed) <= len(groups) {
		return byName
	}
	row := "fault"
	most := 1
	for _, d := range x.Dimensions {
		if n := len(d.Values); n > most || n == most && d.Name == "fault" {
			row = d.Name
			most = n
		}
	}
	return row
}

// panels returns the groups arranged in panels.
func panels(x *index.Index, groups []*index.Group) (all []*panel) {
	by := map[string]*panel{}
	row := rowDimension(x, groups)
	for _, g := range groups {
		c := g.Cells[0]
		var title []string
		for _, d := range x.Dimensions {
			if l := d.Label(c.Cell); l != "" && d.Name != row {
				title = append(title, l)
			}
		}
		label, _ := c.Value(row)
		if row == byName {
			label = cmp.Or(c.Label, strings.Join(title, " "))
			title = nil
		}
		name := strings.Join(title, " ")
		p := by[name]
		if p == nil {
			p = &panel{Title: title}
			by[name], all = p, append(all, p)
		}
		p.rows = append(p.rows, panelRow{label, g})
	}
	if len(all) == 1 && len(all[0].Title) == 0 && row != byName {
		all[0].Title = slices.DeleteFunc(x.Cells[0].Args.List(), func(w string) bool { return w == all[0].rows[0].label })
	}
	return all
}

// link returns the path from the page to the run: to its report, else to its directory, or to its
// log where it left no summary.
func link(c *index.Cell) string {
	to := index.CellsDir + "/" + c.Name + "/"
	if c.Outcome != nil && c.Outcome.Report {
		to += "report.html"
	} else if c.Outcome != nil && c.Outcome.Metrics == nil {
		to = index.LogsDir + "/" + c.Name + ".log"
	}
	return to
}
