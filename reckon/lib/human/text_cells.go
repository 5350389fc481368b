package human

import (
	"strconv"
	"strings"
)

// Cell returns text that a spreadsheet does not take for a formula when it opens a table: with an
// apostrophe before it where it begins as one would. Numbers stay as they are.
func Cell(s string) string {
	if s == "" || !strings.ContainsRune("=+-@\t\r＝＋－＠", []rune(s)[0]) {
		return s
	}
	if _, err := strconv.ParseFloat(s, 64); err == nil {
		return s
	}
	return "'" + s
}

// Cells returns all texts as Cell does.
func Cells(all []string) []string {
	safe := make([]string, len(all))
	for i, s := range all {
		safe[i] = Cell(s)
	}
	return safe
}
