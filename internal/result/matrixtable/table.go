// Package matrixtable builds the table that answers a matrix's question. It has a row for each configuration, and a
// column for each setting that varies and each measure. The page, summary.md and the terminal show it.
package matrixtable

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mattn/go-runewidth"

	"github.com/reckon-bench/reckon/internal/plotspec"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/matrix"
	"github.com/reckon-bench/reckon/results/matrix/index"
	"github.com/reckon-bench/reckon/results/measure"
)

// A Table shows the configurations of a matrix.
type Table struct {
	Groups  []*index.Group // one for each row
	Columns []Column
	// Settings are the arguments and flags of all rows, and Shared is what all rows measured alike. Neither has a column.
	Settings, Shared []string
	// Measures are those that any run has, including the shared ones.
	Measures []Measure
	// Labels name the rows by what tells them apart.
	Labels []string
}

// A Column has an entry for each row.
type Column struct {
	Heading string
	Measure *Measure // nil for a column of text
	Entries []Entry
}

// An Entry is a setting, or a measure over the repeats of a configuration. Its zero value stands for nothing.
type Entry struct {
	Text  string // of a measure: the median or the total
	Range string // "1.0 s to 1.5 s"; empty if the repeats agree
	// MedianRun and WorstRun are nil unless Text is a median.
	MedianRun, WorstRun *index.Cell
	// Median is the number in Text, and Values are those of the runs. Both have 0 for "none".
	Median float64
	Values []float64
}

func (e Entry) String() string {
	if e.Range != "" {
		return e.Text + " (" + e.Range + ")"
	}
	return cmp.Or(e.Text, "-")
}

// New returns the table of a matrix whose file lists the figures. It reads the runs below dir only for measures of a
// region, client or node, which the index lacks. If dir is empty, it leaves those out.
func New(x *index.Index, figures []plotspec.Spec, dir string) *Table {
	t := &Table{Groups: x.Groups()}
	if len(t.Groups) == 0 {
		return t
	}
	t.addSettings(x.Dimensions)
	if hits := t.newColumn("leader hit", leaderHits); !hits.isEmpty() {
		t.Columns = append(t.Columns, hits) // even if all rows agree, as it explains their rare outages
	}
	var outcomes []Column
	faulted := slices.ContainsFunc(x.Cells, func(c *index.Cell) bool { return c.Words.Fault != "none" })
	for _, m := range chooseMeasures(x, figures, dir) {
		m.faulted = faulted
		if c := t.newColumn(m.Heading, m.summarize); !c.isEmpty() {
			c.Measure = &m
			outcomes, t.Measures = append(outcomes, c), append(t.Measures, m)
		}
	}
	hasOwnValues := len(t.Groups) > 1 && slices.ContainsFunc(outcomes, func(c Column) bool { return !c.isConstant() })
	verdicts := t.newColumn("runs", func(g *index.Group) Entry { return Entry{Text: g.Verdicts()} })
	if verdicts.isConstant() {
		t.Shared = slices.Insert(t.Shared, 0, verdicts.Entries[0].Text)
	}
	for _, c := range outcomes {
		if hasOwnValues && c.isConstant() && !c.Measure.isViolation {
			t.Shared = append(t.Shared, c.Heading+" "+c.Entries[0].Text)
		} else {
			t.Columns = append(t.Columns, c)
		}
	}
	remarks := []Column{verdicts, t.newColumn("warnings", warningsOf)}
	t.Columns = append(t.Columns, slices.DeleteFunc(remarks, Column.isConstant)...)
	return t
}

func (t *Table) newColumn(heading string, entry func(*index.Group) Entry) Column {
	c := Column{Heading: heading}
	for _, g := range t.Groups {
		c.Entries = append(c.Entries, entry(g))
	}
	return c
}

func (c Column) isEmpty() bool { return c.isConstant() && c.Entries[0].Text == "" }

func (c Column) isConstant() bool {
	return !slices.ContainsFunc(c.Entries, func(e Entry) bool { return e.Text != c.Entries[0].Text || e.Range != "" })
}

func (c Column) texts() (all []string) {
	for _, e := range c.Entries {
		all = append(all, e.Text)
	}
	return all
}

