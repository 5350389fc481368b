package plan

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// The code in repeat*.go makes the random choices that one repeat shares in all rows of a matrix, and balances them
// over the repeats. The name is that of a randomised block design.
//
// With N nodes, N repeats are a round. In each round, a random target is the leader once, and k random nodes include
// it k times. Where the leaders allow it, each node is the random target once, and the chosen follower once.

// BlockFlag is how a matrix passes a block to a run.
const BlockFlag = "block"

// A Block is one repeat of a matrix, for one set of nodes.
type Block struct {
	Seed    uint64 // of the matrix
	Repeat  int    // from 1
	Nodes   []string
	Leaders []string // the nodes that lead in turn
	// Workers means that the block also chooses the nodes that workers use first. Otherwise the run's own seed does, so
	// that a recorded value of Flag without workersSuffix still gives the same experiment.
	Workers bool
}

const workersSuffix = ":workers"

// String returns the value of Flag: "7.2", or "7.2:n1,n2" if not all nodes lead. Workers adds ":workers".
func (b Block) String() string {
	text := fmt.Sprintf("%d.%d", b.Seed, b.Repeat)
	if !slices.Equal(b.Leaders, b.Nodes) {
		text += ":" + strings.Join(b.Leaders, ",")
	}
	if b.Workers {
		text += workersSuffix
	}
	return text
}

// parseBlock reads a value of Flag for a run with these nodes.
func parseBlock(text string, nodes []string) (*Block, error) {
	rest, hasWorkers := strings.CutSuffix(text, workersSuffix)
	numbers, leaders, hasLeaders := strings.Cut(rest, ":")
	seedText, repeatText, _ := strings.Cut(numbers, ".")
	matrixSeed, seedErr := strconv.ParseUint(seedText, 10, 64)
	repeat, err := strconv.ParseUint(repeatText, 10, 30)
	if seedErr != nil || err != nil || repeat == 0 {
		return nil, fmt.Errorf("--%s %q: want a matrix's seed and a repeat from 1, as in 7.2", BlockFlag, text)
	}
	b := &Block{Seed: matrixSeed, Repeat: int(repeat), Nodes: nodes, Leaders: nodes, Workers: hasWorkers}
	if hasLeaders {
		b.Leaders = strings.Split(leaders, ",")
	}
	if slices.ContainsFunc(b.Leaders, func(name string) bool { return !slices.Contains(nodes, name) }) {
		return nil, fmt.Errorf("--%s %q: the leaders must be among %s", BlockFlag, text, strings.Join(nodes, ", "))
	}
	return b, nil
}

// Leader returns the block's first leader.
func (b Block) Leader() string { return LeaderOfRepeat(b.Leaders, b.Seed, b.Repeat-1) }

// FaultSeed returns the seed of the faults' random streams.
func (b Block) FaultSeed() uint64 { return seed.Derive(b.Seed, fmt.Sprint("block ", b.Repeat)) }

// WorkerSeed returns the seed that chooses the workers' nodes, or 0 if the run's own seed does.
//
// This choice is not balanced. With three nodes, no round uses each node, the leader, the chosen follower and the
// random target once each. Balancing some of them would tie the others in all repeats, which a gate takes for a change.
func (b Block) WorkerSeed() uint64 {
	if !b.Workers {
		return 0
	}
	return b.FaultSeed()
}

// BlockRedrawsWorkers reports whether two values of Flag have one matrix seed, but only one of them chooses the workers'
// nodes. Nights with a fixed seed then go from one constant choice to another. With other seeds, both are chance.
func BlockRedrawsWorkers(a, b string) bool {
	seedOfA, _, _ := strings.Cut(a, ".")
	seedOfB, _, _ := strings.Cut(b, ".")
	return seedOfA == seedOfB && strings.HasSuffix(a, workersSuffix) != strings.HasSuffix(b, workersSuffix)
}

// Order returns all nodes in the order in which a fault picks random ones, and in which it picks followers. draw counts
// the run's earlier choices of that kind. Only the first is balanced, since the leader may change after it.
func (b Block) Order(draw int) (random, followers []string) {
	order := slices.Clone(b.Nodes)
	shuffle(order, seed.Stream(b.FaultSeed(), fmt.Sprint("order ", draw)))
	n := len(order)
	if draw > 0 || n == 1 {
		return order, order
	}
	r := b.round()
	i := (b.Repeat - 1) % n
	leaderPlace := (i - r.hits(r.targets)[0] + n) % n
	return moveTo(moveTo(order, r.targets[i], 0), r.leaders[i], leaderPlace), moveTo(order, r.followers[i], 0)
}

// A round has the leader, the random target and the chosen follower of each of its repeats.
type round struct{ leaders, targets, followers []string }

// round returns the block's round. Targets lie at a distance from the leader, which shifts whenever the seeds have
// gone through all leaders. So consecutive seeds give every pair, even with one repeat.
func (b Block) round() (r round) {
	n := len(b.Nodes)
	turns := len(b.Leaders)
	number := (b.Repeat - 1) / n
	start := leaderTurn(b.Seed, turns*n*(n-1))
	for repeat := number * n; repeat < (number+1)*n; repeat++ {
		leader := slices.Index(b.Nodes, LeaderOfRepeat(b.Leaders, b.Seed, repeat))
		toTarget := start%turns + start/turns + number + repeat
		toFollower := 1 + (start/turns+repeat/turns)%(n-1)
		r.leaders = append(r.leaders, b.Nodes[leader])
		r.targets = append(r.targets, b.Nodes[(leader+toTarget)%n])
		r.followers = append(r.followers, b.Nodes[(leader+toFollower)%n])
	}
	rng := seed.Stream(b.Seed, fmt.Sprint("round ", number))
	r.targets = r.spread(r.targets, b.Nodes, rng)
	r.followers = r.spread(r.followers, b.Nodes, rng)
	return r
}

// maxShuffles bounds the search of spread. About one shuffle in three fits, unless none can.
const maxShuffles = 200

// spread returns choices that have each node once, begin like the given ones, and hit the leader as often. It returns
// the given ones if they do, or if that is impossible.
func (r round) spread(choices, nodes []string, rng *rand.Rand) []string {
	if len(slices.Compact(slices.Sorted(slices.Values(choices)))) == len(nodes) {
		return choices
	}
	each := moveTo(nodes, choices[0], 0)
	for range maxShuffles {
		shuffle(each[1:], rng)
		if len(r.hits(each)) == len(r.hits(choices)) {
			return each
		}
	}
	return choices
}

// hits returns the repeats of the round in which the choice is the leader.
func (r round) hits(choices []string) (repeats []int) {
	for i, node := range choices {
		if node == r.leaders[i] {
			repeats = append(repeats, i)
		}
	}
	return repeats
}

// moveTo returns a copy of the order with the node in that place.
func moveTo(order []string, node string, place int) []string {
	i := slices.Index(order, node)
	return slices.Insert(slices.Concat(order[:i], order[i+1:]), place, node)
}

func shuffle(nodes []string, rng *rand.Rand) {
	rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
}
