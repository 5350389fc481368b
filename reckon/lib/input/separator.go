package input

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// mostExamined bounds how many lines decide about the separator.
const mostExamined = 1000

// separator returns what separates the cells: of tab, semicolon and comma the one of which the most
// lines have the same number; 0 for a table of one column.
func separator(content string) rune {
	const tab, semicolon, comma = 0, 1, 2
	var same [3]map[int]int // by separator and number in a line, how many lines have it
	for i := range same {
		same[i] = map[int]int{}
	}
	lines := 0
	column := true
	quoted := false
	var firstFields []string // before the first comma of each line; "" for a number without one
	headed := false
	fractions := map[string]bool{}
	for line := range strings.Lines(content) {
		if strings.TrimSpace(line) == "" {
			continue
		}
		if lines++; lines > mostExamined {
			break
		}
		var n [3]int
		end := len(line)
		for i, b := range []byte(line) {
			switch {
			case b == '"':
				quoted = !quoted
			case quoted:
			case b == '\t':
				n[tab]++
			case b == ';':
				n[semicolon]++
			case b == ',':
				n[comma]++
			case b == '#' && (i == 0 || line[i-1] == ' '): // a comment
				end = i
			}
			if end < len(line) {
				break
			}
		}
		for i, k := range n {
			if k > 0 {
				same[i][k]++
			}
		}
		text := strings.TrimSpace(line[:end])
		switch _, number := parse(text); {
		case n[comma] > 0:
			column = column && number
			first, fraction, _ := strings.Cut(text, ",")
			firstFields = append(firstFields, first)
			fractions[fraction] = true
		case number:
			firstFields = append(firstFields, "")
		case text != "":
			headed = true
		}
	}
	best := rune(0)
	most := 0
	for i, c := range []rune{'\t', ';', ','} {
		for _, k := range same[i] {
			if k > most {
				best = c
				most = k
			}
		}
	}
	// In 1,5 2,5 3,5 a second column would measure nothing.
	evenSteps := headed && len(fractions) == 1
	if best == ',' && column && (evenSteps || !isCounter(firstFields)) { // all commas are in numbers: 12,3
		return 0
	}
	return best
}

// isCounter reports whether the fields number their lines: 1, 2, 3, perhaps with gaps. A few numbers
// can ascend by chance, so a short counter must begin at 0 or 1.
func isCounter(fields []string) bool {
	const long = 10
	last := -1
	steps := 0
	for i, field := range fields {
		n, err := strconv.Atoi(field)
		if err != nil || n <= last || (i == 0 && n > 1 && len(fields) < long) {
			return false
		}
		if i > 0 && n == last+1 {
			steps++
		}
		last = n
	}
	return steps > 0 && 2*steps >= len(fields)
}

// checkCounter refuses numbered lines below a single heading, which would name the counter and not the values.
func (t *Table) checkCounter() error {
	first := slices.IndexFunc(t.Rows, Row.hasNumber)
	if first < 1 || t.Rows[first-1].Len() > 1 {
		return nil
	}
	var fields []string
	wide := false
	for _, row := range t.Rows[first:min(len(t.Rows), first+mostExamined)] {
		if row.hasNumber() {
			fields = append(fields, row.Cell(0))
			wide = wide || Row{cells: row.cells[1:]}.hasNumber()
		}
	}
	if !wide || !isCounter(fields) {
		return nil
	}
	head := t.Rows[first-1]
	return fmt.Errorf("line %d: there is one heading, but the rows begin with a row number: "+
		"want a heading for each column, such as %.40q, or one number a line with a decimal point",
		head.Line, "n"+string(t.separator)+head.Cell(0))
}
