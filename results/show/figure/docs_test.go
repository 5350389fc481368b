package figure

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/canvas"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// planOf plans "FAULT TOPOLOGY FLAG=VALUE...".
func planOf(t *testing.T, args string) *plan.Plan {
	t.Helper()
	runArgs := strings.Fields(args)
	flags := plan.Flags{}
	for _, word := range runArgs[2:] {
		name, value, _ := strings.Cut(word, "=")
		flags[name] = []string{value}
		if strings.HasSuffix(name, "-regions") {
			flags[name] = strings.Split(value, ",")
		}
	}
	p, err := plan.New(plan.Args{System: "etcd", Topology: runArgs[1], Workload: "uniform", Fault: runArgs[0]}, flags)
	require.NoError(t, err)
	return p
}

func checkPicture(t *testing.T, f *canvas.Figure) {
	t.Helper()
	path := testenv.Path("docs/images", f.Name+".svg")
	// The page around it may be dark.
	want := strings.Replace(string(f.SVG(canvas.Page)), "<g ", `<rect width="100%" height="100%" fill="white"/><g `, 1)
	golden.Check(t, path, want)
}

func TestDocsShowTheTopologies(t *testing.T) {
	var all []diagram
	for _, args := range []string{"simple", "wan", "wan wan-regions=madrid,london,sydney"} {
		l := newNetworkLayout(networkOf(t, args), nil)
		title, _, _ := strings.Cut(args, " ")
		if len(l.delayLabels) > 0 {
			title += " with --wan-regions"
		}
		all = append(all, diagram{l, reachability{leader: "n1"}, title, l.description(), l.delayLabels})
	}
	checkPicture(t, diagramFigure("topologies", "The topologies", "A star and two wide-area networks.", all))
}

// The picture shows what the faults themselves inject into a model of the cluster.
func TestDocsShowThePartitions(t *testing.T) {
	var all []diagram
	for _, c := range []struct {
		fault, text, leader string // no leader if the fault ignores it
		nodes, clients      int
	}{
		{"isolate", "clients are cut off too", "n1", 3, 1},
		{"detach-follower", "clients still reach it", "n1", 3, 1},
		{"one-way", "nobody hears the leader", "n1", 3, 0},
		{"one-way-in", "the leader hears nobody", "n1", 3, 0},
		{"partial-partition", "one of the leader's links", "n1", 5, 0},
		{"majority", "two sides, at random", "", 5, 0},
		{"bridge", "one node joins two halves", "", 5, 0},
		{"ring", "each reaches another majority", "", 5, 0},
		{"chained", "partial-partition of three nodes", "n1", 3, 0},
		{"quorum-loss", "only a follower reaches a majority", "n1", 5, 0},
		{"constrained", "only a stale node reaches a majority", "n1", 5, 0},
		{"no-quorum-leader", "the leader reaches one follower", "n1", 5, 0},
	} {
		p := planOf(t, fmt.Sprint(c.fault, " simple leader=n1 number-nodes=", c.nodes))
		states := preview.Of(p)
		widest := slices.MaxFunc(states, func(a, b preview.Preview) int { return len(a.Overlay) - len(b.Overlay) })
		l := newNetworkLayout(summary.Info{Nodes: widest.Nodes, Clients: p.Setting.Clients[:c.clients]}, nil)
		all = append(all, diagram{l, untangle(l, widest.Reachability, c.leader), c.fault, c.text, nil})
	}
	f := diagramFigure("partitions", "The partitions", "The links that each fault cuts.", all)
	f.Panels[0].Legend[0].Text = "leads when the fault begins"
	checkPicture(t, f)
}

// untangle renames the followers so that the remaining links are as short as possible. The result does not depend on
// the fault's random choices.
func untangle(l *networkLayout, r preview.Reachability, leader string) (best reachability) {
	bestScore := "worse than any"
	var try func(order []string)
	try = func(order []string) {
		for _, n := range r.Nodes {
			if !slices.Contains(order, n) && (len(order) > 0 || leader == "" || n == leader) {
				try(append(slices.Clone(order), n))
			}
		}
		if len(order) < len(r.Nodes) {
			return
		}
		name := map[string]string{"c1": "c1"}
		cuts := link.Matrix{}
		for i, n := range order {
			name[n] = r.Nodes[i]
		}
		for p, shape := range r.Overlay {
			cuts[link.Path{From: name[p.From], To: name[p.To]}] = shape
		}
		h := reachability{leader: leader, links: layersOf(cuts)}
		for _, n := range r.Dead {
			h.dead = append(h.dead, name[n])
		}
		length := 0.
		lines := ""
		for _, e := range l.edges {
			lines += h.lineOf(e).Text + ","
			if h.lineOf(e) == connectedLine {
				length += math.Round(distance(centre(e.a.box), centre(e.b.box)))
			}
		}
		if score := fmt.Sprintf("%05.0f %s %v", length, lines, h.dead); score < bestScore {
			best = h
			bestScore = score
		}
	}
	try(nil)
	return best
}
