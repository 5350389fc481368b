package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results"
)

func TestWarnsOfADiskFaultOnADeadNode(t *testing.T) {
	kill := results.Injection{Fault: "leader", Planned: [2]float64{4, 8}, InEffect: new(4.)}
	slow := kill
	kill.Action = &results.Action{Kind: results.Killed, Hosts: []string{"n1"}}
	for node, want := range map[string]int{"n1": 1, "n2": 0} {
		slow.Fault = "slow-disk"
		slow.Impaired = []string{node}
		if got := preview.OverlapWarnings(injections([]results.Injection{kill, slow}), 0); len(got) != want {
			t.Errorf("%s: got %q, want %d warnings", node, got, want)
		}
	}
}
