package cli

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/mattn/go-runewidth"
	"golang.org/x/term"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// A Sized is a writer that knows the width of the terminal behind it.
type Sized struct {
	io.Writer
	Columns int // 0 if there is no terminal
}

// Columns returns the width of the terminal that out writes to. It returns 0 for a file or a pipe, whose lines have no
// limit.
func Columns(out io.Writer) int {
	switch out := out.(type) {
	case Sized:
		return out.Columns
	case *os.File:
		if term.IsTerminal(int(out.Fd())) {
			return width(out)
		}
	}
	return 0
}

// Printable is history.PrintableWriter, but keeps the width of out.
func Printable(out io.Writer) io.Writer { return Sized{history.PrintableWriter(out), Columns(out)} }

// Line prints the prefix and the text as one line. On a terminal, the text is wrapped beside the prefix.
func Line(out io.Writer, prefix, text string) {
	fmt.Fprintln(out, wrapAfter(prefix, printable(text), Columns(out)))
}

// wrapAfter returns the prefix and the text, which is wrapped beside it.
func wrapAfter(prefix, text string, width int) string {
	return prefix + wrap(text, runewidth.StringWidth(prefix), width)
}

// wrap breaks text that begins in the given column between its words, and indents the following lines to that column.
// A width of 0 is no limit.
func wrap(text string, column, width int) string {
	var b strings.Builder
	at := column
	spaces := -1
	for _, word := range splitWords(text) {
		if spaces++; word == "" {
			continue
		}
		length := runewidth.StringWidth(word)
		if b.Len() > 0 && width > 0 && at+spaces+length > width {
			at = 0
			spaces = max(0, min(column, width-length))
			b.WriteString("\n")
		}
		b.WriteString(strings.Repeat(" ", spaces) + word)
		at = at + spaces + length
		spaces = 0
	}
	return b.String()
}

// units are the words that stay on the line of the number before them.
var units = []string{"%", "s", "ms", "µs", "B", "kB", "MB", "GB"}

// splitWords splits the text at each space, except after the mark of a check and before a unit.
func splitWords(text string) (words []string) {
	for word := range strings.SplitSeq(text, " ") {
		isUnit := slices.Contains(units, strings.TrimRight(word, ".,;:)"))
		if last := len(words) - 1; last >= 0 && words[last] != "" && (isUnit || scorecard.IsMark(words[last])) {
			words[last] += " " + word
		} else {
			words = append(words, word)
		}
	}
	return words
}

// Truncate shortens the text to the width, and marks the cut.
func Truncate(text string, width int) string { return runewidth.Truncate(text, max(width, 1), "…") }

const (
	// minTextWidth is the narrowest column in which wrapped text is still easy to read.
	minTextWidth = 30
	// overflowIndent indents what does not fit beside the start of its row, relative to that start.
	overflowIndent = "    "
)

// Fit rewraps text that was laid out for a wider terminal, such as help. It keeps paragraphs, the descriptions beside
// flags or examples, and commands that can be pasted into a shell. A width of 0 is no limit.
func Fit(text string, width int) string {
	if width == 0 {
		return text
	}
	var fitted []string
	isTooWide := func(line string) bool { return runewidth.StringWidth(line) > width }
	for lines := strings.Split(text, "\n"); len(lines) > 0; {
		e, n := parseEntry(lines)
		if slices.ContainsFunc(lines[:n], isTooWide) {
			fitted = append(fitted, e.fit(width))
		} else {
			fitted = append(fitted, lines[:n]...)
		}
		lines = lines[n:]
	}
	return strings.Join(fitted, "\n")
}

// An entry is a paragraph, or an indented term such as a flag or a command, with its description.
type entry struct {
	indent, term string
	column       int // where the text begins
	text         string
}

// indentedLine matches an indent, a term and, after at least two spaces, its description.
var indentedLine = regexp.MustCompile(`^( +)(.*?)(?:  +(\S.*))?$`)

// parseEntry returns the entry that begins with the first line, and how many lines it has.
func parseEntry(lines []string) (e entry, n int) {
	switch m := indentedLine.FindStringSubmatch(lines[0]); {
	case lines[0] == "":
		return e, 1
	case m == nil:
		e.text = lines[0]
	case m[3] == "":
		return entry{indent: m[1], term: m[2]}, 1
	default:
		column := runewidth.StringWidth(strings.TrimSuffix(lines[0], m[3]))
		e = entry{indent: m[1], term: m[2], column: column, text: m[3]}
	}
	for n = 1; n < len(lines); n++ {
		more := strings.TrimLeft(lines[n], " ")
		if more == "" || len(lines[n])-len(more) != e.column || strings.HasPrefix(more, "- ") {
			break
		}
		e.text += " " + more
	}
	return e, n
}

// fit returns the entry within the width. A description that has too little room beside its term goes below it.
func (e entry) fit(width int) string {
	switch {
	case e.indent == "":
		return wrap(e.text, 0, width)
	case e.text == "" && strings.HasPrefix(e.term, "reckon "):
		return wrapCommand(e.indent, e.term, width)
	case e.text == "" && len(e.indent) > width-minTextWidth: // it describes the line above
		return wrapAfter("  "+overflowIndent, e.term, width)
	case e.text == "":
		return wrapAfter(e.indent, e.term, width)
	case e.column <= width-minTextWidth:
		return wrapAfter(runewidth.FillRight(e.indent+e.term, e.column), e.text, width)
	}
	term := entry{indent: e.indent, term: e.term}
	return term.fit(width) + "\n" + wrapAfter(e.indent+overflowIndent, e.text, width)
}

// shellWord matches an argument with its quoted parts, or a flag together with its value.
var shellWord = regexp.MustCompile(`(?:--[\w-]+ (?:[^\s'"-]|'[^']*'|"[^"]*"))?(?:'[^']*'|"[^"]*"|\S)*`)

// wrapCommand breaks a command between its arguments, with backslashes.
func wrapCommand(indent, command string, width int) string {
	const continued = ` \`
	if runewidth.StringWidth(indent+command) <= width {
		return indent + command
	}
	words := slices.DeleteFunc(shellWord.FindAllString(command, -1), func(w string) bool { return w == "" })
	return strings.Join(fillLines(words, " ", indent, indent+"  ", width-len(continued)), continued+"\n")
}

// fillLines joins the items into as few lines as fit the width, without breaking an item.
func fillLines(items []string, separator, firstIndent, indent string, width int) (lines []string) {
	for i, item := range items {
		switch last := len(lines) - 1; {
		case i == 0:
			lines = append(lines, firstIndent+item)
		case runewidth.StringWidth(lines[last]+separator+item) <= width:
			lines[last] += separator + item
		default:
			lines = append(lines, indent+item)
		}
	}
	return lines
}
