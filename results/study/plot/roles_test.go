package plot

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A cast has the leader and the target of a run; 0 for none.
type cast struct{ leader, target int }

// summarize gives five nodes a p50 of 3 ms as the leader, 250 ms as the target, and 4 ms otherwise.
func (c cast) summarize(s *results.Summary) {
	name := func(node int) string { return fmt.Sprint("n", node) }
	for node := 1; node <= 5; node++ {
		slice := results.Slice{Label: results.ByNode, Name: name(node)}
		p50 := 4.0
		if node == c.leader {
			p50 = 3
			role := results.Slice{Label: results.ByRole, Name: results.LeaderRole, Nodes: []string{name(node)}}
			s.Slices = append(s.Slices, role)
		}
		if node == c.target {
			p50, s.Injections = 250, []results.Injection{{Impaired: []string{name(node)}}}
		}
		slice.Latency.All = &results.Quantiles{N: 100, P50: p50}
		slice.Answers.All = &results.AnswerStats{Sent: 100}
		s.Slices = append(s.Slices, slice)
	}
}

func TestNodesAreSplitByRoleIfRepeatsDiffer(t *testing.T) {
	for want, repeats := range map[string][]cast{
		"n1 3, n2 250, n3 4, n4 4, n5 4":          {{1, 2}, {1, 2}},
		"leader 3, target 250, other followers 4": {{1, 2}, {1, 3}, {3, 1}},
		"leader and target 250, followers 4":      {{1, 1}, {2, 2}},
		"leader 3, followers 4":                   {{1, 0}, {2, 0}},
		"target 250, other nodes 4":               {{0, 1}, {0, 2}},
	} {
		run := func(i int) resultstest.ComparedRun { return resultstest.ComparedRun{Edit: repeats[i].summarize} }
		dir := resultstest.ComparedSide(t, t.TempDir(), "a", len(repeats), run)
		side, err := compare.LoadForFigures([]string{dir}, plotspec.SliceLabels(plotspec.Spec{X: "node"}), measure.All())
		require.NoError(t, err)
		s := sheetWith(t, side.Runs, "--x=node", "--panel=p50")
		var got []string
		for _, row := range s.tables[""][1:] {
			if got = append(got, row[0]+" "+row[5]); row[3] != fmt.Sprint(len(repeats)) {
				t.Errorf("%v: %s has %s values, want one for each run", repeats, row[0], row[3])
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%v: got %q, want %s", repeats, got, want)
		}
		if explained := strings.Contains(s.caption(), "by their role"); explained == slices.Contains(got, "n1 3") {
			t.Errorf("%v: the caption explains roles: %v", repeats, explained)
		}
	}
}
