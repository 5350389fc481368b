package gate

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A night is one run of a matrix file.
type night struct {
	*index.Index
	dir      string
	shownDir string                  // dir, or what it will be renamed to
	path     string                  // of an earlier night, below the directory of --baseline
	results  map[plan.Args][]*result // by withoutAliases
	whole    *night                  // see withAllShards
}

func newNight(dir string, x *index.Index) *night {
	n := &night{Index: x, dir: dir, shownDir: dir, results: map[plan.Args][]*result{}}
	for _, g := range x.Groups() {
		args := withoutAliases(g.Cells[0].Args)
		written, _ := plan.WithCurrentNames(g.Cells[0].Flags, nil) // the index keeps the former names, from which its seeds follow
		n.results[args] = append(n.results[args], &result{Group: g, night: n, written: written})
	}
	n.assignAxes()
	n.assignChanges()
	return n
}

func (n *night) isAccepted() bool { return n.Baseline != nil && n.Baseline.Accept }

// isRed reports whether the night failed, or had a measure that was worse or undecided.
func (n *night) isRed() bool {
	return n.Worst() == results.StatusInvalid || (n.Baseline != nil && len(n.Baseline.WorseOrUndecided()) > 0)
}

// hasSameFile reports whether both nights ran a matrix file of the same name.
func (n *night) hasSameFile(other *night) bool {
	return filepath.Base(n.File) == filepath.Base(other.File)
}

// hasSameJob reports whether both nights ran the same shard of the same file, and are both real or both simulated.
func (n *night) hasSameJob(other *night) bool {
	return n.hasSameFile(other) && n.Simulated == other.Simulated && n.Shard.String() == other.Shard.String()
}

// changes returns what the night's own comparison found.
func (n *night) changes() []index.Change {
	if n.Baseline == nil {
		return nil
	}
	return n.Baseline.Changes
}

// assignChanges gives each result what the night's own comparison found in it.
func (n *night) assignChanges() {
	changes := map[string][]index.Change{}
	for _, c := range n.changes() {
		changes[c.Configuration] = append(changes[c.Configuration], c)
	}
	for _, all := range n.results {
		for _, r := range all {
			r.changes = changes[r.Name]
		}
	}
}

// resultsInOrder returns the night's results in the order of its file.
func (n *night) resultsInOrder() (all []*result) {
	for _, g := range n.Groups() {
		all = append(all, n.resultNamed(g.Name, g.Cells[0].Args))
	}
	return all
}

// resultNamed returns the result of one of the night's own configurations.
func (n *night) resultNamed(name string, args plan.Args) *result {
	all := n.results[withoutAliases(args)]
	return all[slices.IndexFunc(all, func(r *result) bool { return r.Name == name })]
}

// label names the night for people: "1a2b3c4 of 2026-12-29".
func (n *night) label() string {
	return cmp.Or(n.Tag, filepath.Base(n.shownDir)) + " of " + n.Started.Format(time.DateOnly)
}

// readEarlier reads the matrices that began before the current one, and are real or simulated as it is.
func (c *comparer) readEarlier() error {
	matrices, left, err := archive.FindMatrices(c.Dir)
	if errors.Is(err, os.ErrNotExist) {
		c.Lost = true
		return nil
	}
	if err != nil {
		return fmt.Errorf("--baseline: %w", err)
	}
	for _, l := range left {
		c.note("Left out", l.Path+": "+l.Why)
		if _, err := os.Stat(filepath.Join(c.Dir, l.Path, index.IndexFile)); err == nil {
			c.lostNights = true
		}
	}
	for _, m := range matrices {
		if !m.Started.Before(c.current.Started) {
			continue
		}
		dir := filepath.Join(c.Dir, m.Path)
		switch x, err := readIndex(dir); {
		case err != nil:
			c.note("Left out", m.Path+": "+err.Error())
			c.lostNights = true
		case lacksItsComparison(x):
			c.note("Left out, as they ended before their comparison; --resume finishes them", m.Path)
			c.lostNights = c.lostNights || c.current.hasSameJob(&night{Index: x}) // others may still be running
		case x.Simulated == c.current.Simulated:
			if !c.current.ExposesSecrets() { // else an earlier release began it too
				x.MaskSecrets()
			}
			n := newNight(dir, x)
			n.path = m.Path
			c.earlier = append(c.earlier, n)
		default:
			c.note("Left out, as real and simulated runs are never compared", m.Path)
		}
	}
	slices.SortStableFunc(c.earlier, func(a, b *night) int {
		return cmp.Or(a.Started.Compare(b.Started), b.precedence()-a.precedence(), len(b.Cells)-len(a.Cells))
	})
	return nil
}

// lacksItsComparison reports whether a matrix asked for a comparison and never got it, as when its job was killed.
// Nothing shows that its runs were good. The releases that did not write Needed wrote changes or notes.
func lacksItsComparison(x *index.Index) bool {
	b := x.Baseline
	return b != nil && b.Needed == nil && len(b.Changes)+len(b.Notes) == 0
}

// precedence decides which copy of a night counts. A merged matrix begins when its first shard does.
func (n *night) precedence() int {
	switch {
	case n.Baseline == nil:
		return 0
	case n.Baseline.Accept:
		return 2
	}
	return 1
}

func readIndex(dir string) (*index.Index, error) {
	content, err := results.ReadRegular(filepath.Join(dir, index.IndexFile))
	if err != nil {
		return nil, err
	}
	x := new(index.Index)
	if err := json.Unmarshal(content, x); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(x.Cells, func(c *index.Cell) bool { return c == nil || c.Cell == nil }) ||
		slices.Contains(x.OtherCells, nil) {
		return nil, errors.New("its index has an empty cell")
	}
	return x, nil
}
