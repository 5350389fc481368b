package report

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestJUnitHasTheWarnings(t *testing.T) {
	const warning = "warning: the run was disturbed"
	for _, verdict := range []results.Status{results.StatusValid, results.StatusInconclusive, results.StatusInvalid} {
		for want, warnings := range [][]results.WarningKind{nil, {results.WarnStarved}} {
			s := results.Summary{
				Verdict: verdict, Answer: "A headline.", Findings: results.Findings{WarningKinds: warnings},
			}
			c := index.Cells([]*matrix.Cell{{Name: "c"}})[0]
			c.State, c.Outcome = index.Finished, index.Judge(c, s)
			ofMatrix, err := jUnit(&index.Index{Cells: []*index.Cell{c}})
			require.NoError(t, err)
			ofRun, err := SingleJUnit(s, time.Time{})
			require.NoError(t, err)
			for _, text := range [][]byte{ofMatrix, ofRun} {
				if got := min(1, bytes.Count(text, []byte(warning))); got != want {
					t.Errorf("%s with %v: got %d warnings, want %d:\n%s", verdict, warnings, got, want, text)
				}
			}
		}
	}
}

func TestJUnitGate(t *testing.T) {
	for _, tc := range []struct {
		regressions, starved int
		failure, hasError    bool
	}{{0, 0, false, false}, {1, 0, true, false}, {0, 1, false, true}, {1, 1, true, false}} {
		b := &index.Baseline{Gate: true, Regressions: tc.regressions, Starved: tc.starved}
		got := NewSuite(&index.Index{Baseline: b}).Cases[0]
		assert.Equal(t, tc.failure, got.Failure != nil, "%+v", tc)
		assert.Equal(t, tc.hasError, got.Error != nil, "%+v", tc)
	}
}

func TestJUnitSkipsAGateThatComparedNothing(t *testing.T) {
	for name, tc := range map[string]struct {
		baseline index.Baseline
		skipped  bool
	}{
		"a first night":              {index.Baseline{WithoutHistory: 1}, true},
		"only reported measures":     {index.Baseline{Changes: []index.Change{{Advisory: true}}}, true},
		"a comparison":               {index.Baseline{Changes: []index.Change{{}}}, false},
		"a history that is unusable": {index.Baseline{Unusable: []string{"outage"}}, false},
	} {
		tc.baseline.Gate = true
		if got := NewSuite(&index.Index{Baseline: &tc.baseline}).Cases[0].Skipped != nil; got != tc.skipped {
			t.Errorf("%s: got skipped %t, want %t", name, got, tc.skipped)
		}
	}
}

func TestCellsThatDidNotPassComeFirst(t *testing.T) {
	x := varied()
	x.Notes = []string{"a note of the matrix"}
	x.Baseline = &index.Baseline{Gate: true, Matrices: 3, Notes: []string{"a note of the gate"}}
	for name, render := range map[string]func(*index.Index) ([]byte, error){"page": plainPage, "summary": plainMarkdown} {
		text, err := render(x)
		require.NoError(t, err)
		before, after, _ := strings.Cut(string(text), "Not passed")
		for _, later := range []string{"a note of the gate", "a note of the matrix", "exit status 3"} {
			assert.NotContains(t, before, later, "%s: want it after", name)
			assert.Contains(t, after, later, "%s: want it after", name)
		}
	}
}
