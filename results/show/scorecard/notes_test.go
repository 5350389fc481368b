package scorecard

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
)

func TestAWarningIsNotRepeatedAsANote(t *testing.T) {
	s := results.Summary{Notes: []string{"left out", "on tmpfs"}, Warnings: []string{"left out"}}
	rows := noteRows(run{Summary: &s})
	if assert.Len(t, rows, 1, "want only the note on tmpfs") {
		assert.Equal(t, "on tmpfs", rows[0].Detail, "want only the note on tmpfs")
	}
}
