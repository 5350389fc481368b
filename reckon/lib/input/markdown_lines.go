package input

import (
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/text"
)

// A line is a line of a Markdown file, without its indentation and the marks of a quotation.
type line struct {
	number   int
	text     string
	block    block
	isHeader bool // the dashes below a header follow it
}

// A block is the kind of Markdown block to which a line belongs.
type block int

const (
	inText block = iota
	inTable
	inCode
	inComment
)

// isRow reports whether the line is a row of the table. People also put tables into code blocks, leave out the dashes,
// or interrupt them with empty lines. Markdown sees no table there, so such rows are known by their form.
func (l line) isRow() bool {
	switch {
	case !strings.Contains(l.text, pipe):
		return false
	case l.block == inTable, l.isHeader, strings.HasPrefix(l.text, pipe):
		return true
	}
	return !strings.HasPrefix(l.text, "#") && slices.ContainsFunc(splitAtPipes(l.text), func(cell string) bool {
		n, ok := parse(strings.Trim(cell, " \t*_`"))
		return ok && !strings.Contains(n.unit, " ")
	})
}

// visibleLines returns the lines that may have rows. It leaves out comments, empty lines and rules,
// and also code blocks if there is a table outside them.
func visibleLines(all []line) []line {
	hasTable := slices.ContainsFunc(all, func(l line) bool { return l.block == inTable })
	all = slices.DeleteFunc(slices.Clone(all), func(l line) bool {
		return l.block == inComment || (l.block == inCode && hasTable) || strings.Trim(l.text, "-=* \t") == ""
	})
	isFirst := true // in later rows, single dashes may be missing values
	for i, l := range all {
		if i > 0 && isDelimiterRow(l.text) && (isFirst || strings.Contains(l.text, "--")) {
			all[i-1].isHeader = true
			isFirst = false
		}
	}
	return all
}

// parseLines returns all lines with their blocks.
func parseLines(content string) (all []line) {
	var starts []int // of the lines, in bytes
	offset := 0
	for raw := range strings.Lines(content) {
		all = append(all, line{number: len(all) + 1, text: strings.TrimRight(strings.TrimLeft(raw, "> \t"), "\n")})
		starts = append(starts, offset)
		offset += len(raw)
	}
	linesOf := func(segments []text.Segment) []line {
		if len(segments) == 0 {
			return nil
		}
		first, _ := slices.BinarySearch(starts, segments[0].Start+1)
		last, _ := slices.BinarySearch(starts, segments[len(segments)-1].Start+1)
		return all[first-1 : last]
	}
	_ = ast.Walk(parser.New().Parse([]byte(content)), func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch node := node.(type) {
		case *ast.Paragraph:
			markTable(linesOf(node.Source()))
		case *ast.Heading: // a rule directly below a table makes it a heading
			markTable(linesOf(node.Source()))
		case *ast.CodeBlock:
			setBlock(linesOf(node.Value.Segments()), inCode)
		case *ast.HTMLBlock:
			if node.HTMLBlockKind == ast.HTMLBlockKind2 {
				setBlock(linesOf(node.Value.Segments()), inComment)
			}
		}
		return ast.WalkContinue, nil
	})
	return all
}

// markTable marks the table in a paragraph. As on GitHub, it runs from the line above the dashes to the end. goldmark's
// own extension is not used, because it fills every row up to the header's width, so that a small file could exhaust
// the memory.
func markTable(paragraph []line) {
	dashes := slices.IndexFunc(paragraph, func(l line) bool { return isDelimiterRow(l.text) })
	if dashes < 1 {
		return
	}
	setBlock(paragraph[dashes-1:], inTable)
	paragraph[dashes-1].isHeader = true
}

func setBlock(lines []line, b block) {
	for i := range lines {
		lines[i].block = b
	}
}
