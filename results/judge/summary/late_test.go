package summary

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestALateEndIsNamedOnlyIfItMadeFaultsOverlap(t *testing.T) {
	const warning = "fault 1 ended 2.00 s later than planned, so it overlapped fault 2"
	for _, tc := range []struct {
		name string
		edit func(late, next *results.Injection)
		want string
	}{
		{"overlap", func(_, _ *results.Injection) {}, warning},
		{"back to back", func(_, next *results.Injection) { next.Planned[0] = 10 }, warning},
		{"a late exit, which decides the verdict", func(late, _ *results.Injection) {
			late.Acted = new(3.)
			late.Action = &results.Action{Kind: results.Terminated}
		}, ""},
		{"on time", func(late, _ *results.Injection) { late.Healed = new(10.01) }, ""},
		{"never healed", func(late, _ *results.Injection) { late.Healed = nil }, ""},
		{"triggered", func(late, _ *results.Injection) { late.Triggered = new(7.) }, ""},
		{"marked", func(late, _ *results.Injection) { late.Marked = true }, ""},
		{"planned overlap", func(_, next *results.Injection) { next.Planned[0] = 9 }, ""},
		{"the next one waited", func(_, next *results.Injection) { next.InEffect = new(11.99) }, ""},
		{"not injected", func(_, next *results.Injection) { next.InEffect = nil }, ""},
		{"a preparation", func(_, next *results.Injection) { next.Prepares = true }, ""},
	} {
		all := []results.Injection{
			{Planned: [2]float64{5, 10}, InEffect: new(5.), Healed: new(12.)},
			{Planned: [2]float64{10.5, 20}, InEffect: new(10.5), Healed: new(20.)},
		}
		tc.edit(&all[0], &all[1])
		if got := strings.Join(lateEndWarnings(all), "\n"); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.want)
		}
	}
}
