package report

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/internal/scorecard"
	"github.com/reckon-bench/reckon/results/matrix/index"
)

// Limits of summary.md: a CI service shows at most one mebibyte of it.
const (
	summaryTroubles       = 50
	summaryConfigurations = 300
)

// Markdown returns summary.md, for the page on which a CI service shows a job: the verdict, the
// cells that are not valid with their reasons, and a line for each configuration.
func Markdown(x *index.Index) ([]byte, error) {
	var b bytes.Buffer
	fmt.Fprintf(&b, "## reckon matrix: %s\n\n%s `%s`, seed %d, %v.\n",
		scorecard.StatusWith(x.Verdict, x.Worst()), x.Reason, x.File, x.Seed, took(x.Took))
	if x.Interrupted {
		b.WriteString("\nIt was interrupted.\n")
	}
	if u := x.Usual(); u != "" {
		fmt.Fprintf(&b, "\nUnless a row says otherwise, the flags are `%s`.\n", u)
	}
	for _, n := range x.Notes {
		fmt.Fprintf(&b, "\n> %s\n", escape(n))
	}
	troubles(&b, x)
	found(&b, x)
	configurations(&b, x.Groups())
	return b.Bytes(), nil
}

// configurations writes the table of configurations.
func configurations(b *bytes.Buffer, groups []*index.Group) {
	if len(groups) == 0 {
		return
	}
	b.WriteString("\n### Configurations\n\n" + keyNumbersCaption + "\n\n" +
		"| system | topology | workload | fault | flags | verdicts | longest outage | lost writes | damaged files | p99 |\n" +
		"|---|---|---|---|---|---|---:|---:|---:|---:|\n")
	for _, g := range groups[:min(len(groups), summaryConfigurations)] {
		row := g.Cells[0].Words.List()
		row = append(row, g.Flags)
		for i, text := range row {
			row[i] = escape(text)
		}
		n := groupNumbers(g)
		row = append(row, g.Verdicts(), n.Outage, n.Lost, n.Damaged, n.P99)
		fmt.Fprintf(b, "| %s |\n", strings.Join(row, " | "))
	}
	if more := len(groups) - summaryConfigurations; more > 0 {
		fmt.Fprintf(b, "\nand %d more, in `%s`\n", more, index.CSVFile)
	}
}

// troubles writes the table of finished cells that did not pass.
func troubles(b *bytes.Buffer, x *index.Index) {
	all := x.Troubles()
	if len(all) == 0 {
		return
	}
	b.WriteString("\n### Not passed\n\n| cell | verdict | why |\n|---|---|---|\n")
	for _, c := range all[:min(len(all), summaryTroubles)] {
		fmt.Fprintf(b, "| %s | **%s** | %s |\n", escape(c.Title(x.Dimensions)), c.Word(), escape(c.Outcome.Cause()))
	}
	if more := len(all) - summaryTroubles; more > 0 {
		fmt.Fprintf(b, "\nand %d more, in `%s`\n", more, index.CSVFile)
	}
}

// found writes the table of cells that passed, and in which something was lost, stale or late.
func found(b *bytes.Buffer, x *index.Index) {
	n := 0
	for _, c := range x.Cells {
		what := c.Findings().Brief()
		if what == "" || !c.Passed() {
			continue
		}
		if n++; n == 1 {
			b.WriteString("\n### Passed, and yet\n\n| cell | found |\n|---|---|\n")
		}
		if n <= summaryTroubles {
			fmt.Fprintf(b, "| %s | %s |\n", escape(c.Title(x.Dimensions)), escape(what))
		}
	}
	if more := n - summaryTroubles; more > 0 {
		fmt.Fprintf(b, "\nand %d more, in `%s`\n", more, index.IndexFile)
	}
}

// escape returns the text without what would end its cell of a Markdown table or format it.
func escape(s string) string {
	return strings.NewReplacer("|", `\|`, "\n", " ", "<", "&lt;", "*", `\*`, "_", `\_`, "`", "'").Replace(s)
}
