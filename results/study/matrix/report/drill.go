package report

import (
	"bytes"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/workloads/app/drill"
)

// DrillFiles returns the renderings of a matrix that is a drill, and has that result.
func DrillFiles(r *drill.Report) []File {
	d := drillFiles{r}
	return []File{
		{index.CSVFile, CSV}, {index.JUnitFile, d.junit}, {index.SummaryFile, d.markdown}, {index.PageFile, d.page},
	}
}

type drillFiles struct{ *drill.Report }

// junit returns the test cases of any matrix, with the problems of each scenario as their text.
func (d drillFiles) junit(x *index.Index) ([]byte, error) {
	s := newSuite(x)
	for _, row := range d.Rows {
		if slices.Contains(d.Unsupported, row.Name) {
			why := &JUnitTrouble{Message: history.Printable(row.Text), Type: string(results.StatusUnknown)}
			s.Cases = append(s.Cases, JUnitCase{Class: s.Cases[0].Class, Name: row.Name, Took: "0", Error: why})
		}
		i := slices.IndexFunc(x.Cells, func(c *index.Cell) bool { return row.Result != nil && c.Name == row.Result.Cell })
		if i < 0 || s.Cases[i].Error != nil {
			continue
		}
		lines := []string{row.Outcome() + ": " + row.Text, ""}
		for _, p := range d.ProblemsIn(row.Name) {
			lines = append(lines, p.String())
		}
		lines = slices.Concat(lines, drill.CoverageLines(row.Result.Covered()), d.Notes, rerunLines(x.Cells[i]))
		text := history.Printable(strings.Join(lines, "\n"))
		if row.FailsByWarning {
			s.Cases[i].Failure = &JUnitTrouble{Type: "warning"}
		}
		if t := &s.Cases[i]; t.Failure != nil {
			t.Failure.Message, t.Failure.Text = history.Printable(row.Text), text
		} else {
			t.Output = &JUnitOutput{Text: text}
		}
	}
	return s.Marshal()
}

func (d drillFiles) markdown(x *index.Index) ([]byte, error) {
	var b bytes.Buffer
	fmt.Fprintf(&b, "## reckon drill: %s\n\n%s\n", d.Status(), human.MarkdownText(d.Headline))
	writeBaseline(&b, x.Baseline)
	for _, p := range d.Problems[:min(len(d.Problems), summaryTroubles)] {
		writeProblem(&b, p)
	}
	if more := len(d.Problems) - summaryTroubles; more > 0 {
		fmt.Fprintf(&b, "\nand %d more, in `%s`\n", more, index.PageFile)
	}
	table := human.NewMarkdownTable("scenario", "result", "details")
	for _, row := range d.Rows {
		table.AddRow(human.MarkdownTexts(row.Name, row.Mark+" "+row.Outcome(), row.Text)...)
	}
	fmt.Fprintf(&b, "\n### Scenarios\n\n%s", table)
	if lines := drill.CoverageLines(d.Covered); len(lines) > 0 {
		fmt.Fprintf(&b, "\n%s\n", codeBlock(strings.Join(lines, "\n")))
	}
	for _, n := range d.Notes {
		fmt.Fprintf(&b, "\n> %s\n", human.MarkdownText(n))
	}
	return b.Bytes(), nil
}

func writeProblem(b *bytes.Buffer, p *drill.Problem) {
	fmt.Fprintf(b, "\n### %s %s\n\nIn %s.\n\n%s", p.Mark(), human.MarkdownText(p.Title()),
		human.MarkdownText(p.Where()), history.Printable(p.Timeline()))
	for _, line := range [][2]string{{"Keys", p.AllKeys()}, {"Remedy", p.Remedy}} {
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

//go:embed drill.html.tmpl
var drillSource string

// A drillSheet is the data of the template of a drill's page.
type drillSheet struct {
	*drill.Report
	X      *index.Index
	Title  string
	Took   string
	Images []image
}

// ShowsFigure reports whether problem i is the first whose timeline comes from its run, and that run has a figure.
func (s drillSheet) ShowsFigure(i int) bool {
	run := s.Problems[i].First
	return run.Figure != nil && !slices.ContainsFunc(s.Problems[:i], func(p *drill.Problem) bool { return p.First == run })
}

func (d drillFiles) page(x *index.Index) ([]byte, error) {
	var b bytes.Buffer
	figures := sheet{X: x}
	figures.addImages()
	images := slices.Concat(figures.Images, figures.Overview, figures.Curves)
	s := drillSheet{d.Report, x, "reckon drill", took(x.Took).String(), images}
	err := pageTemplate().ExecuteTemplate(&b, "drill", s)
	return []byte(history.Printable(b.String())), err
}
