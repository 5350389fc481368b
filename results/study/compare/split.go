package compare

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// By names the argument or flag whose values are the sides of a comparison.
type By struct {
	name   string   // as the user typed it, without dashes
	values []string // of A and B; nil if the runs must have exactly two
}

// ParseBy reads the values of --by: one NAME, or NAME=VALUE for A and then for B.
func ParseBy(terms []string) (By, error) {
	var by By
	errForm := errors.New("want one argument or flag, as in --by system, " +
		"or two of its values, as in --by fault=none --by fault=leader")
	for i, term := range terms {
		name, value, hasValue := strings.Cut(strings.TrimPrefix(term, "--"), "=")
		if name == "" || (i > 0 && name != by.name) {
			return By{}, errForm
		}
		by.name = name
		if hasValue {
			by.values = append(by.values, value)
		}
	}
	isName := len(terms) == 1 && by.values == nil
	isPair := len(terms) == 2 && len(by.values) == 2
	if !isName && !isPair {
		return By{}, errForm
	}
	return by, nil
}

// Split divides the runs into two sides, and drops those with other values. Unless by has values, A gets that of the
// first run. The directories in order come first. A directory whose plan cannot be read is left out of both sides.
func (s Side) Split(by By, order []string) (a, b Side, err error) {
	name := flags.FindAlias(by.name).Flag
	runs := NameFiles(s.allRuns(), name)
	sortByDirs(runs, order)
	values, err := by.sideValues(runs)
	if err != nil {
		return Side{}, Side{}, err
	}
	sideOf := map[string]int{} // by directory; -1 for neither
	for _, r := range runs {
		sideOf[r.Dir] = -1
		if value, ok := r.Axis(name); ok {
			sideOf[r.Dir] = slices.Index(values, value)
		}
	}
	var sides [2]Side
	for i := range sides {
		isOther := func(r Run) bool { return sideOf[r.Dir] != i }
		sides[i] = Side{
			Runs:     slices.DeleteFunc(slices.Clone(s.Runs), isOther),
			excluded: slices.DeleteFunc(slices.Clone(s.excluded), isOther),
			Left: slices.DeleteFunc(slices.Clone(s.Left), func(l Left) bool {
				side, hasPlan := sideOf[l.Dir]
				return hasPlan && side != i
			}),
		}
	}
	sides[0].ignoreFlagsUnknownTo(sides[1])
	sides[1].ignoreFlagsUnknownTo(sides[0])
	return sides[0], sides[1], nil
}

// sortByDirs sorts the runs as their directories are in order. The others follow by name.
func sortByDirs(runs []Run, order []string) {
	rank := map[string]int{} // negative, so that it is below that of the others
	for i, dir := range order {
		rank[dir] = i - len(order)
	}
	slices.SortFunc(runs, func(x, y Run) int {
		return cmp.Or(cmp.Compare(rank[x.Dir], rank[y.Dir]), strings.Compare(x.Dir, y.Dir))
	})
}

// sideValues returns the values of A and B as the runs record them.
func (by By) sideValues(runs []Run) ([]string, error) {
	alias := flags.FindAlias(by.name)
	var found []string
	firstRun := map[string]Run{} // by value
	for _, r := range runs {
		value, ok := r.Axis(alias.Flag)
		if _, isKnown := firstRun[value]; ok && !isKnown {
			firstRun[value] = r
			found = append(found, value)
		}
	}
	switch {
	case len(found) == 0:
		return nil, fmt.Errorf("--by %s: no run has that argument or flag", by.name)
	case len(found) == 1:
		return nil, fmt.Errorf("--by %s: the runs have only one value, %s", by.name, listOfValues(found))
	case by.values == nil && len(found) > 2:
		return nil, fmt.Errorf("--by %s: the runs have the values %s; choose two, as in %s", by.name, listOfValues(found),
			results.ShellJoin("--by", by.name+"="+found[0], "--by", by.name+"="+found[1]))
	case by.values == nil:
		return found, nil
	}
	var values []string
	for _, given := range by.values {
		i := slices.IndexFunc(found, func(value string) bool {
			return value == given || value == firstRun[value].RecordedValue(alias.Flag, alias.Value(given))
		})
		if i < 0 {
			return nil, fmt.Errorf("--by %s=%s: no run has that value; want one of %s", by.name, given, listOfValues(found))
		}
		values = append(values, found[i])
	}
	if values[0] == values[1] {
		return nil, fmt.Errorf("--by %s: both sides have the value %s", by.name, listOfValues(values[:1]))
	}
	return values, nil
}

// listOfValues returns recorded values for a message, as a shell takes them.
func listOfValues(values []string) string {
	const maxLength = 200
	return human.Line(conditions.WithTypedTimelines(results.ShellJoin(values...)), maxLength)
}

// ignoreFlagsUnknownTo treats a flag as not given if it has one value here, and no run of the other side takes it. A
// matrix gives a flag only to the cells that take it, so that is no second difference between the sides.
func (s Side) ignoreFlagsUnknownTo(other Side) {
	given := map[string]bool{}
	own := s.allRuns()
	others := other.allRuns()
	for _, r := range own {
		maps.Copy(given, r.given)
	}
	maps.DeleteFunc(given, func(flag string, _ bool) bool {
		takesFlag := func(r Run) bool {
			_, ok := r.Axes[flag]
			return ok
		}
		return slices.ContainsFunc(others, takesFlag) || len(valuesOf(own, flag)) > 1
	})
	for _, runs := range [][]Run{s.Runs, s.excluded} {
		for i := range runs {
			runs[i].given = maps.Clone(runs[i].given)
			maps.DeleteFunc(runs[i].given, func(flag string, _ bool) bool { return given[flag] })
		}
	}
}
