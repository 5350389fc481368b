package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mattn/go-runewidth"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// The code in answer*.go builds the table that answers a matrix's question. It has a row for each kind of run, and a
// column for each setting that varies and each measure. The page, summary.md and the terminal show it.
//
// A single random target has separate rows for leader and follower. Under the fault majority, the leader counts as hit
// if it is on the smaller side. Under bridge, it does unless it is the bridge.
//
// The median of the longest outage is that of the runs with an outage or a failover, and the median of the downtime is
// that of the runs with any. Other columns use all runs. The share that missed the SLO uses the strictest of the runs'
// SLOs, whereas a threshold on it uses each run's own.

// A Table shows the configurations of a matrix.
type Table struct {
	Rows    []Row
	Columns []Column
	// Settings are the arguments and flags of all rows, and Shared is what all rows measured alike. Neither has a column.
	Settings, Shared []string
	// Measures are those that any run has, including the shared ones.
	Measures []Measure
	SLO      SLO
	// HidesOutageOfAll is true if the longest outage of some clients hides a shorter one of all. That is then a measure.
	HidesOutageOfAll bool
	// Usual has the values that the rows' labels leave out, because nearly all have them.
	Usual string
	// Configurations are in the order of the file, and Labels name them by what tells them apart.
	Configurations []*index.Group
	Labels         []string

	aliases flags.TypedAliases
	dir     string // of the matrix; "" if its runs are not read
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
	// Median is the reading in Text, and Readings are those of the runs. Both have 0 for "none".
	Median   measure.Reading
	Readings []measure.Reading
}

// RangeEnds returns both ends of the Range, so that a page can keep each on one line.
func (e Entry) RangeEnds() []string { return strings.Split(e.Range, rangeSeparator) }

const rangeSeparator = " to "

func (e Entry) String() string {
	if e.Range != "" {
		return e.Text + " (" + e.Range + ")"
	}
	return cmp.Or(e.Text, "-")
}

// NewTable returns the table of a matrix whose file lists the figures. It reads the runs below dir for what the index lacks:
// the measures of a region, client or node, and those under a common SLO. If dir is empty, it does without them.
func NewTable(x *index.Index, figures []plotspec.Spec, dir string) *Table {
	t := &Table{Configurations: x.Groups(), HidesOutageOfAll: hidesOutageOfAll(x.Cells), aliases: x.Aliases, dir: dir}
	if len(t.Configurations) == 0 {
		return t
	}
	t.addRows()
	t.addSettings(x.Dimensions)
	hits := Column{Heading: "hit"}
	for _, row := range t.Rows {
		hits.Entries = append(hits.Entries, Entry{Text: row.hitText()})
	}
	if !hits.isEmpty() {
		t.Columns = append(t.Columns, hits)
	}
	t.addMeasures(x, figures, dir)
	verdicts := t.newColumn("runs", func(g *index.Group) Entry { return Entry{Text: g.Verdicts()} })
	statuses := index.CountStatuses(x.Cells)
	switch {
	case verdicts.isConstant():
		t.Shared = slices.Insert(t.Shared, 0, verdicts.Entries[0].Text)
	case len(statuses) == 1 && len(t.Rows) > len(t.Configurations): // the column of hits counts the runs
		t.Shared = slices.Insert(t.Shared, 0, "all runs "+statuses[0].Label)
	default:
		t.Columns = append(t.Columns, verdicts)
	}
	if warnings := t.newColumn("warnings", warningsOf); !warnings.isConstant() {
		t.Columns = append(t.Columns, warnings)
	}
	return t
}

// addMeasures adds a column for each measure in which the rows differ, and shares the others.
func (t *Table) addMeasures(x *index.Index, figures []plotspec.Spec, dir string) {
	var chosen []Measure
	chosen, t.SLO = chooseMeasures(x, figures, dir)
	faulted := slices.ContainsFunc(x.Cells, func(c *index.Cell) bool { return c.Args.Fault != "none" })
	var outcomes []Column
	anyVaries := false
	latencyVaries := false
	for _, m := range chosen {
		m.faulted = faulted
		c := t.newColumn(m.Heading, m.Summarize)
		if c.isEmpty() {
			continue
		}
		c.Measure = &m
		outcomes = append(outcomes, c)
		t.Measures = append(t.Measures, m)
		if len(t.Rows) > 1 && !c.isConstant() {
			anyVaries = true
			latencyVaries = latencyVaries || isMainLatency(m)
		}
	}
	for _, c := range outcomes {
		staysAnyway := c.Measure.isViolation || (latencyVaries && isMainLatency(*c.Measure))
		if anyVaries && c.isConstant() && !staysAnyway {
			t.Shared = append(t.Shared, c.Heading+" "+c.Entries[0].Text)
		} else {
			t.Columns = append(t.Columns, c)
		}
	}
}

