package input

import (
	"fmt"
	"regexp"
)

// errorCell matches a spreadsheet's error at the start of a row, such as #N/A, #REF! or #DIV/0!.
var errorCell = regexp.MustCompile(`^(#N/[AD]|#NV|#[¡¿]?[\p{Lu}/0]{3,12}[!?]) *([,;\t\n]|$)`)

// RowWarnings returns a warning if there are BrokenRows.
func (t *Table) RowWarnings() []string {
	if len(t.BrokenRows) == 0 {
		return nil
	}
	first := t.BrokenRows[0]
	more := ""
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
