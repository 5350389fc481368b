// Package input reads tables as people have them: saved by a spreadsheet or written by a program.
// Cells are separated by commas, semicolons or tabs, or as in Markdown, in any encoding that human.DecodeText reads.
// Empty rows and columns, comments and the padding of cells are left out. What is ambiguous, and what is
// no such table, is refused with its cause.
//
// Numbers may have any usual decimal sign. Only the header and the cells state a unit or a direction. Titles, comments
// and the text around a Markdown table state nothing, but CheckUnit and CheckDirection refuse a table that they
// contradict.
//
// ReadYAML explains the errors of a YAML file in the terms of that file.
package input

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A Table has the rows of a file, without those that are empty.
type Table struct {
	Rows []Row
	// BrokenRows begin with a spreadsheet's error such as #N/A, and have only that cell. They are not among Rows.
	BrokenRows []Row

	prose     []Row // all comments, and all lines around a Markdown table, each as one cell
	separator rune  // of cells; 0 in a table of one column
	plain     bool  // numbers have decimal points, and nothing between thousands
}

// A Row is a row with its line in the file, from 1.
type Row struct {
	Line  int
	cells []string
}

// Cell returns the i-th cell from 0, "" where the row has none.
func (r Row) Cell(i int) string {
	if i >= len(r.cells) {
		return ""
	}
	return r.cells[i]
}

// Len returns the number of cells up to the last that is not empty.
func (r Row) Len() int { return len(r.cells) }

func (r Row) hasNumber() bool {
	return slices.ContainsFunc(r.cells, func(cell string) bool {
		_, ok := parse(cell)
		return ok
	})
}

// Open reads the table that the value of a flag means: the file of that name or, as recorded plans
// have it, a table on one line, with ; for the ends of its rows, commas and decimal points.
func Open(value string, limit int64) (*Table, error) {
	if Inline(value) {
		t := &Table{separator: ',', plain: true}
		return t, t.read(strings.ReplaceAll(value, ";", "\n"))
	}
	b, err := flags.ReadFile(value, limit)
	if err != nil {
		return nil, err
	}
	return Read(b)
}

// Inline reports whether the value of a flag is a table on one line, not the name of a file.
func Inline(value string) bool {
	if !strings.Contains(value, ";") {
		return false
	}
	_, err := os.Stat(value)
	return err != nil
}

// others are what files begin with that hold a table in another form.
var others = []struct{ begin, is string }{
	{"PK\x03\x04", "a spreadsheet's own file: save it as CSV"},
	{"\xD0\xCF\x11\xE0", "a spreadsheet's own file: save it as CSV"},
	{"\x1F\x8B", "compressed: unpack it first"},
}

func anotherKind(s string) error {
	for _, o := range others {
		if strings.HasPrefix(s, o.begin) {
			return errors.New("this is " + o.is)
		}
	}
	return nil
}

// Read reads the content of a file.
func Read(b []byte) (*Table, error) {
	if err := anotherKind(string(b[:min(len(b), 8)])); err != nil {
		return nil, err
	}
	decoded, err := human.DecodeText(b)
	if err != nil {
		return nil, err
	}
	content := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(decoded))
	begin := strings.TrimSpace(content[:min(len(content), 1<<10)])
	if err := anotherKind(begin); err != nil {
		return nil, err
	}
	t := &Table{}
	if isMarkdown(content) {
		t.separator = '|'
		return t, t.readMarkdown(content)
	}
	if strings.HasPrefix(begin, "<") {
		return nil, errors.New("this is a web page: copy the table into a spreadsheet, and save that as CSV")
	}
	if first, rest, _ := strings.Cut(content, "\n"); len(first) == 5 && strings.HasPrefix(first, "sep=") { // for spreadsheets
		t.separator = rune(first[4])
		content = "\n" + rest
	} else {
		t.separator = separator(content)
	}
	return t, t.read(content)
}

// read adds the rows of the text, whose lines end with \n.
func (t *Table) read(content string) error {
	r := csv.NewReader(strings.NewReader(content))
	r.Comma = t.separator
	r.Comment = '#'
	r.FieldsPerRecord = -1
	if t.separator == 0 {
		r.Comma = '\x1F' // which no cell may contain
	}
	r.TrimLeadingSpace = !unicode.IsSpace(r.Comma)
	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if p, ok := errors.AsType[*csv.ParseError](err); ok {
			return fmt.Errorf("line %d: %w", p.Line, p.Err)
		} else if err != nil {
			return err
		}
		line, _ := r.FieldPos(0)
		if t.separator == 0 {
			cells[0], _, _ = strings.Cut(cells[0], "#") // as programs that print one number a line have it
		}
		if err := t.addRow(line, cells); err != nil {
			return err
		}
	}
	t.leaveOutEmptyColumns()
	t.keepComments(content)
	return t.checkCounter()
}

// addRow cleans the cells, and adds them as a row unless all are empty.
func (t *Table) addRow(line int, cells []string) (err error) {
	last := 0
	for i, c := range cells {
		if cells[i], err = cleanCell(c); err != nil {
			return fmt.Errorf("line %d: %w", line, err)
		}
		if cells[i] != "" {
			last = i + 1
		}
	}
	if last > 0 && !strings.HasPrefix(cells[0], "```") { // around what is copied from a web page
		t.Rows = append(t.Rows, Row{line, cells[:last]})
	}
	return nil
}

// keepComments keeps the comments, and the broken rows, which look like comments.
func (t *Table) keepComments(content string) {
	n := 0
	for line := range strings.Lines(content) {
		n++
		_, comment, ok := strings.Cut(line, "#")
		if !ok {
			continue
		}
		if t.separator == 0 { // read also takes a cell in quotes for a comment
			line = strings.TrimLeft(strings.ReplaceAll(line, `"`, ""), " ")
		}
		if m := errorCell.FindStringSubmatch(line); m != nil {
			t.BrokenRows = append(t.BrokenRows, Row{n, []string{m[1]}})
			continue
		}
		t.prose = append(t.prose, Row{n, []string{strings.Trim(comment, "# \t\n")}})
	}
}

func (t *Table) leaveOutEmptyColumns() {
	var used []bool // by column
	for _, row := range t.Rows {
		for len(used) < row.Len() {
			used = append(used, false)
		}
		for i, c := range row.cells {
			used[i] = used[i] || c != ""
		}
	}
	for n, row := range t.Rows {
		kept := row.cells[:0]
		for i, c := range row.cells {
			if used[i] {
				kept = append(kept, c)
			}
		}
		t.Rows[n].cells = kept
	}
}

// cleanCell returns the cell with single spaces between its words, and accents as keyboards type them.
func cleanCell(cell string) (string, error) {
	cell = norm.NFC.String(singleSpaced(cell))
	for _, r := range cell {
		if unicode.IsControl(r) {
			return "", fmt.Errorf("%q: a cell must not contain control characters", cell)
		}
	}
	return cell, nil
}

func singleSpaced(s string) string { return strings.Join(strings.Fields(s), " ") }

// Missing reports whether the cell says that there is no value.
func Missing(cell string) bool {
	switch strings.ToLower(cell) {
	case "", "-", "–", "—", "−", "n/a", "#n/a", "na", "nan", "null":
		return true
	}
	return false
}
