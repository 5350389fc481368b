package numbers

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func TestLoadOutcomesCountThePassesThatBeganDuringTheLoad(t *testing.T) {
	pass := func(stage string, call float64, state string) history.Pass {
		return history.Pass{
			Command: "generate", Stage: stage, Call: instant(call), Return: instant(call + 1), Outcome: history.OK,
			Nodes: []history.PassNode{{Node: "c1", State: state}},
		}
	}
	r := readingOf(Info{Warmup: seconds(2)}, nil)
	end := r.Since(r.LoadEnd)
	r.H.Passes = []history.Pass{
		pass("load", -0.01, "success"), pass("load", 5, "lost"), pass("load", end-0.1, "lost"),
		pass("load", end+0.9, "success"), pass("final", end+3, "success"),
	}
	k := passNumbers(r.record, r.faultWindow, r.injections)
	expect(t, "of the load", k.LoadOutcomes, results.PassOutcomes{Passed: 1, Failed: 2})
	expect(t, "of the warm-up", k.WarmupOutcomes, results.PassOutcomes{Passed: 1})
	expect(t, "all", k.Outcomes, results.PassOutcomes{Passed: 3, Failed: 2})
}

func TestOnlyFaultsOnAWorkerTargetIt(t *testing.T) {
	for name, tc := range map[string]struct {
		effect history.Event
		want   bool
	}{
		"a killed node":      {killing("n1"), false},
		"a paused worker":    {pausing("c1"), true},
		"a worker's disk":    {diskFault("c1"), true},
		"a damaged tree":     {history.NewVerified(0, history.EndInjected, "c1", "file0 is gone"), true},
		"an isolated worker": {cutting("c1-n1 c1-n2 c1-n3 c1-c2"), true},
		"an isolated node":   {cutting("n1-c1 n1-c2 n1-n2 n1-n3"), false},
		"an isolated region": {cutting("n1-c2 n1-n2 n1-n3 c1-c2 c1-n2 c1-n3"), false},
	} {
		info := Info{Nodes: []string{"n1", "n2", "n3"}, Clients: []string{"c1", "c2"}}
		r := readingOf(info, nil, faultEvents(0, 5, 10, tc.effect)...)
		r.H.Passes = []history.Pass{{Command: "generate", Stage: "load"}}
		expect(t, name, passNumbers(r.record, r.faultWindow, r.injections).Targeted, tc.want)
	}
}
