package human

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
)

// This file writes tables in GitHub Flavored Markdown.
//
// The cells of a [Table] are Markdown. Pass text from a user, a log or a store through [Text] or [Code] first.

// A MarkdownTable has a row of headings and any number of other rows.
type MarkdownTable struct {
	headings   []string
	delimiters []string // the row below the headings, which sets each column's alignment
	rows       [][]string
}

// NewMarkdownTable returns a table with these headings and no rows.
func NewMarkdownTable(headings ...string) *MarkdownTable {
	return &MarkdownTable{headings: headings, delimiters: slices.Repeat([]string{"---"}, len(headings))}
}

// AlignRight aligns the given columns to the right. The first column is 0.
func (t *MarkdownTable) AlignRight(columns ...int) {
	for _, c := range columns {
		t.delimiters[c] = "---:"
	}
}

// AddRow appends a row, which should have one cell for each heading.
func (t *MarkdownTable) AddRow(cells ...string) {
	t.rows = append(t.rows, slices.Clone(cells))
}

// String returns the table, with a newline after each row. It escapes pipes and replaces line breaks, so that no cell
// can end its column or its row.
func (t *MarkdownTable) String() string {
	var b strings.Builder
	for _, row := range slices.Concat([][]string{t.headings, t.delimiters}, t.rows) {
		for _, cell := range row {
			b.WriteString("| " + strings.ReplaceAll(oneLine(cell), "|", `\|`) + " ")
		}
		b.WriteString("|\n")
	}
	return b.String()
}

// escaper escapes the characters that start inline markup. On GitHub, $ starts a formula.
var escaper = strings.NewReplacer(
	`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "~", `\~`, "$", `\$`, "[", `\[`, "]", `\]`,
	"<", "&lt;", "&", "&amp;",
)

// MarkdownText returns inline Markdown that renders as s, on one line. Control characters are shown as Go escapes.
func MarkdownText(s string) string {
	return escaper.Replace(history.Printable(oneLine(s)))
}

// MarkdownTexts applies [Text] to each string.
func MarkdownTexts(all ...string) []string {
	escaped := make([]string, len(all))
	for i, s := range all {
		escaped[i] = MarkdownText(s)
	}
	return escaped
}

// MarkdownCode is like [Text], but returns a code span. It returns "" for "", because a code span cannot be empty.
func MarkdownCode(s string) string {
	if s == "" {
		return ""
	}
	s = history.Printable(oneLine(s))
	fence := "`"
	for strings.Contains(s, fence) {
		fence += "`"
	}
	if strings.HasPrefix(s, "`") || strings.HasSuffix(s, "`") {
		s = " " + s + " " // separates the backtick from the fence; renderers remove both spaces
	}
	return fence + s + fence
}

var lineBreaks = strings.NewReplacer("\r\n", " ", "\n", " ", "\r", " ", "\t", " ")

// oneLine replaces each line break and tab with a space.
func oneLine(s string) string { return lineBreaks.Replace(s) }
