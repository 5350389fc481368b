package plan

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// eachDesign calls test for 2 to 9 nodes, of which the last few or all lead.
func eachDesign(t *testing.T, test func(*testing.T, Block)) {
	nodes := []string{"n1"}
	for n := 2; n <= 9; n++ {
		nodes = append(nodes, fmt.Sprint("n", n))
		for turns := 1; turns <= n; turns++ {
			b := Block{Nodes: nodes, Leaders: nodes[n-turns:], Repeat: 1}
			t.Run(fmt.Sprintf("%d of %d lead", turns, n), func(t *testing.T) { test(t, b) })
		}
	}
}

func TestEachRoundIsBalanced(t *testing.T) {
	eachDesign(t, func(t *testing.T, b Block) {
		for _, b.Seed = range []uint64{0, 1, 2, 3, 4, 5, 6, 7, 8, 20261229, math.MaxUint64} {
			for round := range 3 {
				checkRound(t, b, round)
			}
		}
	})
}

func checkRound(t *testing.T, b Block, round int) {
	n := len(b.Nodes)
	turns := len(b.Leaders)
	leaders := map[string]int{}
	targets := map[string]int{}
	chosen := map[string]int{}
	places := map[int]int{}
	for i := range n {
		b.Repeat = round*n + i + 1
		random, followers := b.Order(0)
		if !slices.Equal(slices.Sorted(slices.Values(random)), b.Nodes) || followers[0] == b.Leader() {
			t.Fatalf("%v: got %v and %v, want all nodes, and a follower of %s first", b, random, followers, b.Leader())
		}
		leaders[b.Leader()]++
		targets[random[0]]++
		chosen[followers[0]]++
		places[slices.Index(random, b.Leader())]++
	}
	assert.Len(t, leaders, turns, "%v: want all of them, and each place once", b)
	assert.Len(t, places, n, "%v: want all of them, and each place once", b)
	if isPossible := turns != 2 || n > 3; isPossible && len(targets) != n {
		t.Errorf("%v: got the targets %v, want each node once", b, targets)
	}
	want := n
	if turns == 1 {
		want--
	}
	if len(chosen) != want {
		t.Errorf("%v: got the followers %v, want %d different ones", b, chosen, want)
	}
}

func TestNightsOfOneRepeatCoverEveryPair(t *testing.T) {
	eachDesign(t, func(t *testing.T, b Block) {
		n := len(b.Nodes)
		turns := len(b.Leaders)
		for _, first := range []uint64{0, 20261201} {
			targets := map[string]bool{}
			chosen := map[string]bool{}
			for night := range n * turns {
				b.Seed = first + uint64(night)
				random, followers := b.Order(0)
				targets[b.Leader()+random[0]] = true
				chosen[b.Leader()+followers[0]] = true
			}
			assert.Len(t, targets, turns*n, "from seed %d", first)
			assert.Len(t, chosen, turns*(n-1), "from seed %d", first)
		}
	})
}

func FuzzParse(f *testing.F) {
	for _, text := range []string{"7.2", "0.1:n2,n3", "1.0", "1", "1.1:", "1.1:n4", "1.1073741823:n1,n1", "-1.1"} {
		f.Add(text)
	}
	nodes := []string{"n1", "n2", "n3"}
	f.Fuzz(func(t *testing.T, text string) {
		b, err := parseBlock(text, nodes)
		if err != nil {
			return
		}
		if again, err := parseBlock(b.String(), nodes); !reflect.DeepEqual(again, b) {
			t.Errorf("got %v (%v), want %v", again, err, b)
		}
		if order, _ := b.Order(0); !slices.Equal(slices.Sorted(slices.Values(order)), nodes) {
			t.Errorf("got the order %v, want each node once", order)
		}
	})
}
