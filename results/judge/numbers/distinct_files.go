package numbers

import (
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// treeTally is what all passes found in one worker's tree.
type treeTally struct {
	generated int64           // files of its last completed generate
	listed    map[string]bool // damaged paths
	// The most that one pass found. Passes list only some paths, so their counts cannot be added.
	files, damagedFiles, damagedPaths int64
}

// countDistinctFiles sets the counts in which a file or a worker appears once, however many passes had it.
func countDistinctFiles(k *results.Kibishii, passes []check.JudgedPass) {
	trees := map[string]*treeTally{}
	for _, pass := range passes {
		for i, n := range pass.Record.Nodes {
			if trees[n.Node] == nil {
				trees[n.Node] = &treeTally{listed: map[string]bool{}}
			}
			switch tree := trees[n.Node]; {
			case pass.Parts[i] == check.Incomplete:
			case pass.Record.Command == "verify":
				tree.addCheck(n, n.Files)
			default:
				tree.addCheck(n, n.Rechecked)
				if n.State == "success" {
					tree.generated = n.Files
				}
			}
		}
	}
	k.Workers = len(trees)
	var allPaths int64
	for _, tree := range trees {
		paths := max(tree.damagedPaths, int64(len(tree.listed)))
		allPaths += paths
		k.DistinctDamaged += max(tree.damagedFiles, paths)
		k.Distinct += max(tree.files, paths)
	}
	k.DamagedMore = allPaths - int64(len(k.Damaged))
}

// addCheck adds one verification, which found that many files intact.
func (t *treeTally) addCheck(n history.PassNode, intact int64) {
	damaged := min(n.Missing+n.Corrupted, max(0, t.generated-intact)) + n.Extra // Missing also counts directories
	t.files = max(t.files, intact+damaged)
	t.damagedFiles = max(t.damagedFiles, damaged)
	t.damagedPaths = max(t.damagedPaths, int64(len(n.Damage))+n.More)
	for _, d := range n.Damage {
		t.listed[d.Path] = true
	}
}
