package gate

import (
	"path"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A Place is where the gate puts a run among the nights.
type Place struct {
	// Latest has the runs of the newest night in the same history. Their flags differ from the run's after an edit.
	Latest []string
	Failed bool // the gate failed the run's configuration in its night
	// Undecided is set if the gate could neither pass nor fail the run's configuration in its night.
	Undecided bool
}

// Histories returns the place of each run in the archive's matrices. All paths are relative to the archive's root.
// Only a night that was compared with a baseline continues the histories of earlier ones.
func Histories(x *archive.Index) map[string]Place {
	if !slices.ContainsFunc(x.Matrices, func(m *archive.Matrix) bool { return m.Gated != "" }) {
		return nil
	}
	places := map[string]Place{}
	var lineages []*lineage // one for each history, the newest first
	nights := readNights(x)
	for i, n := range nights {
		headOf := map[*result]*result{}
		for _, l := range lineages {
			if n.Simulated != l.head.night.Simulated {
				continue
			}
			if r := l.step(n, nights[i+1:]); r != nil && headOf[r] == nil {
				headOf[r] = l.head
			}
		}
		for _, r := range n.resultsInOrder() {
			head := headOf[r]
			if head == nil {
				head = r
			}
			if head == r && n.Baseline != nil {
				lineages = append(lineages, newLineage(r))
			}
			place := Place{Latest: head.runPaths(), Failed: r.hasRegression() && n.Baseline.Gate}
			place.Undecided = slices.ContainsFunc(r.changes, index.Change.IsUndecided) && n.Baseline.Gate
			for _, run := range r.runPaths() {
				places[run] = place
			}
		}
	}
	return places
}

// readNights returns the archive's matrices, the newest first.
func readNights(x *archive.Index) (nights []*night) {
	for _, m := range x.Matrices {
		dir := filepath.Join(x.Root, m.Path)
		stored, err := readIndex(dir)
		if err != nil { // its runs keep their own configurations
			continue
		}
		n := newNight(dir, stored)
		n.path = m.Path
		nights = append(nights, n)
	}
	return nights
}

func (r *result) runPaths() (paths []string) {
	for _, c := range r.Cells {
		paths = append(paths, path.Join(r.night.path, index.CellsDir, c.Name))
	}
	return paths
}
