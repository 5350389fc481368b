package report

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// Limits of summary.md: a CI service shows at most one mebibyte of it.
const (
	MaxSummaryFailures    = 50
	summaryConfigurations = 300
)

// markdownWith returns summary.md, for the page on which a CI service shows a job: the verdict, the
// cells that are not valid with their reasons, and a line for each configuration.
func markdownWith(x *index.Index, t *Table) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "## reckon matrix: %s\n\n%s %s, seed %d, %v.\n",
		headline.StatusWith(x.Verdict, x.Worst()), markdownReason(x), human.MarkdownCode(x.File), x.Seed, took(x.Took))
	if x.Interrupted {
		b.WriteString("\nIt was interrupted.\n")
	}
	if x.GateLeads() {
		WriteBaseline(&b, x.Baseline)
		writeNotPassed(&b, x)
	} else {
		writeNotPassed(&b, x)
		WriteBaseline(&b, x.Baseline)
	}
	for _, n := range x.Notes {
		fmt.Fprintf(&b, "\n> %s\n", human.MarkdownText(n))
	}
	configurations(&b, t)
	found(&b, x)
	return b.Bytes()
}

// markdownReason returns the matrix's reason, with a line break after each of its lines but the last.
func markdownReason(x *index.Index) string {
	return strings.Join(human.MarkdownTexts(x.ReasonLines()...), "  \n")
}

// WriteBaseline writes what follows the gate's headline: the notable changes, the other differences, and the notes.
func WriteBaseline(b *bytes.Buffer, base *index.Baseline) {
	if base == nil {
		return
	}
	if c := base.FirstUndecided(); c != nil {
		run := human.MarkdownCode(index.CellsDir + "/" + c.Cell)
		fmt.Fprintf(b, "\nTo decide, look at %s, and run another night.\n", run)
	}
	if notable := base.Notable(); len(notable) > 0 {
		table := human.NewMarkdownTable("configuration", "measure", "earlier", "now", "change", "result")
		table.AlignRight(2, 3, 4)
		for _, c := range notable {
			row := human.MarkdownTexts(c.Name(), c.Title(), c.Medians[0], c.Medians[1], c.Difference, c.Conclusion)
			table.AddRow(row...)
		}
		fmt.Fprintf(b, "\n%s", table)
		if more := len(base.Changes) - len(notable); more > 0 {
			fmt.Fprintf(b, "\n`%s` has %s.\n", index.IndexFile, human.CountOf(more, "other comparison"))
		}
	}
	if len(base.OtherDifferences()) > 0 {
		list := strings.Join(human.MarkdownTexts(base.Differences...), "\n- ")
		fmt.Fprintf(b, "\n%s:\n\n- %s\n", base.DifferencesTitle(), list)
	}
	for _, n := range base.Notes {
		fmt.Fprintf(b, "\n> %s\n", human.MarkdownText(n))
	}
}

// configurations writes the table of configurations.
func configurations(b *bytes.Buffer, t *Table) {
	if len(t.Rows) == 0 {
		return
	}
	fmt.Fprintf(b, "\n### Results\n\n%s\n", strings.Join(human.MarkdownTexts(t.Intro()...), "\n\n"))
	if len(t.Columns) == 0 {
		return
	}
	for _, section := range t.Sections(summaryConfigurations) {
		if section.Topology != "" {
			fmt.Fprintf(b, "\n#### %s\n", human.MarkdownText(section.String()))
		}
		table := human.NewMarkdownTable(human.MarkdownTexts(t.Headings()...)...)
		for i, c := range t.Columns {
			if c.Measure != nil {
				table.AlignRight(i)
			}
		}
		for _, i := range section.Rows() {
			table.AddRow(human.MarkdownTexts(t.Row(i, true)...)...)
		}
		fmt.Fprintf(b, "\n%s", table)
	}
	if more := len(t.Rows) - summaryConfigurations; more > 0 {
		fmt.Fprintf(b, "\nand %d more, in `%s`\n", more, index.CSVFile)
	}
	if legend := t.Legend(summaryConfigurations, true); legend != "" {
		fmt.Fprintf(b, "\n%s\n", human.MarkdownText(legend))
	}
}

// writeNotPassed writes the table of finished cells that did not pass.
func writeNotPassed(b *bytes.Buffer, x *index.Index) {
	all := x.NotPassed()
	if len(all) == 0 {
		return
	}
	table := human.NewMarkdownTable("cell", "verdict", "why")
	title := x.ShortTitles()
	for _, c := range all[:min(len(all), MaxSummaryFailures)] {
		table.AddRow(human.MarkdownText(title(c)), "**"+c.StatusLabel()+"**", human.MarkdownText(c.Outcome.Cause()))
	}
	fmt.Fprintf(b, "\n### Not passed\n\n%s", table)
	if more := len(all) - MaxSummaryFailures; more > 0 {
		fmt.Fprintf(b, "\nand %d more, in `%s`\n", more, index.CSVFile)
	}
}

// found writes the table of cells that passed, and in which something was lost, stale or late.
func found(b *bytes.Buffer, x *index.Index) {
	table := human.NewMarkdownTable("cell", "found")
	n := 0
	title := x.ShortTitles()
	for _, c := range x.Cells {
		what := c.Findings().Brief()
		if what == "" || !c.Passed() {
			continue
		}
		n++
		if n <= MaxSummaryFailures {
			table.AddRow(human.MarkdownTexts(title(c), what)...)
		}
	}
	if n > 0 {
		fmt.Fprintf(b, "\n### Passed, and yet\n\n%s", table)
	}
	if more := n - MaxSummaryFailures; more > 0 {
		fmt.Fprintf(b, "\nand %d more, in `%s`\n", more, index.IndexFile)
	}
}
