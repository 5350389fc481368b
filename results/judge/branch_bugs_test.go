package judge

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// The record "conditions" is of unchanged etcd, with two workers that compete for keys.
func TestWrongConditionsAndSilentWatches(t *testing.T) {
	for name, want := range map[string]string{
		"conditions":                     `^VALID`,
		"create-revision-always-matches": `^INVALID  Wrong transaction: n2 reported success, although .* /kibishii/folder`,
		"watch-stalls-after-election":    `^UNKNOWN  n2 served, but its watch delivered nothing for 14\.2 s\. Longest`,
	} {
		s := summariseDir(t, copied(t, bugRecords+name), nil)
		assert.Regexp(t, want, s.Answer, name)
		assert.Empty(t, s.Inconclusive, name)
	}
}

// Each fault is injected and healed early in the silence.
func TestOnlyAFaultThatDropsConnectionsExcusesALastingSilence(t *testing.T) {
	s := subjectAt(t, bugRecords+"watch-stalls-after-election")
	isHeal := func(e history.Event) bool { return e.Kind == history.Healed }
	restart := s.honest.Events[slices.IndexFunc(s.honest.Events, isHeal)].At
	for _, fault := range append(trait.FaultsWith(reckon.Silent), "reset", "move-leader", "partial-partition") {
		h := s.history(t)
		h.Events = append(h.Events,
			history.NewInjected(history.Injection{Number: 1, Fault: fault}).When(restart),
			history.NewHealed(1, fault).When(restart))
		want := check.Unknown
		if trait.Has(fault, reckon.Silent) {
			want = check.Valid
		}
		checks := slices.Collect(planResults(t.Context(), s.p, h.Packed()))
		isWatch := func(c check.Result) bool { return check.KindOf(c) == check.KindWatch }
		if got := checks[slices.IndexFunc(checks, isWatch)]; got.Verdict != want {
			t.Errorf("%s: got %v, want %s", fault, got, want)
		}
	}
}
