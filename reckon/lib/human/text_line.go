package human

import "strings"

// Line returns the text on one line, with single spaces, cut to so many characters.
func Line(s string, most int) string {
	s = strings.Join(strings.Fields(s), " ")
	if r := []rune(s); len(r) > most {
		return string(r[:most-1]) + "…"
	}
	return s
}
