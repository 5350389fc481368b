// Package limitwarning finds the thresholds of a planned run that may mislead. Runs and matrices share it.
package limitwarning

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/measure"
)

// All returns the ways in which the thresholds of a planned run may not mean what they seem to.
func All(thresholds []measure.Threshold, p *plan.Plan) (all []string) {
	limitsEachFault := slices.ContainsFunc(thresholds, func(t measure.Threshold) bool {
		return t.Measure.Selector().Label == results.ByFault
	})
	for _, t := range thresholds {
		all = append(all, t.Warnings(p.Options.SLO != nil)...)
		if worst := t.Measure.ByFault(); worst != "" && !limitsEachFault && poolsFaults(p.Strikes) {
			all = append(all, fmt.Sprintf("threshold %q pools all faults and the time between them; "+
				"to limit each, use %s", t.Text, worst))
		}
	}
	return all
}

// poolsFaults reports whether the phase "during" spans injections with different times. The cuts of an intermittent
// fault are one injection.
func poolsFaults(strikes []plan.Strike) bool {
	type span struct {
		from, to time.Duration
		waits    bool // for a condition, which delays it
	}
	var spans []span
	latest := map[string]int{} // by queue
	for _, k := range strikes {
		if i, begun := latest[k.Queue]; begun && k.Continues {
			spans[i].to = k.To
		} else if !k.Prepares {
			latest[k.Queue] = len(spans)
			spans = append(spans, span{k.From, k.To, !k.Once.None()})
		}
	}
	return len(slices.Compact(spans)) > 1
}
