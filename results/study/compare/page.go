package compare

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"slices"
	"sync"

	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// PageFile is the page's name in the directory of a comparison.
const PageFile = "comparison.html"

//go:embed page.html.tmpl
var source string

var pageTemplate = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(canvas.PageFunctions).Parse(source))
})

// A PageSide names A or B on the page. Link may be empty.
type PageSide struct{ Name, Link string }

// maxFigures is how many changes are drawn.
const maxFigures = 6

type pageData struct {
	*Comparison
	Sides       [2]PageSide
	Home        string
	Headline    string
	RunsNeeded  string
	Differences []string
	Drawn, Rows []row
	Untested    []untestedRow
}

type row struct {
	CellResult
	Conclusion, Class string
	Figure            template.HTML
}

// looksLike reports whether two rows of a cell would give nearly the same figure. One outage is often the value of
// several measures.
func (r row) looksLike(other row) bool {
	const tolerance = 0.1
	near := func(a, b Number) bool { return min(a, b) >= (1-tolerance)*max(a, b) }
	return r.Cell == other.Cell && r.Unit == other.Unit && r.Class == other.Class &&
		near(r.A.Median, other.A.Median) && near(r.B.Median, other.B.Median)
}

// PageRender returns the page of a comparison of recorded runs. home is the address of the list of runs, or "".
func PageRender(c *Comparison, sides [2]PageSide, home string) ([]byte, error) {
	for i, side := range sides {
		sides[i].Name = conditions.WithTypedTimelines(side.Name)
	}
	p := pageData{Comparison: c, Sides: sides, Home: home, Differences: differences(c)}
	worse := 0
	better := 0
	tooFew := 0
	testable := false
	for _, r := range c.Ranked() {
		w := row{CellResult: r, Conclusion: c.Conclusion(r.Result)}
		switch {
		case r.Regression:
			w.Class = "invalid"
			worse = worse + 1
		case r.Differs:
			w.Class = "valid"
			better = better + 1
		}
		if r.RunsNeeded > 0 {
			tooFew++
		}
		testable = testable || c.CanDiffer(r.Result)
		isLargest := worse+better == 0 && r.A.Median != r.B.Median
		if (r.Differs || isLargest) && len(p.Drawn) < maxFigures && !slices.ContainsFunc(p.Drawn, w.looksLike) {
			w.Figure = drawRuns(r.Result)
			p.Drawn = append(p.Drawn, w)
		}
		p.Rows = append(p.Rows, w)
	}
	switch {
	case worse+better > 0:
		p.Headline = fmt.Sprintf("B is worse in %d of %d comparisons, and better in %d.", worse, len(p.Rows), better)
	case testable:
		p.Headline = "No measure differs significantly."
	default:
		p.Headline = "There are too few runs to tell a change from chance. Repeat both sides before you conclude."
	}
	if testable && tooFew > 0 {
		p.Headline += fmt.Sprintf(" There are too few runs for %d of %d comparisons.", tooFew, len(p.Rows))
	}
	p.RunsNeeded = c.repeatsNeededText()
	for _, cell := range c.Cells {
		p.Untested = append(p.Untested, cell.unansweredRows()...)
		for _, r := range cell.Results {
			if (r.A.N == 0) != (r.B.N == 0) {
				oneSided := CellResult{Cell: cell, Result: r}
				p.Rows = append(p.Rows, row{CellResult: oneSided, Conclusion: "only one side"})
			}
		}
	}
	var b bytes.Buffer
	err := pageTemplate().Execute(&b, p)
	return b.Bytes(), err
}

// differences returns how the setups of the sides differ, in any cell.
func differences(c *Comparison) (all []string) {
	for _, cell := range c.Cells {
		for _, b := range cell.Runs[1] {
			all = append(all, Differences(cell.Runs[0][0], b)...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
