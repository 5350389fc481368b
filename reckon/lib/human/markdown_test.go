package human

import "testing"

func TestTable(t *testing.T) {
	table := NewMarkdownTable("fault", "runs", "")
	table.AlignRight(1)
	table.AddRow(MarkdownCode("kill"), "12", "**failed**")
	table.AddRow("pause", "3", "")
	const want = "| fault | runs |  |\n" +
		"| --- | ---: | --- |\n" +
		"| `kill` | 12 | **failed** |\n" +
		"| pause | 3 |  |\n"
	if got := table.String(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestCellsCannotEndTheirColumnOrRow(t *testing.T) {
	for cell, want := range map[string]string{
		"a|b":                   `a\|b`,
		"a\nb\r\nc\rd":          "a b c d",
		MarkdownCode("on|off"):  "`on\\|off`",
		MarkdownText(`a\|b`):    `a\\\|b`,
		MarkdownText(`C:\dir\`): `C:\\dir\\`,
	} {
		table := NewMarkdownTable(cell)
		table.AddRow(cell)
		row := "| " + want + " |\n"
		if got := table.String(); got != row+"| --- |\n"+row {
			t.Errorf("%q: got\n%swant the row %s", cell, got, row)
		}
	}
}

func TestAddRowCopiesItsCells(t *testing.T) {
	table := NewMarkdownTable("n")
	cells := []string{"1"}
	table.AddRow(cells...)
	cells[0] = "2"
	if got, want := table.String(), "| n |\n| --- |\n| 1 |\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestText(t *testing.T) {
	for text, want := range map[string]string{
		"etcd@v3.5 --rate=10 (50 % > 2 µs)": "etcd@v3.5 --rate=10 (50 % > 2 µs)",
		"*a* _b_ ~c~ $d$ `e`":               "\\*a\\* \\_b\\_ \\~c\\~ \\$d\\$ \\`e\\`",
		"![a](b.png)":                       `!\[a\](b.png)`,
		"<b> &lt;":                          "&lt;b> &amp;lt;",
		`\*`:                                `\\\*`,
		"panic:\n\tmain.go":                 "panic:  main.go",
		"\x1b[1m\xff":                       `\\x1b\[1m\\xff`,
	} {
		if got := MarkdownText(text); got != want {
			t.Errorf("Text(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestCode(t *testing.T) {
	for text, want := range map[string]string{
		"":         "",
		"a_b <*>":  "`a_b <*>`",
		"a`b":      "``a`b``",
		"a``b`c":   "```a``b`c```",
		"`date`":   "`` `date` ``",
		"a\nb\x1b": "`a b\\x1b`",
	} {
		if got := MarkdownCode(text); got != want {
			t.Errorf("Code(%q) = %q, want %q", text, got, want)
		}
	}
}
