package main

import (
	"fmt"
	"math"
	"math/rand/v2"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// A line is the arguments of a run, without a seed. Its name is that of its set, a dash, and a number.
type line struct{ name, args string }

// The sets of lines.
const (
	tuningSet  = "tuning"   // showed what the model lacked, and decided its warnings
	heldOutSet = "held-out" // first compared when the model and its warnings were finished
	lossSet    = "loss"
)

// allLines returns the lines of all sets.
func allLines() []line {
	all := append(drawLines(tuningSet, 1, 24), drawLines(heldOutSet, 3, 12)...)
	for _, loss := range []int{5, 10} { // as in examples/link-loss.yaml
		for _, nodes := range []int{3, 5} {
			all = append(all, line{
				fmt.Sprintf("%s-%d-%d", lossSet, loss, nodes),
				fmt.Sprintf("etcd wan uniform none --number-nodes %d --link-loss %d --balance pinned --warmup 1s "+
					"--duration 12s --slo 250ms", nodes, loss),
			})
		}
	}
	return all
}

// drawLines draws n lines. Of each four, the third is near the limit that its loss sets, and the fourth near a rate
// limit.
func drawLines(set string, from uint64, n int) (all []line) {
	rng := seed.Stream(from, "lines")
	for i := range n {
		s := drawSetting(rng)
		limit := ""
		switch i % 4 {
		case 2:
			for s.lossUtilisation() < minUtilisation || s.lossUtilisation() > maxUtilisation {
				s = drawSetting(rng)
			}
		case 3:
			for s.payload < 1000 || s.loss > 1 {
				s = drawSetting(rng)
			}
			bits := 8 * s.replicatedBytes() / (minUtilisation + rng.Float64()*(maxUtilisation-minUtilisation))
			if limit = "link"; rng.IntN(2) == 0 {
				limit = "host"
				bits = bits * float64(s.nodes-1)
			}
			limit = fmt.Sprintf(" --%s-rate %.0fkbit", limit, bits/1000)
		}
		all = append(all, line{fmt.Sprintf("%s-%d", set, i+1), s.String() + limit})
	}
	return all
}

// The load of a limited line, as a share of what its links carry.
const minUtilisation, maxUtilisation = 0.6, 1.6

type setting struct {
	topology, fault               string
	nodes, latency, payload, rate int // latency in ms, payload in bytes
	loss, writes                  float64
}

func pick[T any](rng *rand.Rand, of ...T) T { return of[rng.IntN(len(of))] }

func drawSetting(rng *rand.Rand) setting {
	s := setting{
		topology: pick(rng, "simple", "wan"),
		fault:    pick(rng, "none", "none", "leader", "pause", "isolate", "partial-partition", "lossy", "load-spike"),
		nodes:    pick(rng, 3, 5),
		latency:  pick(rng, 1, 2, 5, 10, 20, 50, 100),
		payload:  pick(rng, 10, 100, 1000, 4000, 10_000, 100_000),
		rate:     pick(rng, 20, 50, 100),
		loss:     pick(rng, 0, 0, 0, 0.5, 1, 2, 5, 10),
		writes:   pick(rng, 0.5, 1),
	}
	s.rate = min(s.rate, 500_000/s.payload) // so that several real clusters fit on two cores
	return s
}

// replicatedBytes returns the bytes a second that the leader sends to each follower.
func (s setting) replicatedBytes() float64 { return float64(s.rate*s.payload) * s.writes }

// lossUtilisation returns the load as a share of what TCP carries at that loss (Mathis et al., 1997).
func (s setting) lossUtilisation() float64 {
	const segment = 1448
	rtt := 2 * float64(s.latency) / 1000
	return s.replicatedBytes() * rtt * math.Sqrt(s.loss/100) / (segment * math.Sqrt(1.5))
}

func (s setting) String() string {
	text := fmt.Sprintf("etcd %s uniform %s --number-nodes %d --link-latency %dms --link-loss %g --payload-size %d "+
		"--rate %d --write-ratio %g --max-key 9 --leader n1 --duration 9s",
		s.topology, s.fault, s.nodes, s.latency, s.loss, s.payload, s.rate, s.writes)
	if s.topology == "wan" {
		text += " --balance pinned"
	}
	return text
}
