package preview

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/internal/run/ability"
	"github.com/reckon-bench/reckon/internal/run/overlap"
	"github.com/reckon-bench/reckon/internal/run/trait"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// AllWarnings returns what to warn of before a run: FlagWarnings, and Warnings if the user combined built-in faults.
func AllWarnings(p *plan.Plan) []string {
	all := FlagWarnings(p)
	if hasCombinedFaults(p) {
		all = append(all, Warnings(p)...)
	}
	return all
}

// Warnings returns a sentence for each fault that tests nothing, or less than it says, because a target is down.
func Warnings(p *plan.Plan) []string {
	all := replay(p, p.StrikesAnew(), func(*model, time.Duration, time.Duration) {}).injections
	return append(overlap.Warnings(all, p.Options.Warmup), overlap.EarlyReturns(all, p.Setting.Nodes)...)
}

// FlagWarnings returns a sentence for each way in which the run differs from what its flags seem to ask for. A run's
// summary repeats them, whereas its scorecard derives those of Warnings from the record.
func FlagWarnings(p *plan.Plan) []string {
	all := slices.Concat(p.Origin.Warnings, balanceWarnings(p))
	if w, ok := p.Topology.(ability.Warner); ok {
		all = append(all, w.Warnings(p.Setting)...)
	}
	afterWarmup := p.Setting
	afterWarmup.Duration -= p.Options.Warmup
	for _, f := range p.Faults {
		if w, ok := f.Value.(ability.Warner); ok {
			all = append(all, w.Warnings(afterWarmup)...)
		}
	}
	all = slices.Concat(all, replacedLeaderWarnings(p), majorityWarnings(p))
	seen := map[string]bool{} // faults that share a flag warn alike
	return slices.DeleteFunc(all, func(warning string) bool {
		isRepeated := seen[warning]
		seen[warning] = true
		return isRepeated
	})
}

// hasCombinedFaults reports whether the user listed several built-in faults that overlap. A single fault, such as
// random, overlaps on purpose. A user's own fault may have side effects, so a run does not try it on the model.
func hasCombinedFaults(p *plan.Plan) bool {
	hasSeveral := len(p.Faults) > 1
	for _, s := range p.Strikes {
		if _, isBuiltIn := trait.Lookup(s.Fault); !isBuiltIn {
			return false
		}
		hasSeveral = hasSeveral || s.Entry > 1
	}
	return hasSeveral && overlap.Any(p.Strikes)
}