// exceptions counts the entries that differ from the most frequent one.
func (c Column) exceptions() int {
	counts := map[string]int{}
	for _, e := range c.Entries {
		counts[e.Text]++
	}
	return len(c.Entries) - slices.Max(slices.Collect(maps.Values(counts)))
}

// maxFlagColumns bounds the table's width. A file with many included combinations sets dozens of flags.
const maxFlagColumns = 4

// addSettings adds the arguments and the flags of the file.
func (t *Table) addSettings(dims []matrix.Dimension) {
	names := t.newColumn("name", func(g *index.Group) Entry { return Entry{Text: g.Cells[0].Label} })
	if !names.isEmpty() {
		t.Columns = append(t.Columns, names)
	}
	flags := map[string]bool{}
	for _, g := range t.Groups {
		for name := range g.Cells[0].Flags {
			flags[name] = true
		}
	}
	var words, varying []Column
	for _, name := range slices.Concat(matrix.Kinds(), slices.Sorted(maps.Keys(flags))) {
		c := t.newColumn(name, func(g *index.Group) Entry { v, _ := g.Cells[0].Value(name); return Entry{Text: v} })
		switch {
		case c.isConstant() && flags[name]:
			t.Settings = append(t.Settings, name+"="+c.Entries[0].Text)
		case c.isConstant():
			t.Settings = append(t.Settings, c.Entries[0].Text)
		case flags[name] && t.scopeOf(c) != "":
			value := slices.Max(c.texts()) // the other entries are empty
			t.Shared = append(t.Shared, name+"="+value+" (only "+t.scopeOf(c)+")")
			dims = slices.DeleteFunc(slices.Clone(dims), func(d matrix.Dimension) bool { return d.Name == name })
		case flags[name]:
			varying = append(varying, c)
		default:
			words = append(words, c)
		}
	}
	for _, g := range t.Groups {
		t.Labels = append(t.Labels, cmp.Or(g.Cells[0].Label, variedValues(g.Cells[0], dims)))
	}
	if !slices.Contains(names.texts(), "") { // names stand for what varies
		return
	}
	if len(varying) > maxFlagColumns {
		slices.SortStableFunc(varying, func(a, b Column) int { return b.exceptions() - a.exceptions() })
		varying = append(varying[:maxFlagColumns-1], t.otherFlags(varying[maxFlagColumns-1:], dims))
	}
	t.Columns = slices.Concat(t.Columns, words, varying)
}

// scopeOf returns the arguments that a flag with one value goes with, such as the faults that take it. It returns ""
// if the flag has several values, or if no argument tells which rows have it.
func (t *Table) scopeOf(flag Column) string {
	if values := slices.Compact(slices.Sorted(slices.Values(flag.texts()))); len(values) != 2 || values[0] != "" {
		return ""
	}
	for _, kind := range slices.Backward(matrix.Kinds()) {
		var with, without []string
		for i, g := range t.Groups {
			if word, _ := g.Cells[0].Value(kind); flag.Entries[i].Text == "" {
				without = append(without, word)
			} else if !slices.Contains(with, word) {
				with = append(with, word)
			}
		}
		if !slices.ContainsFunc(with, func(word string) bool { return slices.Contains(without, word) }) {
			return strings.Join(with, ", ")
		}
	}
	return ""
}

// otherFlags returns one column for several flags. It leaves out the value that nearly all rows have.
func (t *Table) otherFlags(flags []Column, dims []matrix.Dimension) Column {
	dims = slices.DeleteFunc(slices.Clone(dims), func(d matrix.Dimension) bool {
		return !slices.ContainsFunc(flags, func(c Column) bool { return c.Heading == d.Name })
	})
	if usual := (&index.Index{Dimensions: dims}).Usual(); usual != "" {
		t.Settings = append(t.Settings, "and, unless a row says otherwise, "+usual)
	}
	return t.newColumn("other flags", func(g *index.Group) Entry {
		var labels []string
		for _, d := range dims {
			if label := d.Label(g.Cells[0].Cell); label != "" {
				labels = append(labels, label)
			}
		}
		return Entry{Text: strings.Join(labels, " ")}
	})
}

// leaderHits says in how many of the group's runs a random target was the leader.
func leaderHits(g *index.Group) Entry {
	runs := map[bool]int{}
	for _, c := range g.Cells {
		if c.Conclusive() && c.Outcome.HitLeader != nil {
			runs[*c.Outcome.HitLeader]++
		}
	}
	if len(runs) == 0 {
		return Entry{}
	}
	return Entry{Text: fmt.Sprintf("%d of %d", runs[true], runs[true]+runs[false])}
}

