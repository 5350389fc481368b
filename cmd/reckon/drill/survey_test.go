package drill

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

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
		assert.Equal(t, min(disturbed+1, maxAttempts), runs, "%d disturbed runs", disturbed)
		assert.LessOrEqual(t, seen.Stall, time.Duration(0), "%d disturbed runs", disturbed)
		assert.Equal(t, disturbed == maxAttempts, err != nil, "%d disturbed runs", disturbed)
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
			runs++
			require.LessOrEqual(t, runs, len(c.outcomes), name)
			require.False(t, runs > 1 && r.Flags["app-localhost"] == nil, "%s: run %d with %v", name, runs, r.Flags)
			return drill.Observation{}, c.outcomes[runs-1]
		})
		command := repeatCommand(config)
		if assert.Equal(t, len(c.outcomes), runs, name) {
			assert.ErrorIs(t, err, c.outcomes[runs-1], name)
			assert.Equal(t, "reckon drill "+c.command, command, name)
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
