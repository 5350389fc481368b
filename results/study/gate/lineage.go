package gate

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A lineage follows a configuration back through the nights, also where its file replaced the version of its system.
type lineage struct {
	head   *result
	system string // the configuration's system in the night later
	later  *night // the earliest night so far whose file has the configuration with that system
	// isUnpaired is set if the last step found that the system was new, beside more or fewer that had vanished.
	isUnpaired bool
}

func newLineage(head *result) *lineage {
	return &lineage{head: head, system: head.Cells[0].Args.System, later: head.night}
}

// step returns the configuration's result in n, or nil. The nights must come in order, the newest first. older
// has the nights before n.
//
// The versions that only one of two nights has are paired in the order of their file, if they are equally many.
func (l *lineage) step(n *night, older []*night) *result {
	l.isUnpaired = false
	if r := n.matchingResult(l.head, l.system); r != nil {
		if n.hasSameFile(l.later) {
			l.later = n
		}
		return r
	}
	if !n.hasSameFile(l.later) { // files that share a directory run side by side
		return nil
	}
	then := n.versionsOf(l.head)
	now := l.later.versionsOf(l.head)
	vanished := without(then, now)
	added := without(now, then)
	i := slices.Index(added, l.system)
	switch {
	case i < 0 || len(then) == 0: // another shard has it, or the night lacks the configuration
		return nil
	case slices.ContainsFunc(older, l.ranIn): // the versions take turns, or this one is a rollback
		return nil
	case len(vanished) == len(added):
		l.system = vanished[i]
	default:
		l.isUnpaired = len(vanished) > 0
	}
	l.later = n
	return n.matchingResult(l.head, l.system)
}

// ranIn reports whether n is a night of the same file that has the configuration with the lineage's present system.
func (l *lineage) ranIn(n *night) bool {
	return n.Simulated == l.later.Simulated && n.hasSameFile(l.later) && n.matchingResult(l.head, l.system) != nil
}

func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(others, s) })
}

// versionsOf returns the systems with which the night's file has the configuration, in the order of the file. They
// differ from its own at most from the @ on.
func (n *night) versionsOf(r *result) (systems []string) {
	store := func(system string) string {
		name, _, _ := strings.Cut(system, "@")
		return name
	}
	whole := n.withAllShards()
	var tried []string
	for _, cell := range whole.Cells {
		system := cell.Args.System
		if store(system) != store(r.Cells[0].Args.System) || slices.Contains(tried, system) {
			continue
		}
		tried = append(tried, system)
		if whole.matchingResult(r, system) != nil {
			systems = append(systems, system)
		}
	}
	return systems
}

// withAllShards returns the night with the cells of the other shards too. Those have no runs.
func (n *night) withAllShards() *night {
	if len(n.OtherCells) == 0 {
		return n
	}
	if n.whole == nil {
		x := *n.Index
		x.Cells = append(index.Cells(n.OtherCells), n.Cells...)
		slices.SortFunc(x.Cells, func(a, b *index.Cell) int { return a.Number - b.Number })
		n.whole = newNight(n.dir, &x)
		n.whole.shownDir = n.shownDir
	}
	return n.whole
}

// matches returns the configuration's results in the earlier nights, the oldest first. isUnpaired reports that its
// version replaced others in a way that leaves its history open, and that no night has been accepted since.
func (c *comparer) matches(now *result) (all []*result, isUnpaired bool) {
	l := newLineage(now)
	isDecided := c.Accept
	for i, n := range slices.Backward(c.earlier) {
		r := l.step(n, c.earlier[:i])
		if r != nil {
			all = append(all, r)
		}
		switch {
		case isDecided:
		case l.isUnpaired:
			isUnpaired = true
		case r == nil || n.Baseline == nil:
		case slices.Contains(n.Baseline.Unpaired, r.Name): // the night of the change may have been deleted
			isUnpaired = true
		default: // the night was accepted, or the version has a history of its own
			isUnpaired = false
			isDecided = true
		}
	}
	slices.Reverse(all)
	return all, isUnpaired
}
