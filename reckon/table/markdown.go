package table

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/parser"
)

const pipe = "|"

// isDelimiterRow reports whether the line could be the dashes below the header of a Markdown table.
func isDelimiterRow(line string) bool {
	return strings.Trim(line, "-|:> \t\n") == "" && strings.Contains(line, pipe) && strings.Contains(line, "-")
}

// isMarkdown reports whether the content has a Markdown table.
func isMarkdown(content string) bool {
	if !strings.Contains(content, pipe) {
		return false
	}
	for line := range strings.Lines(content) {
		if isDelimiterRow(line) {
			return true
		}
	}
	return strings.HasPrefix(strings.TrimSpace(content), pipe)
}

// readMarkdown adds the rows of a Markdown table, and the text that describes it as its captions.
//
// It splits the rows itself, because a Markdown parser silently drops the cells that have no heading.
func (t *Table) readMarkdown(content string) error {
	markup := parser.New()
	var text captions
	delimiterLine := 0
	all := parseLines(content)
	for _, l := range visibleLines(all) {
		switch {
		case isDelimiterRow(l.text):
			if delimiterLine > 0 && strings.Contains(l.text, "--") { // single dashes may be missing values
				return fmt.Errorf("lines %d and %d are both below a header: want one Markdown table",
					delimiterLine, l.number)
			}
			delimiterLine = cmp.Or(delimiterLine, l.number)
		case l.isRow():
			cells := splitAtPipes(l.text)
			for i, cell := range cells {
				cells[i] = plainText(markup, cell)
			}
			if err := t.addRow(l.number, cells); err != nil {
				return err
			}
		case len(t.Rows) == 0:
			text.addAbove(l, plainText(markup, l.text))
		default:
			text.addBelow(l, plainText(markup, l.text))
		}
	}
	var described Table
	for _, l := range text.all() {
		if err := described.addRow(l.number, []string{plainText(markup, strings.TrimLeft(l.text, "#"))}); err != nil {
			return err
		}
	}
	t.Captions = described.Rows
	t.keepProse(all)
	t.leaveOutEmptyColumns()
	return t.checkCounter()
}

// keepProse keeps the lines that are not rows of the table.
func (t *Table) keepProse(all []line) {
	rows := t.Rows
	for _, l := range all {
		if len(rows) > 0 && rows[0].Line == l.number {
			rows = rows[1:]
		} else if l.text != "" {
			t.prose = append(t.prose, Row{l.number, []string{l.text}})
		}
	}
}

// splitAtPipes returns the cells of a row. The pipe before the first cell is optional.
func splitAtPipes(row string) []string {
	const escapedPipe = "&#124;"
	return strings.Split(strings.ReplaceAll(strings.TrimPrefix(row, pipe), `\|`, escapedPipe), pipe)
}

// plainText returns the text that a reader sees in the cell: without emphasis, link targets and HTML tags.
func plainText(markup parser.Parser, cell string) string {
	if !strings.ContainsAny(cell, "*_`[<&\\") {
		return cell
	}
	source := []byte(pipe + " " + cell) // so that it is a paragraph, even if it begins like a list
	var text strings.Builder
	_ = ast.Walk(markup.Parse(source), func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch node := node.(type) {
		case *ast.Text:
			text.WriteString(node.Value.Value(source))
		case *ast.CodeSpan:
			text.WriteString(node.Value.Value(source))
		case *ast.RawHTML: // 90<sup>1</sup> is not 901
			text.WriteString(" ")
		}
		return ast.WalkContinue, nil
	})
	return strings.TrimPrefix(text.String(), pipe)
}
