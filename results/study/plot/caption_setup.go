package plot

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/show/scorecard"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// setupItems returns the parts of the scorecard's setup, and those that describe the run's workers.
func setupItems(r compare.Run) []scorecard.SetupItem {
	items := scorecard.SetupItems(r.Setup(), r.Axes["system"])
	for _, text := range workerTexts(r) {
		items = append(items, scorecard.SetupItem{Text: text})
	}
	return items
}

func workerTexts(r compare.Run) []string {
	k := r.Kibishii
	if k == nil || k.Workers == 0 {
		return nil
	}
	texts := []string{human.CountOf(k.Workers, "worker")}
	if t := k.Trees; t != nil {
		files := rangeText([]int64{t.MinFiles, t.MaxFiles}, human.Count)
		size := rangeText([]float64{float64(t.MinBytes), float64(t.MaxBytes)}, human.Size)
		texts = append(texts, "trees of "+files+" files and "+size+" each")
	}
	if k.Once {
		return append(texts, "generated once before the load")
	}
	return append(texts, "generated before each verify pass")
}

// setupText returns the items of the setup that all runs have in common, or "" if there are none.
func (c *captioner) setupText() string {
	var common []scorecard.SetupItem
	for i, r := range c.group.runs {
		items := setupItems(r)
		if i == 0 {
			common = slices.Clone(items)
		}
		common = slices.DeleteFunc(common, func(item scorecard.SetupItem) bool { return !slices.Contains(items, item) })
	}
	if len(common) == 0 {
		return ""
	}
	return "Setup: " + strings.Join(scorecard.ItemTexts(common), ", ") + "."
}

// differingSetupLines names the items of the setup that only some runs have: "Setup of wan: 3 clients, 3 workers."
// linksText has the links' delays.
func (c *captioner) differingSetupLines() (lines []string) {
	runs := compare.WholeRuns(c.group.runs)
	var items []scorecard.SetupItem
	owners := map[scorecard.SetupItem]map[*compare.Run]bool{}
	for i, r := range runs {
		for _, item := range append([]scorecard.SetupItem{{Text: clientsText(r)}}, setupItems(r)...) {
			if owners[item] == nil {
				owners[item] = map[*compare.Run]bool{}
				items = append(items, item)
			}
			owners[item][&runs[i]] = true
		}
	}
	var setups []partialSetup
	for _, item := range items {
		if item.Text == "" || item.IsDelay || len(owners[item]) == len(runs) {
			continue
		}
		axis, subject := c.describeOwners(runs, owners[item])
		if axis != "" && axis == item.Repeats {
			continue
		}
		i := slices.IndexFunc(setups, func(s partialSetup) bool { return maps.Equal(s.isOwner, owners[item]) })
		if i < 0 {
			i = len(setups)
			setups = append(setups, partialSetup{subject: subject, isOwner: owners[item]})
		}
		setups[i].items = append(setups[i].items, item.Text)
	}
	for _, s := range setups {
		lines = append(lines, "Setup of "+s.subject+": "+strings.Join(s.items, ", ")+".")
	}
	return lines
}

// A partialSetup has the items that exactly the same runs have.
type partialSetup struct {
	subject string // other runs may have the same, such as "2 runs"
	isOwner map[*compare.Run]bool
	items   []string
}

// describeOwners names some of the runs by their values on one axis, which it returns, or else on two. If no such
// values tell them from the others, it counts them.
func (c *captioner) describeOwners(runs []compare.Run, isOwner map[*compare.Run]bool) (axis, subject string) {
	axes := slices.DeleteFunc(slices.Sorted(maps.Keys(c.varying)), plotspec.IsSliceAxis)
	isDrawn := func(axis string) int {
		if c.isUsed(axis) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(axes, func(a, b string) int { return isDrawn(a) - isDrawn(b) })
	for _, axis := range axes {
		if subject := c.ownersBy(runs, isOwner, axis); subject != "" {
			return axis, subject
		}
	}
	for i, first := range axes {
		for _, second := range axes[i+1:] {
			if subject := c.ownersBy(runs, isOwner, first, second); subject != "" {
				return "", subject
			}
		}
	}
	return "", human.CountOf(len(isOwner), "run")
}

// ownersBy lists the owners' values on the axes. It returns "" if another run has the same values as an owner.
func (c *captioner) ownersBy(runs []compare.Run, isOwner map[*compare.Run]bool, axes ...string) string {
	var names []string
	owns := map[string]bool{} // by name
	for i, r := range runs {
		var values []string
		for _, axis := range axes {
			value := cmp.Or(valueOf(r, axis), "unset")
			if !isArgAxis(axis) {
				value = axis + " " + value
			}
			values = append(values, cmp.Or(c.labels[labelKey{axis, valueOf(r, axis)}], value))
		}
		name := strings.Join(values, " with ")
		owned, seen := owns[name]
		if seen && owned != isOwner[&runs[i]] {
			return ""
		}
		owns[name] = isOwner[&runs[i]]
		if !seen && owns[name] {
			names = append(names, name)
		}
	}
	return strings.Join(names, " and ")
}
