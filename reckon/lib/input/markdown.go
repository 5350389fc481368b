package input

import (
	"fmt"
	"regexp"
	"slices"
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

// readMarkdown adds the rows of the page's table of times.
//
// It splits the rows itself, because a Markdown parser silently drops the cells that have no heading.
func (t *Table) readMarkdown(content string) error {
	markup := parser.New()
	tables := []*Table{{}}
	hasHeader := false
	all := parseLines(content)
	for _, l := range visibleLines(all) {
		if isDelimiterRow(l.text) || !l.isRow() {
			continue
		}
		if l.isHeader && hasHeader {
			tables = append(tables, &Table{})
		}
		hasHeader = hasHeader || l.isHeader
		cells := splitAtPipes(l.text)
		for i, cell := range cells {
			cells[i] = plainText(markup, cell)
		}
		if err := tables[len(tables)-1].addRow(l.number, cells); err != nil {
			return err
		}
	}
	for _, isWanted := range []func(*Table) bool{(*Table).hasNumbers, (*Table).hasTimes} {
		if kept := slices.DeleteFunc(slices.Clone(tables), func(t *Table) bool { return !isWanted(t) }); len(kept) > 0 {
			tables = kept
		}
	}
	if len(tables) > 1 && tables[0].hasNumbers() {
		return fmt.Errorf("lines %d and %d both begin a table that may have the times; copy one into a file of its own",
			tables[0].Rows[0].Line, tables[1].Rows[0].Line)
	}
	t.Rows = tables[0].Rows
	t.keepProse(all)
	t.leaveOutEmptyColumns()
	return t.checkCounter()
}

func (t *Table) hasNumbers() bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool { return slices.ContainsFunc(r.cells, IsQuantity) })
}

// timeHeading matches the headings by which a reader finds times.
var timeHeading = regexp.MustCompile(`(?i)rtt|round.?trip|one.?way|latenc|delay|sync|flush|duration|^(time|from|src)\b`)

// hasTimes reports whether the header or a cell speaks of times, or the table is a matrix.
func (t *Table) hasTimes() bool {
	hasTimeUnit := func(cell string) bool {
		_, unit := Heading(cell)
		if n, ok := parse(cell); ok {
			unit = n.plainUnit()
		}
		return strings.HasSuffix(unit, "s")
	}
	for i, row := range t.Rows {
		isMatrixRow := i > 0 && row.Cell(0) != "" && slices.Contains(t.Rows[0].cells[1:], row.Cell(0))
		namesTimes := i == 0 && slices.ContainsFunc(row.cells, timeHeading.MatchString)
		if isMatrixRow || namesTimes || slices.ContainsFunc(row.cells, hasTimeUnit) {
			return true
		}
	}
	return false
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