func (t *Table) newColumn(heading string, entry func(*index.Group) Entry) Column {
	c := Column{Heading: heading}
	for _, row := range t.Rows {
		c.Entries = append(c.Entries, entry(row.Group))
	}
	return c
}

func (c Column) isEmpty() bool { return c.isConstant() && c.Entries[0].Text == "" }

func (c Column) isConstant() bool {
	return !slices.ContainsFunc(c.Entries, func(e Entry) bool { return e.Text != c.Entries[0].Text || e.Range != "" })
}

// omitsUnanswered reports whether the column has a latency that leaves out a notable share of the operations.
func (c Column) omitsUnanswered() bool {
	isMarked := func(e Entry) bool { return strings.Contains(e.Text, measure.OmissionMark(100)) }
	return c.Measure != nil && slices.ContainsFunc(c.Entries, isMarked)
}

func (c Column) texts() (all []string) {
	for _, e := range c.Entries {
		all = append(all, e.Text)
	}
	return all
}

// mostFrequent returns the text that most entries have, and their number.
func (c Column) mostFrequent() (text string, n int) {
	counts := map[string]int{}
	for _, e := range c.Entries {
		counts[e.Text]++
		if counts[e.Text] > n {
			text = e.Text
			n = counts[e.Text]
		}
	}
	return text, n
}

// exceptions counts the entries that differ from the most frequent one.
func (c Column) exceptions() int {
	_, n := c.mostFrequent()
	return len(c.Entries) - n
}

// warningsOf names the warnings of the group's runs. The matrix's headline explains them.
func warningsOf(g *index.Group) Entry {
	names := map[string]bool{}
	for _, c := range g.Cells {
		for _, d := range results.ShownWarnings(c.Findings().WarningKinds) {
			if d != results.WarnInconclusive {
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
	case len(t.Rows) == 1:
		lines = append(lines, "Runs: "+shared+".")
	default:
		lines = append(lines, "In every row: "+shared+".")
	}
	if t.SLO != (SLO{}) {
		lines = append(lines, t.SLO.String())
	}
	return lines
}

// ColumnOf returns the column of one of the table's measures, even if all rows share its value. It has no Measure if
// no run has that one. It uses the table's SLO.
func (t *Table) ColumnOf(name string) (c Column) {
	all := t.Measures
	isNamed := func(m Measure) bool { return m.Called() == name && !m.keepsOwnSLO }
	if i := slices.IndexFunc(all, isNamed); i >= 0 {
		c = t.newColumn(all[i].Heading, all[i].Summarize)
		c.Measure = &all[i]
	}
	return c
}

// Narrow removes optional columns until the table fits the width, and returns their headings.
func (t *Table) Narrow(width, columnGap int) (removed []string) {
	for _, name := range optionalMeasures {
		needed := -columnGap
		for _, c := range t.Columns {
			byWidth := func(a, b string) int { return runewidth.StringWidth(a) - runewidth.StringWidth(b) }
			needed += columnGap + runewidth.StringWidth(slices.MaxFunc(append(c.texts(), c.Heading), byWidth))
		}
		if name == measure.Errors && slices.ContainsFunc(t.Columns, Column.omitsUnanswered) {
			continue
		}
		canGo := func(c Column) bool { return c.Measure != nil && c.Measure.Called() == name && c.Measure.Optional }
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
	if len(t.Measures) > 0 && slices.ContainsFunc(t.Rows, func(r Row) bool { return len(r.Cells) > 1 }) {
		sentences = append(sentences, "Numbers are medians of the conclusive runs.",
			"One that rests on fewer runs says how many.")
		if withRanges {
			sentences = append(sentences, "Their ranges are in parentheses.")
		}
	}
	shown := slices.Clone(t.Shared)
	for i := range t.Rows[:min(rows, len(t.Rows))] {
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
		measure.AtLeastLegend,
		gapMark + " marks the longest gap of a run without a certain outage.", measure.OmissionLegend,
		partialMark + " marks an outage of only some of the clients.",
		measure.UnclearLegend,
		wholeRunMark + " marks the value of the whole run, which had no fault.",
	} {
		if mark := strings.Fields(legend)[0]; strings.Contains(strings.Join(shown, ""), mark) {
			sentences = append(sentences, legend)
		}
	}
	return sentences
}
