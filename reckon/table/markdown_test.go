package table

import (
	"fmt"
	"strings"
	"testing"
	"unicode"
)

func TestMarkdownForms(t *testing.T) {
	const (
		head = "| rtt | a b | c |\n"
		rule = "| --- | ---: | :-: |\n"
		body = "| a b | | 0.5 |\n| c | 1,234.5 | |\n"
		want = "rtt|a b|c\na b||0.5\nc|1234.5"
	)
	for name, content := range map[string]string{
		"plain":          head + rule + body,
		"no dashes":      head + body,
		"short dashes":   head + "|-|-|-|\n" + body,
		"no outer pipes": "rtt | a b | c\n---|---|---\na b | | 0.5\nc | 1,234.5",
		"Windows":        "\ufeff" + strings.ReplaceAll(head+rule+body, "\n", "\r\n"),
		"code fence":     "```markdown\n" + head + rule + body + "```\n",
		"indented":       "    " + strings.ReplaceAll(head+rule+body, "\n", "\n    "),
		"quoted":         "> " + strings.ReplaceAll(head+rule+body, "\n", "\n> "),
		"empty lines":    "\n" + strings.ReplaceAll(head+rule+body, "\n", "\n\n") + "---\n",
		"emphasis":       "| *rtt* | __a b__ | `c` |\n" + rule + "| **a b** | | **0.5** |\n| _c_ | 1,234.5 | |\n",
		"links":          "| rtt | [a b](b.md) | [**c**](#c \"title\") |\n" + rule + body,
		"HTML":           "| rtt | a<br>b | <b>c</b> |\n" + rule + "| a&nbsp;b | &nbsp; | 0\\.5 |\n| c | 1234.5 |\n",
		"decimal commas": head + rule + "| a b | | 0,5 |\n| c | 1.234,5 | |\n",
	} {
		if got, err := read(content); got != want || err != nil {
			t.Errorf("%s: got %q (%v), want %q", name, got, err, want)
		}
	}
}

func TestMarkdownKeepsEveryCellInItsPlace(t *testing.T) {
	const rule = "|---|---|\n"
	for content, want := range map[string]string{
		"| | a |\n" + rule + "| b | 1 |":                   "|a\nb|1",
		"| x | a |\n" + rule + "| b | 1 | 2 |":             "x|a\nb|1|2",
		"| x | a |\n" + rule + "| b \\| c | - |":           "x|a\nb | c|-",
		"| x | a_b_c |\n" + rule + "| 1. *b* | 2 |":        "x|a_b_c\n1. b|2",
		"| x | a |\n" + rule + "| b | 90<sup>1</sup> |":    "x|a\nb|90 1",
		"## One-way, in *s*\n| x | a |\n" + rule + "Note.": "One-way, in s\nNote.\nx|a",
		"# | a\n-|-\n- | -\n7 | 1":                         "#|a\n7|1",
		"# a | b\nx,a\nb,1":                                "x|a\nb|1",
		"| x | a |\n" + rule + "\n| y | b |\n" + rule:      "error: lines 2 and 5 are both below a header",
		"| x | a |\n" + rule + "| b | 1,234 |":             "error: line 3: cells are separated by |, and 1,234 is ambiguous",
		"| x | a |\n" + rule + "| b | &#27; |":             "error: line 3: ",
	} {
		got, err := read(content)
		if err != nil {
			got = fmt.Sprint("error: ", err)
		}
		if got != want && (err == nil || !strings.HasPrefix(got, want)) {
			t.Errorf("%q: got %q, want %q", content, got, want)
		}
	}
}

// FuzzMarkdown holds that whatever one cell contains, the cells after it stay in their columns and on their lines.
func FuzzMarkdown(f *testing.F) {
	for _, cell := range []string{"", "**a**", "[a](b", "`a", "<!--", `a\|b`, "&#10;", "- 1", "a|b\n---|---"} {
		f.Add(cell)
	}
	f.Fuzz(func(t *testing.T, cell string) {
		table, err := Read([]byte("| rtt | a | b |\n|---|---|---|\n| x | " + cell + " | 7 |\n| y | 8 | 9 |\n"))
		isOneCell := !strings.Contains(strings.ReplaceAll(cell, `\|`, ""), "|") &&
			!strings.ContainsFunc(cell, unicode.IsControl)
		if err != nil || !isOneCell {
			return
		}
		if rows := table.Rows; len(rows) != 3 || rows[1].Cell(2) != "7" || rows[2].Cell(1) != "8" || rows[2].Line != 4 {
			t.Errorf("with the cell %q: got %v, want 7 and 8 in their places", cell, rows)
		}
	})
}
