package figure

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestWorstBarOfAPassIsWhatTheLegendCounts(t *testing.T) {
	var h history.History
	for _, outcome := range []history.Outcome{history.OK, history.Failed, history.Unknown} {
		for _, c1 := range []string{"success", "failed", "not completed", "absent"} {
			for _, c2 := range []string{"success", "failed", "absent"} {
				nodes := []history.PassNode{{Node: "c2", State: c2}, {Node: "c1", State: c1}}
				nodes = slices.DeleteFunc(nodes, func(n history.PassNode) bool { return n.State == "absent" })
				h.Passes = append(h.Passes, history.Pass{Command: "generate", Outcome: outcome, Nodes: nodes})
			}
		}
	}
	for _, pass := range check.PassOutcomeOf(&h) {
		bars := partOutcomes(pass, []string{"c1", "c2"})
		if slices.Max(bars) != pass.Outcome {
			t.Errorf("%+v: got the bars %v, want %v as the worst", pass.Record, bars, pass.Outcome)
		}
		onlyC1Failed := slices.Equal(pass.Parts, []check.PassOutcome{check.Passed, check.Failed})
		if onlyC1Failed && bars[1] != check.Passed {
			t.Errorf("%+v: got the bars %v, want that of c2 passed", pass.Record, bars)
		}
		pass.NeededHeal = true
		pass.Outcome = max(pass.Outcome, check.Incomplete)
		if bars := partOutcomes(pass, []string{"c1", "c2"}); slices.Contains(bars, check.Passed) {
			t.Errorf("%+v needed the heal: got the bars %v, want none passed", pass.Record, bars)
		}
	}
}
