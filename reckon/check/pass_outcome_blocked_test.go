package check

import (
	"fmt"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestPassThatNeededTheLastHealIsIncomplete(t *testing.T) {
	seconds := func(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }
	type times struct{ call, started, worked, end float64 }
	const loadEnd = 30
	for name, c := range map[string]struct {
		healed float64
		passes []times // a final pass follows
		want   string
	}{
		"no quorum throughout":    {30.1, []times{{0, 32, 0, 33}}, "[incomplete passed]"},
		"and a long drain":        {30.1, []times{{0, 32, 0, 33}, {33, 33, 0, 34}}, "[incomplete incomplete passed]"},
		"blocked after its start": {30.1, []times{{9, 9, 0, 10}, {10, 10.5, 0, 33}}, "[passed incomplete passed]"},
		"the second outage": {
			30.1, []times{{0, 19, 0, 20}, {20, 20, 0, 21}, {21, 32, 0, 33}}, "[passed passed incomplete passed]",
		},
		"a minority is dead":     {30.1, []times{{29, 29, 0, 29.1}, {29.1, 30.2, 0, 31}}, "[passed passed passed]"},
		"slow links":             {30.1, []times{{20, 24, 0, 27}, {27, 30.5, 0, 31}}, "[passed passed passed]"},
		"a large tree":           {30.1, []times{{0, 1, 31, 33}}, "[passed passed]"},
		"healed during the load": {29, []times{{0, 32, 0, 33}}, "[passed passed]"},
	} {
		h := &history.History{Events: []history.Event{
			history.NewPhase("drain").When(seconds(loadEnd)), history.NewHealed(0, "kill-n").When(seconds(c.healed)),
		}}
		for _, p := range append(c.passes, times{40, 40, 0, 41}) {
			h.Passes = append(h.Passes, history.Pass{
				Command: "generate", Stage: "load", Outcome: history.OK, Call: seconds(p.call), Return: seconds(p.end),
				Nodes: []history.PassNode{{
					State: "success", Started: seconds(p.started), Worked: seconds(p.worked), Completed: seconds(p.end),
				}},
			})
		}
		h.Passes[len(c.passes)].Stage = "final"
		var got []PassOutcome
		for _, p := range PassOutcomeOf(h) {
			got = append(got, p.Outcome)
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: %v, want %s", name, got, c.want)
		}
	}
}
