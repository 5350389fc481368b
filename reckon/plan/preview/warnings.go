package preview

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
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
	all := replay(p, p.NewInjections(), func(*model, time.Duration, time.Duration) {}).injections
	return append(OverlapWarnings(all, p.Options.Warmup), EarlyReturns(all, p.Setting.Nodes)...)
}

// FlagWarnings returns a sentence for each way in which the run differs from what its flags seem to ask for. A run's
// summary repeats them, whereas its scorecard derives those of Warnings from the record.
func FlagWarnings(p *plan.Plan) []string {
	all := slices.Concat(p.Origin.Warnings, balanceWarnings(p))
	if p.Import != nil {
		all = append(all, p.Import.Warnings...)
	}
	if w, ok := p.Topology.(reckon.Warner); ok && !p.HasOtherLinks {
		all = append(all, w.Warnings(p.Setting)...)
	}
	for _, workload := range p.Workloads {
		if w, ok := workload.Value.(reckon.Warner); ok {
			all = append(all, w.Warnings(p.Setting)...)
		}
	}
	afterWarmup := p.Setting
	afterWarmup.Duration -= p.Options.Warmup
	for _, f := range p.Faults {
		if w, ok := f.Value.(reckon.Warner); ok && !p.HasOtherFaults {
			all = append(all, w.Warnings(afterWarmup)...)
		}
	}
	all = slices.Concat(all, majorityWarnings(p), shortPauseWarnings(p), linkDownWarnings(p))
	all = append(all, opTimeoutWarnings(p)...)
	seen := map[string]bool{} // faults that share a flag warn alike
	return slices.DeleteFunc(all, func(warning string) bool {
		isRepeated := seen[warning]
		seen[warning] = true
		return isRepeated
	})
}

// hasCombinedFaults reports whether the user listed several built-in faults that overlap. A single fault, such as
// random, overlaps on purpose.
func hasCombinedFaults(p *plan.Plan) bool {
	hasSeveral := len(p.Faults) > 1 || slices.ContainsFunc(p.Injections, func(s plan.Injection) bool {
		return s.Entry > 1
	})
	return hasSeveral && hasOnlyBuiltInFaults(p) && AnyOverlap(p.Injections)
}

// hasOnlyBuiltInFaults reports whether a run may try its faults on the model. A user's own fault may have side effects.
func hasOnlyBuiltInFaults(p *plan.Plan) bool {
	return !slices.ContainsFunc(p.Injections, func(s plan.Injection) bool {
		return !trait.IsBuiltIn(s.Fault)
	})
}
