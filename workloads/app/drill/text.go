package drill

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

const (
	maxTitleNames   = 3
	maxCoveredNames = 64 // the page has all
	nameWidth       = 17
)

// Print prints the verdict, the problems, the scenarios that did not fail, and what was covered.
func (r *Report) Print(w io.Writer) {
	fmt.Fprintf(w, "%s  %s\n", r.Status(), r.Headline)
	for i, p := range r.Problems {
		shown := *p
		first := slices.IndexFunc(r.Problems, func(q *Problem) bool { return q.Remedy == p.Remedy })
		if first < i && p.Remedy != "" {
			shown.Remedy = `as for "` + r.Problems[first].Title() + `"`
		}
		fmt.Fprintf(w, "\n%s", &shown)
	}
	var rows []string
	for _, row := range r.Rows {
		if row.Mark == skippedMark {
			row.Text = "skipped: " + row.Text
		}
		if row.Mark != failedMark {
			rows = append(rows, fmt.Sprintf("%s %-*s %s", row.Mark, nameWidth-1, row.Name, row.Text))
		}
	}
	for _, section := range [][]string{rows, CoverageLines(r.Covered), r.Notes} {
		if len(section) > 0 {
			fmt.Fprintf(w, "\n%s\n", strings.Join(section, "\n"))
		}
	}
}

// String returns the problem's title, its timeline, its remedy and its command.
func (p *Problem) String() string {
	var text strings.Builder
	text.WriteString(fmt.Sprintf("%s %s    in %s\n", p.Mark(), p.Title(), p.Where()) + p.Timeline())
	lines := [][2]string{{"keys", p.AllKeys()}, {"remedy", p.Remedy}, {"if intended", p.Ignore()}, {"repeat", p.Repeat}}
	for _, line := range lines {
		if line[1] != "" {
			text.WriteString(fmt.Sprintf("  %s: %s\n", line[0], line[1]))
		}
	}
	return text.String()
}

// Timeline returns the lines, each indented by at least four spaces.
func (p *Problem) Timeline() string {
	var b strings.Builder
	for _, l := range p.Lines {
		fmt.Fprintf(&b, "    %7s   %s\n", l.Time(), strings.Join(strings.Fields(l.Text), " "))
	}
	return b.String()
}

// CoverageLines returns a heading and a line for each label, or nothing.
func CoverageLines(covered []apprecord.Coverage) (lines []string) {
	if len(covered) == 0 {
		return nil
	}
	lines = []string{"coverage:"}
	for _, c := range covered {
		names := c.Names
		if more := len(names) - maxCoveredNames; more > 0 {
			names = append(slices.Clone(names[:maxCoveredNames]), fmt.Sprintf("%d more, in index.html", more))
		}
		if isPhrase := func(name string) bool { return strings.Contains(name, " ") }; slices.ContainsFunc(c.Names, isPhrase) {
			lines = append(lines, "  "+c.Label+":\n    "+strings.Join(names, "\n    "))
		} else {
			lines = append(lines, "  "+c.Label+": "+strings.Join(names, ", "))
		}
	}
	return lines
}

// listNames returns text such as "a, b and c", or "a, b and 2 more" beyond the limit.
func listNames(names []string, limit int) string {
	if len(names) > limit {
		names = append(slices.Clone(names[:limit]), fmt.Sprint(len(names)-limit, " more"))
	}
	return english.WordSeries(names, "and")
}
