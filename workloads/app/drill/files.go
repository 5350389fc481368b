package drill

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	runreport "github.com/reckon-bench/reckon/results/show/report"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// files renders the result of a drill.
type files struct {
	*Report
	// privateReports has the paths of the runs' private reports, by those of their reports. It is nil unless the
	// problems quote private logs.
	privateReports map[string]string
	privatePage    string // the file that has these quotes, if the problems do not
}

// filesOf returns the renderings of the drill in dir. Only the private page has the report's quotes of logs.
func filesOf(dir string, r *Report) []report.File {
	var all []report.File
	public := files{Report: r.withoutOutput()}
	private := files{Report: r, privateReports: r.privateReports(dir)}
	quotes := func(p *Problem) bool { return len(runreport.WithoutOutput(p.Lines)) < len(p.Lines) }
	if len(private.privateReports) > 0 || slices.ContainsFunc(r.Problems, quotes) {
		public.privatePage = results.PrivateIndexFile
		all = append(all, report.File{Name: public.privatePage, Render: private.page})
	}
	return append(all,
		report.File{Name: index.CSVFile, Render: report.CSV},
		report.File{Name: index.JUnitFile, Render: public.junit},
		report.File{Name: index.SummaryFile, Render: public.markdown},
		report.File{Name: index.PageFile, Render: public.page},
	)
}

// withoutOutput returns the report without the lines that the application printed.
func (r Report) withoutOutput() *Report {
	r.Problems = slices.Clone(r.Problems)
	for i, p := range r.Problems {
		public := *p
		public.Lines = runreport.WithoutOutput(p.Lines)
		r.Problems[i] = &public
	}
	return &r
}

// privateReports returns the private reports that the drill in dir has, by the paths of the public ones.
func (r *Report) privateReports(dir string) map[string]string {
	all := map[string]string{}
	for _, row := range r.Rows {
		if row.Result == nil || row.Result.Page == "" {
			continue
		}
		page := path.Join(path.Dir(row.Result.Page), results.PrivateReportFile)
		if _, err := os.Stat(filepath.Join(dir, page)); err == nil {
			all[row.Result.Page] = page
		}
	}
	return all
}

// junit returns the test cases of any matrix, with the problems of each scenario as their text.
func (f files) junit(x *index.Index) ([]byte, error) {
	s := report.NewSuite(x)
	for _, row := range f.Rows {
		if slices.Contains(f.Unsupported, row.Name) {
			why := &report.JUnitFailure{Message: history.Printable(row.Text), Type: string(results.StatusUnknown)}
			s.Cases = append(s.Cases, report.JUnitCase{Class: s.Cases[0].Class, Name: row.Name, Took: "0", Error: why})
		}
		i := slices.IndexFunc(x.Cells, func(c *index.Cell) bool { return row.Result != nil && c.Name == row.Result.Cell })
		if i < 0 || s.Cases[i].Error != nil {
			continue
		}
		lines := []string{row.Outcome() + ": " + row.Text, ""}
		for _, p := range f.ProblemsIn(row.Name) {
			lines = append(lines, p.String())
		}
		lines = slices.Concat(lines, CoverageLines(row.Result.Covered()), f.Notes, report.RerunLines(x.Cells[i]))
		text := history.Printable(strings.Join(lines, "\n"))
		if row.FailsByWarning {
			s.Cases[i].Failure = &report.JUnitFailure{Type: "warning"}
		}
		if t := &s.Cases[i]; t.Failure != nil {
			t.Failure.Message = history.Printable(row.Text)
			t.Failure.Text = text
		} else {
			t.Output = &report.JUnitOutput{Text: text}
		}
	}
	return s.Marshal()
}

func (f files) markdown(x *index.Index) ([]byte, error) {
	var b bytes.Buffer
	fmt.Fprintf(&b, "## reckon drill: %s\n\n%s\n", f.Status(), human.MarkdownText(f.Headline))
	report.WriteBaseline(&b, x.Baseline)
	for _, p := range f.Problems[:min(len(f.Problems), report.MaxSummaryFailures)] {
		writeProblem(&b, p)
	}
	if more := len(f.Problems) - report.MaxSummaryFailures; more > 0 {
		fmt.Fprintf(&b, "\nand %d more, in `%s`\n", more, index.PageFile)
	}
	if len(f.Problems) > 0 {
		fmt.Fprintf(&b, "\nWhat the application printed is in `%s/*/%s/*.private.log`, which is not published.\n",
			index.CellsDir, results.LogsDir)
	}
	table := human.NewMarkdownTable("scenario", "result", "details")
	for _, row := range f.Rows {
		table.AddRow(human.MarkdownTexts(row.Name, row.Mark+" "+row.Outcome(), row.Text)...)
	}
	fmt.Fprintf(&b, "\n### Scenarios\n\n%s", table)
	if lines := CoverageLines(f.Covered); len(lines) > 0 {
		fmt.Fprintf(&b, "\n%s\n", codeBlock(strings.Join(lines, "\n")))
	}
	for _, n := range f.Notes {
		fmt.Fprintf(&b, "\n> %s\n", human.MarkdownText(n))
	}
	return b.Bytes(), nil
}

func writeProblem(b *bytes.Buffer, p *Problem) {
	fmt.Fprintf(b, "\n### %s %s\n\nIn %s.\n\n%s", p.Mark(), human.MarkdownText(p.Title()),
		human.MarkdownText(p.Where()), history.Printable(p.Timeline()))
	for _, line := range [][2]string{{"Keys", p.AllKeys()}, {"Remedy", p.Remedy}, {"If intended", p.Ignore()}} {
		if line[1] != "" {
			fmt.Fprintf(b, "\n**%s:** %s\n", line[0], human.MarkdownText(line[1]))
		}
	}
	fmt.Fprintf(b, "\n**Repeat:**\n\n%s\n", codeBlock(p.Repeat))
}

// codeBlock indents the text. Unlike a fence, nothing in the text can end such a block.
func codeBlock(text string) string {
	return "    " + strings.ReplaceAll(history.Printable(text), "\n", "\n    ")
}

//go:embed page.html.tmpl
var pageSource string

var pageTemplate = sync.OnceValue(func() *template.Template { return report.ParsePage(pageSource) })

// A sheet is the data of the template of a drill's page.
type sheet struct {
	*Report
	X      *index.Index
	Title  string
	Took   string
	Images []report.Image

	PrivatePage    string
	privateReports map[string]string
}

// IsPrivate reports whether the page quotes private logs.
func (s sheet) IsPrivate() bool { return s.privateReports != nil }

// PageOf returns the path of the scenario's report. The private page leads to the private one.
func (s sheet) PageOf(r *Result) string { return cmp.Or(s.privateReports[r.Page], r.Page) }

// ShowsFigure reports whether problem i is the first whose timeline comes from its run, and that run has a figure.
func (s sheet) ShowsFigure(i int) bool {
	run := s.Problems[i].First
	return run.Figure != nil && !slices.ContainsFunc(s.Problems[:i], func(p *Problem) bool { return p.First == run })
}

func (f files) page(x *index.Index) ([]byte, error) {
	var b bytes.Buffer
	took := time.Duration(x.Took * 1e9).Round(time.Second)
	s := sheet{f.Report, x, "reckon drill", took.String(), report.ShownImages(x), f.privatePage, f.privateReports}
	err := pageTemplate().ExecuteTemplate(&b, "drill", s)
	return []byte(history.Printable(b.String())), err
}
