package preview

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// script is a fault that is a list of injections.
type script []reckon.Strike

func (s script) Strikes(reckon.Setting, *rand.Rand) []reckon.Strike { return s }

// injectionAt returns an injection that calls do.
func injectionAt(from, to int, do func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error)) reckon.Strike {
	return reckon.Strike{From: time.Duration(from) * time.Second, To: time.Duration(to) * time.Second, Name: "strike", Inject: do}
}

func killsLeader(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
	n, err := c.Leader(ctx)
	if err != nil {
		return reckon.Injection{}, err
	}
	release, err := n.Hold(ctx, reckon.Dead)
	return reckon.Injection{Detail: "killed " + n.Name(), Heal: release}, err
}

func killsNext(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
	n := c.Nodes()[1]
	release, err := n.Hold(ctx, reckon.Dead)
	return reckon.Injection{Detail: "killed " + n.Name(), Heal: release}, err
}

func overlays(detail string, m link.Matrix) func(context.Context, reckon.Cluster) (reckon.Injection, error) {
	return func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		heal, err := c.Degrade(ctx, m)
		return reckon.Injection{Detail: detail, Heal: heal}, err
	}
}

// idle is a system without any power; the plan of it is never run.
type idle struct{ reckon.System }

// star is a topology of so many nodes and clients, with perfect links.
type star struct{ nodes, clients int }

func (s star) Layout() (reckon.Layout, error) {
	l := reckon.Layout{Nearest: map[string]string{}}
	for i := range s.nodes {
		l.Nodes = append(l.Nodes, fmt.Sprintf("n%d", i+1))
	}
	for i := range s.clients {
		c := fmt.Sprintf("c%d", i+1)
		l.Clients = append(l.Clients, c)
		l.Nearest[c] = l.Nodes[i%s.nodes]
	}
	return l, nil
}

func previewed(t *testing.T, nodes, clients int, faults ...script) string {
	t.Helper()
	var b strings.Builder
	for _, s := range scenes(t, nodes, clients, faults...) {
		fmt.Fprintf(&b, "%s\n%s", s.Title(), s)
	}
	return b.String()
}

func scenes(t *testing.T, nodes, clients int, faults ...script) []Preview {
	t.Helper()
	return Of(planOf(t, nodes, clients, faults...))
}

func planOf(t *testing.T, nodes, clients int, faults ...script) *plan.Plan {
	t.Helper()
	run := plan.Parts{System: idle{}, Topology: star{nodes, clients}, Options: plan.DefaultOptions()}
	run.Options.Duration = 30 * time.Second
	for i, f := range faults {
		run.Faults = append(run.Faults, plan.Named[reckon.Fault]{Name: fmt.Sprintf("f%d", i+1), Value: f})
	}
	p, err := plan.Of(run)
	require.NoError(t, err)
	return p
}

func TestWarnsOfAFaultOnADeadNode(t *testing.T) {
	for node, want := range []int{1, 0} { // the first node leads
		jump := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
			heal, err := c.Nodes()[node].Inject(ctx, reckon.NodeFault{Kind: reckon.ClockJump})
			return reckon.Injection{Heal: heal}, err
		}
		got := Warnings(planOf(t, 3, 1, script{injectionAt(1, 9, killsLeader)}, script{injectionAt(1, 9, jump)}))
		if assert.Len(t, got, want, "n%d", node+1) {
			assert.False(t, want > 0 && !strings.HasPrefix(got[0], `f2 tests nothing: fault "f1" keeps`),
				"n%d: got %q, want %d warnings", node+1, got, want)
		}
	}
}

// A host without power is dead, as one is whose process was ended in another way.
func TestWaysToEnd(t *testing.T) {
	for _, end := range []reckon.State{reckon.Dead, reckon.Terminated, reckon.PowerOff} {
		all := scenes(t, 3, 1, script{injectionAt(1, 9, func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
			heal, err := c.Nodes()[0].Hold(ctx, end)
			return reckon.Injection{Detail: "ended n1", Heal: heal}, err
		})})
		if assert.Len(t, all, 1, "%v", end) {
			assert.Equal(t, []string{"n1"}, all[0].Dead, "%v", end)
			assert.Equal(t, "n2", all[0].Leader, "%v", end)
		}
	}
}

// A preview answers whether there is still a quorum.
func TestQuorum(t *testing.T) {
	all := scenes(t, 3, 1, script{injectionAt(1, 9, killsLeader), injectionAt(3, 5, killsNext)})
	want := []string{
		"quorum: n2 reaches 2 of 3 members, itself among them",
		"no quorum: no member reaches 2 of 3, so nobody leads and no write is acknowledged",
		"quorum: n2 reaches 2 of 3 members, itself among them",
	}
	for i, s := range all {
		if i >= len(want) || s.Quorum != want[i] {
			t.Errorf("%s: %q", s.Title(), s.Quorum)
		}
	}
}

