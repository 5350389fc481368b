package table

import (
	"fmt"
	"iter"
	"regexp"
	"strings"

	"github.com/reckon-bench/reckon/reckon/text"
)

// maxQuoted is how many characters of a line a warning quotes.
const maxQuoted = 200

// UnitWarnings returns a warning if any text in the file gives the column another unit than the one that was used, or
// if text outside the table has made latencies anything but milliseconds. Call it only if the column has bare numbers
// and no unit in its header. column and timed are as for TitleUnit, and heading is what the advice calls the column.
func (t *Table) UnitWarnings(column string, timed bool, heading, used string) []string {
	for l := range t.textLines() {
		for subject, unit := range namedUnits(singleSpaced(emphasis.Replace(l.Cell(0)))) {
			if unit == used || !describes(subject, unit, column, timed) {
				continue
			}
			advice := fmt.Sprintf(`write the unit in the table's header, "%s (%s)" or "%[1]s (%[3]s)"`,
				heading, unit, used)
			if unit == nanoseconds { // which no header may name
				advice = fmt.Sprintf("write the unit after each number, as in 90%s or 90%s", unit, used)
			}
			return []string{contradiction(l, "the numbers were read as "+used, advice)}
		}
	}
	if timed || used == "ms" {
		return nil
	}
	for _, l := range t.prose {
		for _, unit := range namedUnits(singleSpaced(emphasis.Replace(l.Cell(0)))) {
			if unit == used {
				advice := fmt.Sprintf(`write the unit in the table's header, "%s (%s)" or "%[1]s (ms)"`, heading, used)
				return []string{inference(l, used, advice)}
			}
		}
	}
	return nil
}

var (
	oneWayWord    = regexp.MustCompile(`(?i)\bone\PL?way\b`)
	roundTripWord = regexp.MustCompile(`(?i)\b(rtts?\b|round\PL?trip)`)
	emphasis      = strings.NewReplacer("*", "", "`", "", "_", " ")
)

// DirectionWarnings returns a warning with the advice if any text in the file names the other direction than the one
// that was used. Call it only if the table's header names none.
func (t *Table) DirectionWarnings(usedOneWay bool, advice string) []string {
	other, reading := oneWayWord, "round trips"
	if usedOneWay {
		other, reading = roundTripWord, "one-way delays"
	}
	for l := range t.textLines() {
		if other.MatchString(emphasis.Replace(l.Cell(0))) {
			return []string{contradiction(l, "the numbers were read as "+reading, advice)}
		}
	}
	return nil
}

// OneWayWarnings returns a warning with the advice if text outside the table says "one-way". Call it only if text has
// made the numbers one-way delays, and they would otherwise be round trips.
func (t *Table) OneWayWarnings(advice string) []string {
	for _, l := range t.prose {
		if oneWayWord.MatchString(emphasis.Replace(l.Cell(0))) {
			return []string{inference(l, "one-way delays", advice)}
		}
	}
	return nil
}

// inference returns the warning that a line outside the table has decided how it was read. It may be about other times.
func inference(l Row, reading, advice string) string {
	return fmt.Sprintf("line %d says %q, so the numbers were read as %s; %s",
		l.Line, text.Line(l.Cell(0), maxQuoted), reading, advice)
}

func contradiction(l Row, reading, advice string) string {
	return fmt.Sprintf("line %d says %q, but %s; %s", l.Line, text.Line(l.Cell(0), maxQuoted), reading, advice)
}

// textLines yields the text around the table and its comments, and then its titles and notes. Each is one cell.
func (t *Table) textLines() iter.Seq[Row] {
	return func(yield func(Row) bool) {
		for _, l := range t.prose {
			if !yield(l) {
				return
			}
		}
		for _, row := range t.Rows {
			// A row with a digit may have cells that only spaces separate.
			if row.Len() == 1 && !strings.ContainsAny(row.Cell(0), "0123456789") && !yield(row) {
				return
			}
		}
	}
}

// errorCell matches a spreadsheet's error at the start of a row, such as #N/A, #REF! or #DIV/0!.
var errorCell = regexp.MustCompile(`^(#N/[AD]|#NV|#[¡¿]?[\p{Lu}/0]{3,12}[!?]) *([,;\t\n]|$)`)

// RowWarnings returns a warning if there are BrokenRows.
func (t *Table) RowWarnings() []string {
	if len(t.BrokenRows) == 0 {
		return nil
	}
	first, more := t.BrokenRows[0], ""
	if n := len(t.BrokenRows) - 1; n > 0 {
		more = fmt.Sprintf(", with %d more", n)
	}
	return []string{fmt.Sprintf("line %d begins with the spreadsheet error %s, so the row was left out%s",
		first.Line, first.Cell(0), more)}
}

// Explain adds RowWarnings to an error about the table's rows, because a missing row may be its cause.
func (t *Table) Explain(err error) error {
	if warnings := t.RowWarnings(); err != nil && warnings != nil {
		return fmt.Errorf("%v; %s", err, warnings[0])
	}
	return err
}
