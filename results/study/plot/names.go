package plot

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// usesNames reports whether the figure has the names of cells on an axis, or selects runs by them.
func usesNames(s plotspec.Spec) bool {
	_, selects := s.Where[plotspec.NameAxis]
	return selects || slices.Contains([]string{s.X, s.Color, s.Columns}, plotspec.NameAxis)
}

// prefersNames reports whether names belong on x: the user chose neither axes nor a name for the files, and at least
// half of the configurations have a name.
func prefersNames(s plotspec.Spec) bool {
	named := map[string]bool{}
	all := map[string]bool{}
	for _, c := range s.Cells {
		if all[c.Name] = true; c.Named {
			named[c.Name] = true
		}
	}
	isOpen := s.Name == "" && s.X == "" && s.Color == "" && s.Columns == "" && s.Where == nil
	return isOpen && !s.Has(plotspec.CDF) && len(all) > 1 && 2*len(named) >= len(all)
}

// withNames returns the runs with the names of their cells as an axis, and those names in the order of the cells.
func withNames(runs []compare.Run, cells []plotspec.Cell) (_ []compare.Run, order map[string]int) {
	byDir := map[string]string{}
	order = map[string]int{}
	for i, c := range slices.Backward(cells) {
		byDir[c.Dir] = c.Name
		order[c.Name] = i
	}
	runs = slices.Clone(runs)
	for i, r := range runs {
		if name, ok := byDir[r.Dir]; ok {
			runs[i].Axes = maps.Clone(r.Axes)
			runs[i].Axes[plotspec.NameAxis] = name
		}
	}
	return runs, order
}

// namesExplain reports whether the axis needs no colours or figures of its own, because the figure has names and each
// stands for one of its values.
func (l *layout) namesExplain(axis string) bool {
	byName := []string{plotspec.NameAxis}
	return l.isUsed(plotspec.NameAxis) && len(groups(l.runs, byName)) == len(groups(l.runs, append(byName, axis)))
}