func TestPreview(t *testing.T) {
	cut := link.Matrix{link.Path{From: "n1", To: "n2"}: {Cut: true}}
	both := link.Cut([]string{"n1"}, []string{"n2"})
	lossy := link.Matrix{link.Path{From: "n1", To: "n2"}: {Loss: 0.3, Delay: 180 * time.Millisecond}}
	for name, c := range map[string]struct{ got, want string }{
		"nothing": {previewed(t, 3, 1), ""},
		"a kill and, at the same instant, another of who led": {
			previewed(t, 3, 1, script{injectionAt(10, 20, killsLeader)}, script{injectionAt(10, 15, killsLeader)}), `
10s to 15s: killed n1; killed n1
from\to  n1  n2  n3
n1       ·   †   †   dead
n2       †   ·   ✓   leads
n3       †   ✓   ·
15s to 20s: killed n1
from\to  n1  n2  n3
n1       ·   †   †   dead
n2       †   ·   ✓   leads
n3       †   ✓   ·
`},
		"a majority is dead": {
			previewed(t, 3, 1, script{injectionAt(1, 2, killsLeader), injectionAt(1, 2, killsNext)}), `
1s to 2s: killed n1; killed n2
from\to  n1  n2  n3
n1       ·   †   †   dead
n2       †   ·   †   dead
n3       †   †   ·
`},
		"the leader is cut off, and its successor killed": {
			previewed(t, 5, 1, script{injectionAt(2, 10, overlays("isolated n1", link.Cut([]string{"n1"}, []string{"n2", "n3", "n4", "n5"}))), injectionAt(5, 7, killsLeader)}), `
2s to 5s: isolated n1
from\to  n1  n2  n3  n4  n5
n1       ·   ✗   ✗   ✗   ✗
n2       ✗   ·   ✓   ✓   ✓   leads
n3       ✗   ✓   ·   ✓   ✓
n4       ✗   ✓   ✓   ·   ✓
n5       ✗   ✓   ✓   ✓   ·
5s to 7s: isolated n1; killed n2
from\to  n1  n2  n3  n4  n5
n1       ·   †   ✗   ✗   ✗
n2       †   ·   †   †   †   dead
n3       ✗   †   ·   ✓   ✓   leads
n4       ✗   †   ✓   ·   ✓
n5       ✗   †   ✓   ✓   ·
7s to 10s: isolated n1
from\to  n1  n2  n3  n4  n5
n1       ·   ✗   ✗   ✗   ✗
n2       ✗   ·   ✓   ✓   ✓
n3       ✗   ✓   ·   ✓   ✓   leads
n4       ✗   ✓   ✓   ·   ✓
n5       ✗   ✓   ✓   ✓   ·
`},
		"one way, flapping": {
			previewed(t, 2, 1, script{injectionAt(1, 2, overlays("cut", cut)), injectionAt(3, 4, overlays("cut", cut)), injectionAt(5, 6, overlays("cut", cut))}), `
1s to 2s, and 2 more times: cut
from\to  n1  n2
n1       ·   ✗
n2       ✓   ·
`},
		"overlapping": {
			previewed(t, 2, 1, script{injectionAt(1, 5, overlays("cut", both))}, script{injectionAt(3, 9, overlays("loss", lossy))}), `
1s to 3s: cut
from\to  n1  n2
n1       ·   ✗
n2       ✗   ·
3s to 5s: cut; loss
from\to  n1  n2
n1       ·   ✗
n2       ✗   ·
5s to 9s: loss
from\to  n1  n2
n1       ·   + 180ms, loss 30%  leads
n2       ✓   ·
`},
		"clients alike share a row": {
			previewed(t, 2, 4, script{injectionAt(1, 2, overlays("isolated", link.Cut([]string{"n2"}, []string{"n1", "c1", "c2", "c3", "c4"})))}), `
1s to 2s: isolated
from\to      n1  n2  c1..c4 (4)
n1           ·   ✗   ✓
n2           ✗   ·   ✗
c1..c4 (4)   ✓   ✗   ✓
`},
		"cannot": {
			previewed(t, 1, 1,
				script{injectionAt(1, 2, func(context.Context, reckon.Cluster) (reckon.Injection, error) {
					return reckon.Injection{}, errors.New("no follower")
				})}), `
1s to 2s: f1: no follower
from\to  n1
n1       ·   leads
`},
	} {
		if want := strings.TrimPrefix(c.want, "\n"); squeeze(c.got) != squeeze(want) {
			t.Errorf("%s:\n%s\nwant\n%s", name, c.got, want)
		}
	}
}

// squeeze makes runs of blanks one.
func squeeze(s string) string {
	return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return r == ' ' }), " ")
}
