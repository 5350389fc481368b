package plot

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// hitAxis replaces the axis that names the faults. Its values also say whom a fault hit.
const hitAxis = "fault and hit"

// hitOf returns what the run's fault hit by chance, or "".
func hitOf(r compare.Run) string { return r.Conditions().RandomHit() }

// axisToSplit returns the field of the axis that can tell hits apart, or nil: the one that names the faults, or else
// the colours if they are unused. A line over time is not split, because its band shows all runs.
func (l *layout) axisToSplit() *string {
	namesFaults := func(axis string) bool { return axis == "fault" || axis == plotspec.NameAxis }
	switch {
	case l.OverTime() || (namesFaults(l.X) && l.xMeasure != nil):
		return nil
	case namesFaults(l.X) || l.X == "":
		return &l.X
	case namesFaults(l.Color) || (l.Color == "" && !l.Has(plotspec.Verification)):
		return &l.Color
	}
	return nil
}

// splitByHit puts hitAxis in place of an axis, if a fault had a random target and the figure has room. It then returns
// copies of the runs that have that axis.
func (l *layout) splitByHit(runs []compare.Run) (_ []compare.Run, isSplit bool) {
	axis := l.axisToSplit()
	if axis == nil || !slices.ContainsFunc(runs, func(r compare.Run) bool { return hitOf(r) != "" }) {
		return runs, false
	}
	source := l.hitSource()
	names := l.varying[source]
	if names == nil {
		names = []string{valueOf(runs[0], source)}
	}
	valueFor := func(name, hit string) string { return name + "\n" + hit }
	split := slices.Clone(runs)
	for i, r := range runs {
		split[i].Axes = maps.Clone(r.Axes)
		split[i].Axes[hitAxis] = valueFor(valueOf(r, source), hitOf(r))
	}
	var values []string
	labels := map[labelKey]string{}
	for _, name := range names {
		for _, hit := range []string{"", conditions.LeaderHit, conditions.FollowerHit} {
			if value := valueFor(name, hit); len(runsWith(split, hitAxis, value)) > 0 {
				values = append(values, value)
				labels[labelKey{hitAxis, value}] = withHit(l.seriesLabel(source, name), hit)
			}
		}
	}
	needsColours := *axis == l.Color || l.Has(plotspec.CDF)
	if needsColours && len(values) > mostColours {
		return runs, false
	}
	if axis == &l.X && !l.OnlyCDF() {
		l.XLabel = cmp.Or(l.XLabel, l.xQuantity().name)
	}
	maps.Copy(labels, l.labels)
	if l.Color == l.X && l.X != "" {
		l.Color = hitAxis
	}
	*axis = hitAxis
	l.labels = labels
	l.varying[hitAxis] = values
	return split, true
}

// hitSource returns the axis that hitAxis replaces. The layout must have one to split.
func (l *layout) hitSource() string { return cmp.Or(*l.axisToSplit(), "fault") }

// withHitColumn returns the table with the source axis in place of hitAxis, and a last column "hit".
func withHitColumn(table [][]string, source string) [][]string {
	i := slices.Index(table[0], hitAxis)
	all := [][]string{slices.Concat(table[0][:i], []string{source}, table[0][i+1:], []string{"hit"})}
	for _, row := range table[1:] {
		label, hit, _ := strings.CutLast(row[i], "\n")
		all = append(all, slices.Concat(row[:i], []string{label}, row[i+1:], []string{hit}))
	}
	return all
}

func withHit(label, hit string) string {
	if hit == "" {
		return label
	}
	return label + ": " + hit
}

// leaderShares returns the share of the runs that hit the leader, for each point with a random target.
func leaderShares(points []*group) (shares []float64) {
	for _, g := range points {
		var hits, known float64
		for _, r := range g.runs {
			if isHit, ok := r.Conditions().HitLeader(); ok {
				known++
				if isHit {
					hits++
				}
			}
		}
		if known > 0 {
			shares = append(shares, hits/known)
		}
	}
	return shares
}

// noteHits says whether the hits of a random target are drawn apart, make points differ, or are pooled in them.
func (r *runNotes) noteHits() {
	axes := slices.DeleteFunc([]string{r.X, r.Color, r.Columns}, plotspec.IsSliceAxis)
	var pooled []*group
	var counts []int
	for _, g := range groups(compare.WholeRuns(r.group.runs), axes) {
		if r.isUsed(hitAxis) && hitOf(g.runs[0]) != "" {
			counts = append(counts, len(g.runs))
		} else {
			pooled = append(pooled, g)
		}
	}
	if len(counts) > 0 {
		runs := strings.TrimSuffix(rangeText(counts, human.Count), human.Count(slices.Max(counts))) +
			human.CountOf(slices.Max(counts), "run")
		r.explain("Hits on the leader and on followers are drawn apart, with " + runs + " each.")
	}
	switch shares := leaderShares(pooled); {
	case len(shares) == 0:
	case slices.Min(shares) < slices.Max(shares):
		r.note("Warning: the points differ in how often a random target was the leader: in " +
			rangeText(shares, human.Share) + " of their runs.")
	case 0 < shares[0] && shares[0] < 1:
		r.note("A random target was the leader in " + human.Share(shares[0]) + " of its runs, which are pooled.")
	}
}
