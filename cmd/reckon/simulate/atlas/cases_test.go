package atlas

import (
	"fmt"
	"strconv"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/sim/digraph"
)

// caseRuns is how often each known case is run.
const caseRuns = 20

// caseTable runs the known cases, and returns what they came to in Markdown.
func caseTable() (string, error) {
	table := human.NewMarkdownTable("case", "members", "connections", "theory", "with pre-vote", "without")
	table.AlignRight(1)
	for _, c := range cases() {
		var tallies [2]tally
		var cell cell
		for i := range tallies {
			var err error
			if cell, err = c.cell(i == 0); err != nil {
				return "", err
			}
			for number := range uint64(caseRuns) {
				o, err := cell.simulate(number+1, caseDuration)
				if err != nil {
					return "", fmt.Errorf("%s, seed %d: %w", c.Name, number+1, err)
				}
				tallies[i].add(o)
			}
		}
		name := human.MarkdownCode(c.Name)
		if c.From != "" {
			name += " (" + c.From + ")"
		}
		table.AddRow(name, strconv.Itoa(c.Nodes), human.MarkdownCode(cell.Graph.String()), cell.Graph.Prospect().String(),
			tallies[0].String(), tallies[1].String())
	}
	return table.String(), nil
}

const caseDuration = 60 * time.Second

// cell returns the case as a cell.
func (c Case) cell(preVote bool) (cell cell, err error) {
	cell.PreVote = preVote
	if cell.Graph, err = digraph.Parse(c.Nodes, c.Graph); err == nil && c.First != "" {
		cell.First, err = digraph.Parse(c.Nodes, c.First)
	}
	return cell, err
}
