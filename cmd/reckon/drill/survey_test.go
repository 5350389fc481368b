package drill

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/workloads/app/drill"
)

func TestDisturbedSurveyIsRepeated(t *testing.T) {
	for disturbed := range maxAttempts + 1 {
		runs := 0
		seen, err := repeatIfDisturbed(isDisturbedSurvey, func() (o drill.Observation, _ error) {
			if runs++; runs <= disturbed {
				o.Stall = 5 * time.Second
			}
			return o, nil
		})
		if runs != min(disturbed+1, maxAttempts) || seen.Stall > 0 || (err != nil) != (disturbed == maxAttempts) {
			t.Errorf("%d disturbed runs: made %d, and got %+v, %v", disturbed, runs, seen, err)
		}
	}
}

func TestSurveyFallsBackToLocalhost(t *testing.T) {
	unseen := startError{unseen: true}
	for name, c := range map[string]struct {
		flags    plan.Flags
		outcomes []error // of each run
		command  string
	}{
		"connects":          {plan.Flags{"app": {"x"}}, []error{nil}, "--app=x"},
		"uses localhost":    {plan.Flags{"app": {"x"}}, []error{unseen, nil}, "--app-localhost=true --app=x"},
		"never connects":    {plan.Flags{"app": {"x"}}, []error{unseen, unseen}, "--app-localhost=true --app=x"},
		"connects, fails":   {plan.Flags{"app": {"x"}}, []error{startError{}}, "--app=x"},
		"only has services": {plan.Flags{"compose": {"x"}}, []error{unseen}, "--compose=x"},
		"is told not to": {
			plan.Flags{"app": {"x"}, "app-localhost": {"false"}}, []error{unseen}, "--app-localhost=false --app=x",
		},
	} {
		config := drill.Config{System: defaultSystem, Flags: c.flags}
		runs := 0
		_, err := runSurvey(&config, func(r drill.Run) (drill.Observation, error) {
			if runs++; runs > len(c.outcomes) || (runs > 1 && r.Flags["app-localhost"] == nil) {
				t.Fatalf("%s: run %d with %v", name, runs, r.Flags)
			}
			return drill.Observation{}, c.outcomes[runs-1]
		})
		command := repeatCommand(config)
		if runs != len(c.outcomes) || !errors.Is(err, c.outcomes[runs-1]) || command != "reckon drill "+c.command {
			t.Errorf("%s: %d runs, error %#v, repeated by %s", name, runs, err, command)
		}
	}
}

func TestAdviceIsPassedOnOnce(t *testing.T) {
	var advice strings.Builder
	output := &runOutput{advice: &advice}
	for _, part := range []string{"start\n    hint: jo", "in them\nload", " 1s\n"} {
		fmt.Fprint(output, part)
	}
	if got := advice.String(); got != "hint: join them\n" {
		t.Errorf("got %q", got)
	}
}
