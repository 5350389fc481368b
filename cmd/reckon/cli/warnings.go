package cli

import (
	"fmt"
	"io"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

// PlanWarnings prints the warnings of the plans, each once. A command calls it before its first run.
func PlanWarnings(out io.Writer, plans ...*plan.Plan) {
	printed := map[string]bool{}
	for _, p := range plans {
		for _, warning := range preview.AllWarnings(p) {
			if !printed[warning] {
				fmt.Fprintln(out, "warning:", history.Printable(warning))
			}
			printed[warning] = true
		}
	}
}
