package site

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
)

func TestTheListOfRunsBeginsWithTheLatestVerdicts(t *testing.T) {
	matrix := func(name, gated, reason string) *archive.Matrix {
		return &archive.Matrix{
			Name: name, Gated: gated, Reason: reason, Verdict: results.StatusValid, Outcome: results.StatusInvalid,
		}
	}
	x := &archive.Index{Matrices: []*archive.Matrix{
		matrix("a.yaml", "", "shown: the newest"),
		matrix("a.yaml", "p99", "shown: the latest night"),
		matrix("study.yaml", "", "hidden: no night"),
		matrix("b.yaml", "p99", "shown: another file"),
		matrix("a.yaml", "p99", "hidden: an older night"),
	}}
	for _, static := range []bool{false, true} {
		s := newSheet("Runs", "runs", static)
		s.list(x, archive.Query{}, 1)
		content, err := s.render()
		require.NoError(t, err)
		above, _, _ := strings.Cut(string(content), "<form")
		for text, want := range map[string]int{"shown: ": 3, "hidden: ": 0, `"word">failed<`: 3} {
			if got := strings.Count(above, text); got != want {
				t.Errorf("static=%t: got %q %d times above the list, want %d", static, text, got, want)
			}
		}
	}
}
