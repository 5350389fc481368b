package validity

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/plan"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/systems/memory"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// Callers that wait for answers send the operations of the plan in its order, whenever that is.
func TestCallersSendWhatIsPlanned(t *testing.T) {
	assembled, err := plan.Assemble(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "none"}, plan.Flags{"arrival-process": {"closed"}})
	require.NoError(t, err)
	p, err := plan.Of(assembled)
	require.NoError(t, err)
	read := func(change func(ops []history.Op) []history.Op) *validator {
		var ops []history.Op
		for op := range p.Workloads[0].Value.Ops(p.Setting, 0, seed.Stream(p.Options.Seed, "workload uniform client 0")) {
			op.Client, op.Due = "c1", time.Second+time.Duration(len(ops)/2)*time.Millisecond
			op.Call = op.Due + time.Duration(1+len(ops)%2)*time.Microsecond
			if ops = append(ops, op); len(ops) == 100 {
				break
			}
		}
		ops = change(ops)
		events := []history.Event{
			history.NewPhase("load").When(time.Second), history.NewPhase("done").When(time.Hour),
			history.NewDriver("c1", 100, history.Late{P50: 1, P99: 2, Max: 2}),
		}
		r := newValidator(p, &history.History{Events: events, Ops: ops})
		r.checkClients()
		return r
	}
	for name, c := range map[string]struct {
		change func([]history.Op) []history.Op
		want   bool
	}{
		"as planned":        {func(ops []history.Op) []history.Op { return ops }, false},
		"one is missing":    {func(ops []history.Op) []history.Op { return append(ops[:50:50], ops[51:]...) }, true},
		"one is another":    {func(ops []history.Op) []history.Op { ops[7].Key = "none"; return ops }, true},
		"one was sent late": {func(ops []history.Op) []history.Op { ops[7].Call += time.Second; return ops }, true},
	} {
		if r := read(c.change); len(r.violations) > 0 != c.want {
			t.Errorf("%s: %s", name, fmt.Sprint(r.violations))
		}
	}
	n := p.Setting.InFlight
	assert.Equal(t, 256, n)
	assert.Nil(t, p.Flags["rate"])
}
