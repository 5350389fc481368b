package apprecord

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/reckon-bench/reckon/reckon/admin"
)

// ChangeKeys is the step that runs --app-change.
const ChangeKeys admin.Step = "changing keys"

// The lines that differ are in the file DiffFile, in the directory ScratchName of the run's private data.
const ViewScratchName, DiffFile = "view", "diff.txt"

// A ViewRecorder is the sorted lines of what --app-view printed. Lists often come in the order of a map, or of their history.
type ViewRecorder []viewLine

// A viewLine is compared by its sorted words, because it may hold a whole list, as compact JSON does.
type viewLine struct{ text, words string }

func newLine(text string) viewLine {
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`,;:=|"'()[]{}`, r) }
	return viewLine{text, strings.Join(slices.Sorted(strings.FieldsFuncSeq(text, isSeparator)), " ")}
}

func compareWords(a, b viewLine) int { return strings.Compare(a.words, b.words) }

func (v ViewRecorder) sortedTexts() (texts []string) {
	for _, l := range v {
		texts = append(texts, l.text)
	}
	slices.Sort(texts)
	return texts
}

// NewView returns the view of a command's output. A failure such as "exit status 1" is one more line, because a file or
// an entry may rightly be missing.
func NewView(output, failure string) (v ViewRecorder) {
	for text := range strings.Lines(output) {
		if l := newLine(strings.TrimSpace(text)); l.words != "" {
			v = append(v, l)
		}
	}
	if failure != "" {
		v = append(v, newLine("("+failure+")"))
	}
	slices.SortFunc(v, compareWords)
	return v
}

// Equal reports whether both views have the same lines, equally often.
func (v ViewRecorder) Equal(other ViewRecorder) bool {
	return slices.CompareFunc(v, other, compareWords) == 0
}

// without returns the lines that other lacks.
func (v ViewRecorder) without(other ViewRecorder) (rest ViewRecorder) {
	for _, l := range v {
		i, found := slices.BinarySearchFunc(other, l, compareWords)
		if found {
			other = other[i+1:]
		} else {
			rest = append(rest, l)
		}
	}
	return rest
}

// A ViewComparer collects the views of one instance. Its times count from the run's epoch.
type ViewComparer struct {
	// Old has a few views from just before the restart. Any of them may match, because a program that reloads its data
	// can be without it for a moment. There must be at least one.
	Old []ViewRecorder

	fresh                      ViewRecorder
	firstAt, changedAt, lastAt time.Duration // of the fresh views
}

// AddFresh adds a view of the restarted instance, and reports whether the old instance had the same.
func (c *ViewComparer) AddFresh(v ViewRecorder, at time.Duration) bool {
	if c.firstAt == 0 {
		c.firstAt = at
		c.changedAt = at
	}
	if !v.Equal(c.fresh) {
		c.changedAt = at
	}
	c.fresh = v
	c.lastAt = at
	return slices.ContainsFunc(c.Old, v.Equal)
}

// differences returns the lines that only the old instance had, and those that only the fresh one has.
func (c *ViewComparer) differences() (stale, missing []string) {
	if c.firstAt == 0 || slices.ContainsFunc(c.Old, c.fresh.Equal) {
		return nil, nil
	}
	old := c.Old[len(c.Old)-1]
	return old.without(c.fresh).sortedTexts(), c.fresh.without(old).sortedTexts()
}

// Comparison returns the result. A fresh view is a reference only if it stayed the same for the second half of the
// wait.
func (c *ViewComparer) Comparison(instance string) ViewComparison {
	stale, missing := c.differences()
	result := ViewComparison{Instance: instance, Stale: len(stale), Missing: len(missing)}
	switch {
	case c.firstAt == 0:
		result.Obstacle = "it had no view after its restart"
	case result.differs() && c.changedAt >= (c.firstAt+c.lastAt)/2:
		result.Obstacle = "its view keeps changing"
	}
	return result
}

// Diff lists the lines that differ, or returns "" if none does. It may hold values.
func (c *ViewComparer) Diff(instance string) string {
	stale, missing := c.differences()
	if len(stale)+len(missing) == 0 {
		return ""
	}
	var text strings.Builder
	fmt.Fprintf(&text, "the view of %s before (-) and after (+) its restart:\n", instance)
	for len(stale)+len(missing) > 0 { // in one order, so that a key's old and new values are neighbours
		if len(missing) == 0 || (len(stale) > 0 && stale[0] < missing[0]) {
			fmt.Fprintln(&text, "  -", stale[0])
			stale = stale[1:]
		} else {
			fmt.Fprintln(&text, "  +", missing[0])
			missing = missing[1:]
		}
	}
	return text.String()
}
