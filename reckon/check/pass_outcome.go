package check

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The code in pass*.go decides the outcome of each pass of Kibishii's workers. The check, the summary and the figures
// all use it, so their counts agree.
//
// A pass's status in etcd is not its outcome. That status is "success" although a worker was absent, and "failed" if a
// worker was asked to verify a pass that it never wrote.

// An PassOutcome is that of a pass, or of one worker's part in it. A greater value is worse.
type PassOutcome int

// The outcomes.
const (
	Passed     PassOutcome = iota
	Incomplete             // a worker was absent or behind, the end was not observed, or see JudgedPass.NeededHeal
	Failed                 // a worker reported an error, lost its lease or ran out of time
	Damaged                // a tree lacks something that a completed generate wrote, or has something else
)

func (o PassOutcome) String() string {
	return [...]string{"passed", "incomplete", "failed", "damaged"}[o]
}

// A JudgedPass is a recorded pass with its outcome, which is at least as bad as its parts.
type JudgedPass struct {
	Record  *history.Pass
	Outcome PassOutcome
	Parts   []PassOutcome // of Record.Nodes
	// NeededHeal means that this pass of the load could only end because the faults were healed after the load.
	NeededHeal bool
	Reason     string // why it failed or is incomplete; "" for other outcomes
}

// PassOutcomeOf returns the outcomes of all passes of a run, which must be in order.
func PassOutcomeOf(h *history.History) []JudgedPass {
	passes := h.Passes
	blocked := firstBlocked(h)
	workers := map[string]bool{}
	for i := range passes {
		for _, n := range passes[i].Nodes {
			workers[n.Node] = true
		}
	}
	names := slices.Collect(maps.Keys(workers))
	all := make([]JudgedPass, len(passes))
	generated := map[string]int32{} // by worker: the last pass that it completed
	for i := range passes {
		p := JudgedPass{Record: &passes[i], NeededHeal: i >= blocked && passes[i].Stage == history.Load.String()}
		for k := range p.Record.Nodes {
			part := partOutcome(p.Record, &p.Record.Nodes[k], generated)
			p.Outcome = max(p.Outcome, part)
			p.Parts = append(p.Parts, part)
		}
		switch {
		case p.Outcome != Passed:
		case p.Record.Outcome == history.Failed: // for example, because no worker started it
			p.Outcome = Failed
		case p.Record.Outcome == history.Unknown, len(p.Parts) < len(workers), p.NeededHeal:
			p.Outcome = Incomplete
		}
		p.Reason = p.reason(names)
		all[i] = p
	}
	return all
}

// partOutcome returns the outcome of a worker's part, and updates generated.
func partOutcome(p *history.Pass, n *history.PassNode, generated map[string]int32) PassOutcome {
	last, hasTree := generated[n.Node]
	succeeded := n.State == "success"
	behind := p.Command == "verify" && (!hasTree || last != p.Number)
	if p.Command == "generate" && succeeded {
		generated[n.Node] = p.Number
	}
	switch {
	case HasDamage(n) && !behind:
		return Damaged
	case succeeded:
		return Passed
	case behind && n.State == "failed", n.State == "not completed" && p.Outcome == history.Unknown:
		return Incomplete
	}
	return Failed
}

// HasDamage reports whether the worker found anything missing, corrupted or extra.
func HasDamage(n *history.PassNode) bool {
	return n.Missing+n.Corrupted+n.Extra > 0 || len(n.Damage) > 0
}
