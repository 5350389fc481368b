package preview

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// AnyOverlap reports whether two of the injections are in effect at the same time.
func AnyOverlap(injections []plan.Injection) bool {
	ends := plan.Ends(injections)
	for i := 1; i < len(ends); i++ {
		if !ends[i-1].Heal && !ends[i].Heal {
			return true
		}
	}
	return false
}

// entryOf returns the entry of the plan's timeline that the injection comes from, if there is one.
func entryOf(p *plan.Plan, s plan.Injection) (entry plan.TimelineEntry, ok bool) {
	for _, f := range p.Faults {
		if t, ok := f.Value.(plan.Timeline); ok && s.Entry > 0 {
			return t.Entry(s.Entry), true
		}
	}
	return entry, false
}

// isDrawn reports whether the injection comes from a fault such as churn, which drew it at random.
func isDrawn(p *plan.Plan, s plan.Injection) bool {
	if entry, ok := entryOf(p, s); ok {
		return entry.Draws
	}
	return s.Word != ""
}

// Allow adds to the plan the flag with which its command is not refused for its overlapping faults.
func Allow(p *plan.Plan) {
	if !slices.Contains(p.Given, plan.AllowOverlapFlag) {
		p.Given = slices.Sorted(slices.Values(append(slices.Clone(p.Given), plan.AllowOverlapFlag)))
	}
	p.Options.AllowOverlap = true
	p.Flags[plan.AllowOverlapFlag] = []string{"true"}
}

// targetOf returns the target that the user gave the injection's fault, or "".
func targetOf(p *plan.Plan, s plan.Injection) string {
	if entry, ok := entryOf(p, s); ok {
		return entry.Target
	}
	return p.Setting.Target
}

// TargetsAll reports whether the injection is aimed at every live node at once.
func TargetsAll(p *plan.Plan, s plan.Injection) bool {
	target := targetOf(p, s)
	return trait.Has(s.Fault, reckon.HitsAll) || (target == "all" && !trait.Has(s.Fault, reckon.TakesTurns))
}

// IsTurn reports whether the injection is one of a series that takes every node in turn.
func IsTurn(p *plan.Plan, s plan.Injection) bool {
	target := targetOf(p, s)
	return trait.Has(s.Fault, reckon.TakesTurns) && (target == "" || target == "all")
}
