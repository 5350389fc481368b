package numbers

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func TestEachFileCountsOnce(t *testing.T) {
	paths := func(from, to int) (all []history.Damage) {
		for i := from; i < to; i++ {
			all = append(all, history.Damage{Path: fmt.Sprint("path", i)})
		}
		return all
	}
	type found = []history.PassNode
	first := history.PassNode{Files: 199, Corrupted: 1, Damage: paths(0, 1)}
	extra := history.PassNode{Files: 200, Extra: 1, Damage: paths(0, 1)}
	for name, c := range map[string]struct {
		verifies              found // of c1; c2 is intact, and each has 200 files
		paths, damaged, files int64
	}{
		"intact":              {found{{Files: 200}, {Files: 200}}, 0, 0, 400},
		"one file twice":      {found{first, first}, 1, 1, 400},
		"two files in turn":   {found{first, {Files: 199, Missing: 1, Damage: paths(1, 2)}}, 2, 2, 400},
		"an extra file stays": {found{extra, extra}, 1, 1, 401},
		"a lost directory":    {found{{Files: 160, Missing: 41, Damage: paths(0, 1)}}, 1, 40, 400},
		"an empty volume":     {found{{Files: 200}, {Missing: 204, Damage: paths(0, 44)}}, 44, 200, 400},
		"never read":          {found{{}}, 0, 0, 200},
		"all files twice": {found{
			{Corrupted: 200, Damage: paths(0, 100), More: 100}, {Corrupted: 200, Damage: paths(20, 120), More: 100},
		}, 200, 200, 400},
	} {
		whole := func(node string) history.PassNode { return history.PassNode{Node: node, State: "success", Files: 200} }
		h := new(history.History)
		for _, n := range c.verifies {
			n.Node = "c1"
			h.Passes = append(h.Passes, history.Pass{Command: "generate", Nodes: found{whole("c1"), whole("c2")}},
				history.Pass{Command: "verify", Nodes: found{n, whole("c2")}})
		}
		var k results.Kibishii
		countDistinctFiles(&k, check.PassOutcomeOf(h))
		assert.Equal(t, c.paths, k.DamagedMore, name)
		assert.Equal(t, c.damaged, k.DamagedFiles(), name)
		assert.Equal(t, c.files, k.Distinct, name)
	}
}
