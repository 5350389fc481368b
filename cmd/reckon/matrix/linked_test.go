package matrix

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/scorecard"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// These runs have no record, so each gets its stored result in place of figures.
func TestOnlyWorseAndUndecidedRunsLoseTheirStubs(t *testing.T) {
	cells := t.TempDir()
	for _, tc := range []struct {
		change index.Change
		want   bool
	}{
		{index.Change{Cell: "worse", Regression: true}, true},
		{index.Change{Cell: "undecided", State: index.ChangeUndecided, Unknown: true}, true},
		{index.Change{Cell: "same", State: index.ChangePassed}, false},
	} {
		path := filepath.Join(cells, tc.change.Cell)
		resultstest.ComparedRun{}.Write(t, path)
		run, err := results.Open(path)
		if err == nil {
			err = scorecard.WritePlaceholder(run, results.Summary{})
		}
		if err == nil {
			err = drawLinkedRun(path, tc.change)
		}
		require.NoError(t, err)
		page, err := os.ReadFile(run.Path(results.ReportFile))
		got := bytes.Contains(page, []byte(`aria-label="Scorecard"`))
		assert.Equal(t, tc.want, got, tc.change.Cell)
		assert.NoError(t, err, tc.change.Cell)
	}
}
