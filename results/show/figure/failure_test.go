package figure

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// One drawing has the fault, who led, and the operations of the proof, also of those beyond the load.
func TestFailure(t *testing.T) {
	const load = 2 * time.Second
	at := func(s float64) time.Duration { return load + time.Duration(s*1e9) }
	lost := history.Op{Stage: history.Load, Kind: history.Write, Outcome: history.OK, Client: "c1", Process: 1, Key: "7", Value: "ab", Call: at(3), Return: at(3.01)}
	read := history.Op{Stage: history.Final, Kind: history.Read, Outcome: history.OK, Client: "n1", Key: "7", Call: at(12), Return: at(12.01)}
	h := &history.History{Ops: []history.Op{lost, read}, Events: []history.Event{
		history.NewLeads("n1", 2).When(load - 1e9), history.NewPhase("load").When(load), history.NewLeads("n2", 3).When(at(4)), history.NewPhase("drain").When(at(10)),
	}}
	from := 3.5
	to := 6.0
	s := results.Summary{LoadEnd: 10, Injections: []results.Injection{{Fault: "leader", InEffect: &from, Acted: &from, Healed: &to}}}
	info := summary.Info{Duration: 10 * time.Second, ElectionTimeout: time.Second, Nodes: []string{"n1", "n2"}}
	c := check.Result{Name: "durable durable", Verdict: check.Invalid} // of a workload with the same name
	bare := string(Failure(h, s, info, c).SVG(canvas.Page))
	c.Evidence = []history.Op{read, lost}
	svg := string(Failure(h, s, info, c).SVG(canvas.Page))
	texts := []string{"Violation of durable<", ">kill<", "term 2", "write 7 = ab", "read 7: nothing, final"}
	for _, want := range texts {
		if !strings.Contains(svg, want) {
			t.Errorf("%q is not in it", want)
		}
	}
	assert.NotContains(t, bare, "write", "without evidence it has more than the nodes, or less")
	assert.Contains(t, bare, "term 2", "without evidence it has more than the nodes, or less")
	if f := Failure(&history.History{}, s, info, c); f != nil {
		t.Error("a run without a load is drawn")
	}
}
