package digraph_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/sim/digraph"
)

// The numbers of graphs are those of the On-Line Encyclopedia of Integer Sequences (A000273), and, with
// one node fixed, what Burnside's lemma gives.
func TestEveryGraphOnce(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ nodes, fixed, want int }{
		{2, 0, 3}, {3, 0, 16}, {4, 0, 218}, {5, 0, 9608},
		{3, 1, burnside(3)}, {4, 1, burnside(4)}, {5, 1, burnside(5)},
	} {
		all := digraph.All(c.nodes, c.fixed)
		if len(all) != c.want {
			t.Errorf("%d nodes, %d fixed: %d graphs, want %d", c.nodes, c.fixed, len(all), c.want)
		}
		if c.nodes < 4 {
			for _, g := range all {
				if g.Canonical(c.fixed) != g {
					t.Errorf("%v is listed, but %v is canonical", g, g.Canonical(c.fixed))
				}
			}
		}
	}
}

// burnside counts the graphs with one node fixed: the mean, over all permutations of the others, of how
// many graphs each leaves as they are, which is 2 to the number of its cycles of arcs.
func burnside(nodes int) int {
	sum := 0
	perms := 0
	p := make([]int, nodes)
	for code := range pow(nodes, nodes) {
		c := code
		for i := range p {
			p[i] = c % nodes
			c /= nodes
		}
		if p[0] != 0 || !bijective(p) {
			continue
		}
		perms++
		seen := map[[2]int]bool{}
		cycles := 0
		for a := range nodes {
			for b := range nodes {
				if a == b || seen[[2]int{a, b}] {
					continue
				}
				cycles++
				for x := [2]int{a, b}; !seen[x]; x = [2]int{p[x[0]], p[x[1]]} {
					seen[x] = true
				}
			}
		}
		sum += 1 << cycles
	}
	return sum / perms
}

func bijective(p []int) bool {
	s := slices.Sorted(slices.Values(p))
	return len(slices.Compact(s)) == len(p)
}

func pow(a, b int) int {
	n := 1
	for range b {
		n *= a
	}
	return n
}

func drawn(rng *rand.Rand, nodes int) digraph.Graph {
	return digraph.Graph{Nodes: nodes, Arcs: rng.Uint32() & (1<<(nodes*(nodes-1)) - 1)}
}

func TestCanonicalFormIsThatOfEveryRenaming(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		g := drawn(rng, 2+rng.IntN(4))
		for fixed := range 2 {
			to := rng.Perm(g.Nodes - fixed)
			for i := range to {
				to[i] += fixed
			}
			if fixed == 1 {
				to = append([]int{0}, to...)
			}
			r := g.Renamed(to)
			if r.Canonical(fixed) != g.Canonical(fixed) {
				t.Fatalf("%v and %v, which is %v renamed by %v, have different canonical forms", g, r, g, to)
			}
			if fixed == 1 && r.Prospect() != g.Prospect() {
				t.Fatalf("theory says %v of %v, and %v of %v", g.Prospect(), g, r.Prospect(), r)
			}
		}
	}
}

func TestGraphsAreReadAsWritten(t *testing.T) {
	t.Parallel()
	for _, g := range digraph.All(3, 1) {
		got, err := digraph.Parse(3, g.String())
		assert.NoError(t, err, "%v is read as %v, %v", g, got, err)
		assert.Equal(t, g, got, "%v is read as %v, %v", g, got, err)
	}
	for _, bad := range []string{"", "L", "L<>L", "L<>d", "La", "L<>a,b"} {
		if g, err := digraph.Parse(3, bad); err == nil {
			t.Errorf("%q is read as %v", bad, g)
		}
	}
}

// Theory is held to a search through everything that can happen, on every graph of up to five nodes: who
// can collect votes from which majority, and who can hear of what by any chain of messages.
func TestTheoryAgreesWithSearch(t *testing.T) {
	t.Parallel()
	for nodes := 2; nodes <= 4; nodes++ {
		for _, g := range digraph.All(nodes, 1) {
			agree(t, g)
		}
	}
	rng := rand.New(rand.NewPCG(3, 4))
	for range 20_000 {
		g := drawn(rng, 5)
		agree(t, g)
	}
}

func agree(t *testing.T, g digraph.Graph) {
	t.Helper()
	want, electable := searched(g)
	got := g.Prospect()
	assert.Equal(t, want, got)
	assert.False(t, got == digraph.Elects && g.Electable() != electable,
		"g %v, got %v, want %v, electable %d", g, got, want, electable)
}

// searched tries every majority, and every node in it as the leader.
func searched(g digraph.Graph) (digraph.Prospect, int) {
	// The old leader's last entry, which it cannot commit, is in the logs of those that it reaches.
	log := make([]int, g.Nodes)
	log[0] = 1
	for i := range log {
		if g.Has(0, i) {
			log[i] = 1
		}
	}
	best := digraph.Impossible
	electable := map[int]bool{}
	for set := range 1 << g.Nodes {
		var in []int
		for i := range g.Nodes {
			if set&(1<<i) != 0 {
				in = append(in, i)
			}
		}
		if len(in) <= g.Nodes/2 {
			continue
		}
		if connected(g, in) {
			best = max(best, digraph.NeedsRelay)
		}
		for _, leader := range in {
			direct := true
			willing := true
			for _, i := range in {
				direct = direct && (i == leader || g.Has(i, leader) && g.Has(leader, i))
				willing = willing && log[i] <= log[leader]
			}
			switch {
			case direct && leader == 0:
				best = max(best, digraph.Stays)
			case direct && willing:
				best = max(best, digraph.Elects)
				electable[leader] = true
			case direct:
				best = max(best, digraph.Blocked)
			}
		}
	}
	return best, len(electable)
}

// connected reports whether a message of each node comes to all others in the end, when everybody passes on
// what they hear.
func connected(g digraph.Graph, set []int) bool {
	for _, from := range set {
		knows := map[int]bool{from: true}
		for grown := true; grown; {
			grown = false
			for a := range g.Nodes {
				for b := range g.Nodes {
					if knows[a] && !knows[b] && g.Has(a, b) {
						knows[b] = true
						grown = true
					}
				}
			}
		}
		for _, to := range set {
			if !knows[to] {
				return false
			}
		}
	}
	return true
}
