package input

import (
	"fmt"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/assert"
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
		"comment first":  "<!-- generated -->\n" + head + rule + body,
		"hidden row":     head + rule + body + "<!--\n| d | 1 | 2 |\n-->\n",
		"hidden table":   "<!--\n" + head + rule + body + "-->\n" + head + rule + body,
		"comment inside": head + rule + strings.Replace(body, "\n", "\n<!-- | d | 1 | 2 | -->\n", 1),
		"folded":         "<details>\n<summary>Links</summary>\n\n" + head + rule + body + "\n</details>\n",
		"pipes in text":  "## a | b\n[x](y) | [z](w)\n\n" + head + rule + body + "\nUse `ping -c 4 HOST | tail -1`.\n",
		"pipes in code":  head + rule + body + "\n```\nping HOST \\\n  | head | 4\n```\n",
		"rule below":     head + rule + body + "---\n",
		"list above":     "- 3 sites\n- 2024\n\n" + head + rule + body,
		"in a list":      "- Links:\n\n  " + strings.ReplaceAll(head+rule+body, "\n", "\n  "),
		"bare, in code":  "```\nrtt | a b | c\n---|---|---\na b | | 0.5\nc | 1,234.5\n```\nSee `a | b`.",
		"bare, in parts": "rtt | a b | c\n---|---|---\na b | | 0.5\n\nc | 1,234.5\n\nUp | down.",
		"decimal commas": head + rule + "| a b | | 0,5 |\n| c | 1.234,5 | |\n",
	} {
		got, err := read(content)
		assert.Equal(t, want, got, name)
		assert.NoError(t, err, name)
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
		"## One-way, in *s*\n| x | a |\n" + rule + "Note.": "x|a",
		"# | a\n-|-\n- | -\n7 | 1":                         "#|a\n7|1",
		"# a | b\nx,a\nb,1":                                "x|a\nb|1",
		"| x | a |\n" + rule + "| b | 1,234 |":             "error: line 3: cells are separated by |, and 1,234 is ambiguous",
		"| x | a |\n" + rule + "| b | &#27; |":             "error: line 3: ",
	} {
		got, err := read(content)
		if err != nil {
			got = fmt.Sprint("error: ", err)
		}
		if got != want {
			assert.Error(t, err, "%q", content)
			assert.True(t, strings.HasPrefix(got, want), "%q: got %q, want %q", content, got, want)
		}
	}
}

func TestTablesWithoutTimesAreLeftOut(t *testing.T) {
	const rule = "|-|-|\n"
	for times, want := range map[string]string{
		"| | a |\n" + rule + "| a | 1 |\n":        "|a\na|1",
		"| n | rtt |\n" + rule + "| b | 1 |\n":    "n|rtt\nb|1",
		"| n | x |\n" + rule + "| b | 1 ms |\n":   "n|x\nb|1ms",
		"| n | x (us) |\n" + rule + "| b | 1 |\n": "n|x (us)\nb|1",
	} {
		for _, other := range []string{
			"| site | owner |\n" + rule + "| us | Ada |\n", "| site | racks |\n|---|---|\n| a | 1,234 |\n",
			"| term | latency |\n" + rule + "| slow | high |\n",
		} {
			for _, page := range []string{times + "\n" + other, other + "\n## Links\n" + times} {
				got, err := read(page)
				assert.Equal(t, want, got, "%q", page)
				assert.NoError(t, err, "%q", page)
			}
		}
		got, err := read(times + "\n" + times)
		if assert.Error(t, err, "%q twice: %q", times, got) {
			assert.True(t, strings.HasPrefix(err.Error(), "lines 1 and 5 both"),
				"%q twice: got %q, %v, want a refusal", times, got, err)
		}
	}
}

// FuzzMarkdownText holds that no text around a table crashes the reader.
func FuzzMarkdownText(f *testing.F) {
	for _, text := range []string{"", "Units: us", "<!--", "```", "> - a\n\t\tb\n===", "a\n---", "[a]: b\n-"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, page := range []string{text + "\n|-", "| x | a |\n|---|---|\n| b | 1 |\n\n" + text} {
			if table, err := Read([]byte(page)); err == nil {
				_ = table.CheckUnit(Row{}, "", "rtt", "ms")
				_ = table.CheckDirection(Row{}, false, "")
			}
		}
	})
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
		rows := table.Rows
		if assert.Len(t, rows, 3, "with the cell %q: want 7 and 8 in their places", cell) {
			assert.Equal(t, "7", rows[1].Cell(2), "with the cell %q: want 7 and 8 in their places", cell)
			assert.Equal(t, "8", rows[2].Cell(1), "with the cell %q: want 7 and 8 in their places", cell)
			assert.Equal(t, 4, rows[2].Line, "with the cell %q: want 7 and 8 in their places", cell)
		}
	})
}
