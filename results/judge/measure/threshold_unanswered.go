package measure

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// A latency counts only acknowledged operations, so it improves when the slow ones time out. An operation without an
// answer is slower than any limit, unless the user has put a limit of its own on such operations.

// hiddenByUnanswered returns why the threshold is met only because its latency leaves out unanswered operations. It
// returns "" if that is not so.
func (t Threshold) hiddenByUnanswered(o Outcome, limit float64) string {
	m := t.Measure
	if !m.OmitsUnanswered || !t.Below || t.valueOnly || m.ops.answers(o) == nil {
		return ""
	}
	a := m.ops.answers(o)
	allowed := m.tail
	if !m.isQuantile {
		allowed = NotableShare
	}
	const form = "%s of the operations got no answer, %s"
	share := human.Share(a.UnansweredShare())
	limited := t.limitedUnanswered(o)
	if float64(a.Unanswered-limited) > allowed*float64(a.Sent) {
		return fmt.Sprintf(form, share, "and "+m.Title()+" allows "+human.Share(allowed))
	}
	if a.Unanswered > 0 && limited == 0 && m.isQuantile { // a few still move the quantile
		if ms := m.ofAll(*a); ms != nil && !t.keeps(*ms, limit) {
			return fmt.Sprintf(form, share, "and with them "+m.Title()+" was "+human.FormatApartFrom(m.Unit, *ms, limit))
		}
	}
	return ""
}

// An opScope is a set of operations: those of a phase and a kind, in a slice of the load or in all of it.
type opScope struct {
	opSet
	label results.SliceLabel
	name  string
}

// newScope returns the operations of a set that a selector restricts. The worst of all slices stands for all of them.
func newScope(ops opSet, s Selector) opScope {
	scope := opScope{opSet: ops}
	if s.Kind != "" && s.Kind != anyName {
		scope.kind = s.Kind
	}
	if s.Label == results.ByFault {
		scope.phase = phases[1]
	} else if s.Name != anyName {
		scope.label = s.Label
		scope.name = s.Name
	}
	return scope
}

func (s opScope) includes(other opScope) bool {
	return (s.phase == wholeLoad || s.phase == other.phase) && (s.kind == "" || s.kind == other.kind) &&
		(s.label == "" || (s.label == other.label && s.name == other.name))
}

// countUnanswered counts the scope's unanswered operations.
func (s opScope) countUnanswered(o Outcome) int {
	selector := Selector{s.label, s.name, s.kind}
	answers := in(s.phase, o.Answers.ByPhase())
	if selector != (Selector{}) {
		answers = nil
		for i := range o.Slices {
			if selector.Matches(&o.Slices[i]) {
				answers = in(s.phase, o.Slices[i].Answers)
			}
		}
	}
	if answers == nil {
		return 0
	}
	return answers.Unanswered
}

// unansweredScope returns the operations of which the threshold limits the unanswered ones. ok is false if it does not.
func (t Threshold) unansweredScope() (_ opScope, ok bool) {
	m := t.Measure
	switch {
	case m.kind != kindShare || !t.limitsWorse():
		return opScope{}, false
	case m.selects == nil: // acknowledged
		return opScope{phase: wholeLoad}, true
	}
	return newScope(*m.selects, m.selector), true
}

// limitedUnanswered returns how many of the latency's unanswered operations other thresholds limit. o is narrowed to the
// latency's slice.
func (t Threshold) limitedUnanswered(o Outcome) (n int) {
	var selector Selector
	if o.slice != nil {
		selector = SelectorOf(*o.slice)
	}
	own := newScope(*t.Measure.ops, selector)
	// Scopes that divide the load in the same way do not overlap, so their counts add up.
	type division struct {
		label           results.SliceLabel
		byKind, byPhase bool
	}
	counted := map[opScope]bool{}
	sums := map[division]int{}
	for _, other := range t.beside {
		switch scope, ok := other.unansweredScope(); {
		case !ok || counted[scope]:
		case scope.includes(own):
			return t.Measure.ops.answers(o).Unanswered
		case own.includes(scope) && !o.isOfFault():
			by := division{scope.label, scope.kind != "", scope.phase != wholeLoad}
			counted[scope] = true
			sums[by] += scope.countUnanswered(o)
			n = max(n, sums[by])
		}
	}
	return n
}
