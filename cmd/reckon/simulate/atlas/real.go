package atlas

import (
	"fmt"
	"io"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/sim/digraph"
	"github.com/reckon-bench/reckon/results"
)

// When the members of a real cluster come to be connected as a graph says, and for how long, in seconds
// of a load of 30 s.
const (
	realFrom = 8
	realFor  = 15
)

// command returns what runs the cell on a real cluster, whose leader is n1. Connections that work one way
// only are cut both ways, as none lasts over TCP.
func command(g digraph.Graph, dir string) string {
	var cuts []string
	for a := range g.Nodes {
		for b := a + 1; b < g.Nodes; b++ {
			if !g.Both(a, b) {
				cuts = append(cuts, fmt.Sprintf("cut between=n%d,n%d at=%ds for=%ds", a+1, b+1, realFrom, realFor))
			}
		}
	}
	fault := "none"
	if cuts != nil {
		fault = "--faults '" + strings.Join(cuts, "; ") + "'"
	}
	return fmt.Sprintf("reckon etcd simple uniform %s --leader n1 --number-nodes %d --failure-timeout %v --duration 30s --rate 50 --result-location %s",
		fault, g.Nodes, electionTimeout, results.Quote(dir))
}

// sampleGraphs draws so many of the study's graphs.
func (s Study) sampleGraphs(n int) []digraph.Graph {
	all := s.graphs()
	seed.Stream(s.Seed, "sample").Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all[:min(n, len(all))]
}

// printSample prints the commands that run a sample of the cells on real clusters.
func (c *call) printSample(out io.Writer) {
	for i, g := range c.sampleGraphs(c.sample) {
		fmt.Fprintf(out, "%s  # %v: %v\n", command(g, fmt.Sprintf("%s/real-%d", c.location, i+1)), g, g.Prospect())
	}
}
