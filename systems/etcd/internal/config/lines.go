package config

import (
	"index/suffixarray"
	"slices"
)

// A lineIndex finds parts of a text without searching all of it each time.
type lineIndex struct {
	text     *suffixarray.Index
	newlines []int // their offsets, in order
	found    map[string]int
}

func newLineIndex(text string) *lineIndex {
	x := &lineIndex{text: suffixarray.New([]byte(text)), found: map[string]int{"": 1}}
	x.newlines = x.text.Lookup([]byte("\n"), -1)
	slices.Sort(x.newlines)
	return x
}

// firstLine returns the number of the first line that has the part, or 0 if none does.
func (i *lineIndex) firstLine(part string) int {
	if line, ok := i.found[part]; ok {
		return line
	}
	if offsets := i.text.Lookup([]byte(part), -1); len(offsets) > 0 {
		before, _ := slices.BinarySearch(i.newlines, slices.Min(offsets))
		i.found[part] = before + 1
	}
	return i.found[part]
}
