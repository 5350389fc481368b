package launch

import (
	"fmt"
	"io"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// NoteDifferences says in what the plan, which repeats a stored run, is another experiment than that was.
func NoteDifferences(w io.Writer, run results.PlanFile, p *plan.Plan) {
	conditions.WarnOfOtherLoad(w, run)
	for _, sentence := range run.Differences(p) {
		fmt.Fprintln(w, "note:", history.Printable(sentence))
	}
}
