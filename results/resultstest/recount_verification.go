package resultstest

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// RecountVerification counts the totals of a table of verification in the records of the runs, which all have the same
// number of workers. It returns them by their columns in the CSV file. It is meant for runs in which no worker misses
// a generate pass or ends the load stalled, and whose damage is in files.
func RecountVerification(t *testing.T, dirs ...string) map[string]string {
	t.Helper()
	totals := map[string]int64{}
	for _, path := range dirs {
		dir, err := results.Open(path)
		require.NoError(t, err)
		h, _, err := dir.History()
		require.NoError(t, err)
		totals["runs"]++
		recountPasses(h.Passes, totals)
		recountWrites(h, totals)
	}
	fields := map[string]string{}
	for column, n := range totals {
		fields[column] = fmt.Sprint(n)
	}
	return fields
}

func recountPasses(passes []history.Pass, totals map[string]int64) {
	damaged := map[[2]string]bool{}
	workers := len(passes[0].Nodes)
	var passed int64
	for _, p := range passes {
		if p.Command != "verify" {
			continue
		}
		totals["verify_passes_begun"]++
		if p.Outcome == history.OK && len(p.Successful) == workers {
			passed++
		}
		for _, n := range p.Nodes {
			if n.State == "success" {
				totals["verified_files"] += n.Files
				totals["verified_bytes"] += n.Bytes
			}
			for _, d := range n.Damage {
				damaged[[2]string{n.Node, d.Path}] = true
			}
		}
	}
	totals["workers"] = int64(workers)
	totals["verify_passes_passed"] += passed
	totals["damaged_files"] += int64(len(damaged))
}

// recountWrites counts the acknowledged writes, and those of them that the store's history lacks.
func recountWrites(h *history.History, totals map[string]int64) {
	stored := map[[2]string]bool{}
	for _, c := range h.Changes {
		stored[[2]string{c.Key, c.Value}] = true
	}
	var lost int64
	for _, o := range h.Ops {
		if o.Kind != history.Write || o.Outcome != history.OK || o.Stage == history.Probing {
			continue
		}
		totals["acknowledged_writes"]++
		if !stored[[2]string{o.Key, o.Value}] {
			lost++
		}
	}
	totals["lost_writes"] += lost
}