// warningsOf names the warnings of the group's runs. The matrix's headline explains them.
func warningsOf(g *index.Group) Entry {
	names := map[string]bool{}
	for _, c := range g.Cells {
		for _, d := range c.Findings().Doubts {
			if d != results.DoubtHarness {
				names[strings.ReplaceAll(string(d), "-", " ")] = true
			}
		}
	}
	return Entry{Text: strings.Join(slices.Sorted(maps.Keys(names)), ", ")}
}

// Intro returns the lines above the table, with all that is the same in every row.
func (t *Table) Intro() []string {
	lines := []string{strings.Join(t.Settings, " ")}
	switch shared := strings.Join(t.Shared, "; "); {
	case shared == "":
	case len(t.Groups) == 1:
		lines = append(lines, "Runs: "+shared+".")
	default:
		lines = append(lines, "In every row: "+shared+".")
	}
	return lines
}

// ColumnOf returns the column of one of the table's measures, even if all rows share its value. It has no Measure if
// no run has that one.
func (t *Table) ColumnOf(name string) (c Column) {
	if i := slices.IndexFunc(t.Measures, func(m Measure) bool { return m.Called() == name }); i >= 0 {
		c = t.newColumn(t.Measures[i].Heading, t.Measures[i].summarize)
		c.Measure = &t.Measures[i]
	}
	return c
}

// Narrow removes optional columns until the table fits the width, and returns their headings.
func (t *Table) Narrow(width, columnGap int) (removed []string) {
	for _, name := range optional {
		needed := -columnGap
		for _, c := range t.Columns {
			byWidth := func(a, b string) int { return runewidth.StringWidth(a) - runewidth.StringWidth(b) }
			needed += columnGap + runewidth.StringWidth(slices.MaxFunc(append(c.texts(), c.Heading), byWidth))
		}
		canGo := func(c Column) bool { return c.Measure != nil && c.Measure.Name == name && c.Measure.Optional }
		if i := slices.IndexFunc(t.Columns, canGo); i >= 0 && needed > width {
			removed = append(removed, t.Columns[i].Heading)
			t.Columns = slices.Delete(t.Columns, i, i+1)
		}
	}
	return removed
}

// Headings returns those of the columns.
func (t *Table) Headings() (all []string) {
	for _, c := range t.Columns {
		all = append(all, c.Heading)
	}
	return all
}

// Row returns the entries of a row, with or without their ranges.
func (t *Table) Row(i int, withRanges bool) (all []string) {
	for _, c := range t.Columns {
		e := c.Entries[i]
		if !withRanges {
			e.Range = ""
		}
		all = append(all, e.String())
	}
	return all
}

// Legend explains the numbers of the first rows, and those marks that they have.
func (t *Table) Legend(rows int, withRanges bool) string {
	var sentences []string
	if len(t.Measures) > 0 && slices.ContainsFunc(t.Groups, func(g *index.Group) bool { return len(g.Cells) > 1 }) {
		sentences = append(sentences, "Numbers are medians of the conclusive runs, or of as many as they name.")
		if withRanges {
			sentences = append(sentences, "Their ranges are in parentheses.")
		}
	}
	shown := slices.Clone(t.Shared)
	for i := range t.Groups[:min(rows, len(t.Groups))] {
		for j, text := range t.Row(i, withRanges) {
			if t.Columns[j].Measure != nil {
				shown = append(shown, text)
			}
		}
	}
	return strings.Join(append(sentences, MarkLegends(shown)...), " ")
}

// MarkLegends explains the marks that the entries have.
func MarkLegends(shown []string) (sentences []string) {
	for _, legend := range []string{
		atLeastMark + " marks an outage that had not ended when the load did.",
		gapMark + " marks the longest gap of a run without a certain outage.", measure.OmissionLegend,
		wholeRunMark + " marks the value of the whole run, which had no fault.",
	} {
		if mark := strings.Fields(legend)[0]; strings.Contains(strings.Join(shown, ""), mark) {
			sentences = append(sentences, legend)
		}
	}
	return sentences
}
