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

// readMarkdown adds the rows of a Markdown table. Each line of text above or below it becomes a title, because it may
// state the unit.
//
// It splits the rows itself, because a Markdown parser silently drops the cells that have no heading.
func (t *Table) readMarkdown(content string) error {
	markup := parser.New()
	var titles Table
	line, delimiterLine := 0, 0
	for text := range strings.Lines(content) {
		line++
		if isDelimiterRow(text) {
			if delimiterLine > 0 && strings.Contains(text, "--") { // single dashes may be missing values
				return fmt.Errorf("lines %d and %d are both below a header: want one Markdown table", delimiterLine, line)
			}
			delimiterLine = cmp.Or(delimiterLine, line)
			continue
		}
		if strings.Trim(text, "-=* \t\n") == "" { // a horizontal rule, or the underline of a heading
			continue
		}
		text = strings.TrimLeft(text, "> \t")
		part := t
		if !strings.Contains(text, pipe) {
			part = &titles
			text = strings.TrimLeft(text, "#")
		}
		cells := splitAtPipes(text)
		for i, cell := range cells {
			cells[i] = plainText(markup, cell)
		}
		if err := part.addRow(line, cells); err != nil {
			return err
		}
	}
	t.leaveOutEmptyColumns()
	t.Rows = append(titles.Rows, t.Rows...)
	return t.checkCounter()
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
