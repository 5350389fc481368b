package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestAWarningIsNotRepeatedAsANote(t *testing.T) {
	s := results.Summary{Notes: []string{"left out", "on tmpfs"}, Warnings: []string{"left out"}}
	if rows := noteRows(run{Summary: &s}); len(rows) != 1 || rows[0].Detail != "on tmpfs" {
		t.Errorf("got %+v, want only the note on tmpfs", rows)
	}
}
