package matrix

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/syntax/wording"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// omissions are the combinations that a matrix lacks because of a flag that they do not take. Files rely on that, so
// they only get a note.
type omissions []omission

type omission struct {
	line  int    // of the entry that left it out
	text  string // the note, with %s for the arguments of the cells
	words string
	key   string // of an excluded cell without the flags that it does not take; "" for an included one
}

// addExcluded adds an excluded cell if each exclusion that matches it names a flag that it does not take. It removes
// such flags from the cell.
func (o *omissions) addExcluded(f *File, c *Cell, filter *flagFilter) {
	if c.Repeat > 1 {
		return
	}
	matching := slices.DeleteFunc(slices.Clone(f.exclude), func(w where) bool { return !w.matches(c) })
	removed := filter.removeUntaken(c)
	if slices.ContainsFunc(matching, func(w where) bool { return w.matches(c) }) {
		return
	}
	w := matching[0]
	i := slices.IndexFunc(w.terms, func(t term) bool { return removed[t.name] != nil })
	text := "exclude also leaves out cells that do not take " + w.terms[i].name +
		": %s; to keep them, name the arguments in the entry"
	*o = append(*o, omission{w.line, text, c.Words.String(), c.key()})
}

// addIncluded adds a cell of an include entry that equals an earlier one, once the flags are removed from it.
func (o *omissions) addIncluded(b product, c *Cell, removed plan.Flags) {
	if c.Repeat > 1 {
		return
	}
	entry := "the entry"
	if b.label != "" {
		entry = b.label
	}
	text := "include: " + strings.ReplaceAll(entry, "%", "%%") + " adds no run of %s, which does not take " +
		strings.Join(sortedKeys(removed), " or ") + ", and is otherwise in the matrix already"
	*o = append(*o, omission{line: b.line, text: text, words: c.Words.String()})
}

// maxNamedOmissions is how many combinations of arguments a note names.
const maxNamedOmissions = 3

// notes returns a note for each entry and reason. cells has the keys of the matrix's cells.
func (o omissions) notes(f *File, cells map[string]int) (notes []string) {
	type reason struct {
		line int
		text string
	}
	var reasons []reason
	words := map[reason][]string{}
	for _, one := range o {
		r := reason{one.line, one.text}
		if _, isKept := cells[one.key]; isKept || slices.Contains(words[r], one.words) { // kept by another value
			continue
		}
		if words[r] == nil {
			reasons = append(reasons, r)
		}
		words[r] = append(words[r], one.words)
	}
	for _, r := range reasons {
		named := wording.JoinFirst(words[r], min(len(words[r]), maxNamedOmissions))
		notes = append(notes, fmt.Sprintf("%s:%d: ", f.Name, r.line)+fmt.Sprintf(r.text, named))
	}
	return notes
}
