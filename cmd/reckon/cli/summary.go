package cli

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/mattn/go-runewidth"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// BindVerbose declares --verbose.
func BindVerbose(fs *pflag.FlagSet, verbose *bool) {
	fs.BoolVar(verbose, "verbose", false, "also print all faults, outages and errors, and the details of the checks")
}

// Summary prints the result of the run in dir, and where its report is.
func Summary(out io.Writer, dir *results.Dir, s results.Summary, verbose bool) {
	Result(out, s, verbose)
	PrintFailedOutput(out, dir.Path())
	fmt.Fprintf(history.PrintableWriter(out), "\nreport: %s\n", ReportPath(dir.Path("report.html")))
	PrivateReport(out, dir.Path(results.PrivateReportFile))
}

// PrivateReport names the page that has the output of the user's programs, if it exists.
func PrivateReport(out io.Writer, path string) {
	if _, err := os.Stat(path); err == nil {
		fmt.Fprintf(history.PrintableWriter(out), "private report, with your programs' output: %s\n", ReportPath(path))
	}
}

// Result prints the scorecard of a run. On a terminal it has colours, unless NO_COLOR is set, and its lines are
// wrapped between words. In a pipe each row is one line.
func Result(out io.Writer, s results.Summary, verbose bool) {
	p := cardPrinter{out: out, width: Columns(out)}
	if _, isFile := out.(*os.File); isFile && p.width > 0 { // other writers may escape control characters
		p.colour = os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"
	}
	if verbose {
		p.print(scorecard.Verbose(s))
	} else {
		p.print(scorecard.Brief(s))
	}
}

type cardPrinter struct {
	out    io.Writer
	width  int // in columns; 0 for no limit
	colour bool
}

// The widths of the columns. A longer label or value moves the rest of its own row.
const (
	labelWidth = 20
	valueWidth = 17
	cellWidth  = 11
	// maxLimitWidth leaves room for the measured values beside the thresholds.
	maxLimitWidth = 40
)

// ANSI graphic rendition codes.
var (
	statusColours = map[headline.Status]string{
		headline.Valid: "1;32", headline.Invalid: "1;31", headline.Failed: "1;31",
		headline.Inconclusive: "1;33", headline.Unknown: "1;33",
	}
	levelColours = map[scorecard.Level]string{scorecard.Warning: "33", scorecard.Failure: "31"}
)

func (p cardPrinter) print(c scorecard.Card) {
	prefix := len(c.Status) + 2
	fmt.Fprintf(p.out, "\n%s  %s\n\n", p.paint(statusColours[c.Status], string(c.Status)), p.wrap(c.Headline, prefix))
	limitWidth := valueWidth
	for _, r := range c.Thresholds {
		limitWidth = max(limitWidth, runewidth.StringWidth(pad(printable(r.Value), 0)))
	}
	for _, r := range c.Thresholds {
		p.printRow(r, min(limitWidth, maxLimitWidth))
	}
	if len(c.Thresholds) > 0 {
		fmt.Fprintln(p.out)
	}
	for _, r := range c.Rows {
		p.printRow(r, valueWidth)
	}
	if c.Legend != "" {
		fmt.Fprintf(p.out, "  %s\n", p.wrap(c.Legend, 2))
	}
	if len(c.Phases.Rows) > 0 {
		fmt.Fprintln(p.out)
		p.printCells(scorecard.TableRow{Cells: c.Phases.Columns})
		for _, r := range c.Phases.Rows {
			p.printCells(r)
		}
	}
}

func (p cardPrinter) printRow(r scorecard.Row, valueWidth int) {
	line := pad("  "+r.Indent()+strings.TrimSpace(printable(r.Label)), labelWidth)
	if r.Value != "" && r.Detail != "" {
		line = pad(line+printable(r.Value), labelWidth+valueWidth)
		r.Value = ""
	}
	line += p.wrap(r.Value+r.Detail, runewidth.StringWidth(line))
	fmt.Fprintln(p.out, p.paint(levelColours[r.Level], line))
}

func (p cardPrinter) printCells(r scorecard.TableRow) {
	var line strings.Builder
	line.WriteString(pad("  "+r.Label, labelWidth-2))
	for _, cell := range r.Cells {
		line.WriteString(runewidth.FillLeft(cell, cellWidth))
	}
	line.WriteString("   ")
	line.WriteString(p.wrap(r.Note, runewidth.StringWidth(line.String())))
	fmt.Fprintln(p.out, strings.TrimRight(line.String(), " "))
}

func (p cardPrinter) wrap(text string, column int) string {
	return wrap(printable(text), column, p.width)
}

func (p cardPrinter) paint(code, text string) string {
	if !p.colour || code == "" {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

// pad fills the text up to the width, with at least two spaces.
func pad(text string, width int) string { return runewidth.FillRight(text+"  ", width) }

// printable returns the text on one line, with its control characters made visible.
func printable(text string) string { return history.Printable(OneLine(text)) }
