package matrix

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// matchExcludes reports whether an entry of exclude matches the cell, and marks each that does as used. removed has
// the file's flags that the cell does not take. An entry that names one of those does not match.
func (f *File) matchExcludes(c *Cell, removed plan.Flags, used []bool) (hit bool) {
	for i, w := range f.exclude {
		if w.matches(c) {
			used[i] = true
			hit = true
		} else if !used[i] {
			used[i] = f.excludesDuplicate(w, c, removed)
		}
	}
	return hit
}

// excludesDuplicate reports whether the entry would match the cell if that took the removed flags, and spares another
// value of one of them. Such an entry only asks that the cell runs once, as it does.
func (f *File) excludesDuplicate(w where, c *Cell, removed plan.Flags) bool {
	sparesValue := func(t term) bool { return removed[t.name] != nil && len(t.any) < len(f.values(t.name)) }
	if !slices.ContainsFunc(w.terms, sparesValue) {
		return false
	}
	whole := Cell{Args: c.Args, Flags: maps.Clone(c.Flags)}
	maps.Copy(whole.Flags, removed)
	return w.matches(&whole)
}

// entryRuns is what one of the file's products gives to the matrix.
type entryRuns struct {
	added     int
	duplicate strippedCell // one that the matrix had already, apart from flags that it does not take
}

// checkEntries returns an error for an entry of include that adds no run.
func (f *File) checkEntries(entries []entryRuns) error {
	for i, e := range entries {
		if e.added > 0 || e.duplicate.cell == nil {
			continue
		}
		b := f.products[i]
		flags := strings.Join(sortedKeys(e.duplicate.removed), " or ")
		return fmt.Errorf("%s:%d: include: %s adds no run, because %s does not take %s and is in the matrix already; "+
			"remove the entry, or name arguments that take %[5]s",
			f.Name, b.line, cmp.Or(b.label, "the entry"), e.duplicate.cell.Args, flags)
	}
	return nil
}
