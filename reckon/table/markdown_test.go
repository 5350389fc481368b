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
		"## One-way, in *s*\n| x | a |\n" + rule + "Note.": "x|a",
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

func TestMarkdownCaptions(t *testing.T) {
	const table = "| x | a |\n|---|---|\n| b | 1 |\n"
	for _, tc := range []struct{ above, below, want string }{
		{"## One-way, in *s*\n", "", "One-way, in s"},
		{"RTT\n===\nIn seconds:\n\n", "", "RTT|In seconds:"},
		{"# In s\nIntro\n## Disks\nIn us\n### SSD\n## Links\nOne-way\n", "", "In s|Links|One-way"},
		{"Disks\n---\nIn us\n\nLinks\n---\n", "", "Links"},
		{"<!-- in us -->\n```\n# in us\n```\n", "", ""},
		{"", "Units: ms", "Units: ms"},
		{"", "\n*All delays are one-way.*", "All delays are one-way."},
		{"", "\nSource: ping\n\n(in μs)", "(in μs)"},
		{"", "\nAll values are in seconds, and our disks in us.", "All values are in seconds,"},
		{"", "\nTable 1: Our links in seconds", "Table 1: Our links in seconds"},
		{"", "\nTable 2 has our disks in seconds.", ""},
		{"", "\nOne-way delay is about half of this.", ""},
		{"", "\nThese are not one-way.", ""},
		{"", "\nLatency was back to normal in seconds.", ""},
		{"", "\n## Disks\n\nUnits: us", ""},
		{"", "\n## Units: us", ""},
	} {
		content := tc.above + table + tc.below
		got, err := Read([]byte(content))
		if err != nil {
			t.Errorf("%q: %v", content, err)
			continue
		}
		captions := strings.ReplaceAll(shown(&Table{Rows: got.Captions}), "\n", "|")
		if captions != tc.want || shown(got) != "x|a\nb|1" {
			t.Errorf("%q: got the captions %q and the rows %q, want %q", content, captions, shown(got), tc.want)
		}
	}
}

// FuzzMarkdownText holds that no text in another section changes a table's captions, and that none crashes the reader.
func FuzzMarkdownText(f *testing.F) {
	for _, text := range []string{"", "Units: us", "<!--", "```", "> - a\n\t\tb\n===", "a\n---", "[a]: b\n-"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if above, err := Read([]byte(text + "\n|-")); err == nil {
			above.UnitWarnings("latency", false, "rtt", "ms")
			above.DirectionWarnings(false, "")
		}
		table, err := Read([]byte("| x | a |\n|---|---|\n| b | 1 |\n\n## Other\n" + text))
		if err == nil && len(table.Captions) > 0 {
			t.Errorf("with the text %q: got the captions %v, want none", text, table.Captions)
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
		if rows := table.Rows; len(rows) != 3 || rows[1].Cell(2) != "7" || rows[2].Cell(1) != "8" || rows[2].Line != 4 {
			t.Errorf("with the cell %q: got %v, want 7 and 8 in their places", cell, rows)
		}
	})
}

func TestOnlyAnUnusualUnitFromProseGetsAWarning(t *testing.T) {
	for _, tc := range []struct {
		caption, used string
		timed, want   bool
	}{
		{"Round trips in microseconds.", "us", false, true},
		{"Round trips in milliseconds.", "ms", false, false},
		{"Times in seconds.", "s", true, false},
	} {
		table, err := Read([]byte("| x | a |\n|---|---|\n| b | 1 |\n\n" + tc.caption + "\n"))
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(table.UnitWarnings("latency", tc.timed, "rtt", tc.used), "\n")
		if strings.Contains(got, tc.caption) != tc.want {
			t.Errorf("%q: got %q, want a warning that quotes it: %v", tc.caption, got, tc.want)
		}
	}
}
