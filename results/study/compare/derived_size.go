package compare

const nodesAxis = "--number-nodes"

// SizeFollowsRegions reports whether the runs' numbers of nodes only follow from their regions: no run was given
// --number-nodes, and runs with the same regions have the same number.
func SizeFollowsRegions(runs []Run) bool {
	type regions struct{ list, matrix string }
	sizes := map[regions]string{}
	for _, r := range runs {
		key := regions{r.Axes["--wan-regions"], r.Axes["--wan-matrix"]}
		size, isKnown := sizes[key]
		if r.given[nodesAxis] || (isKnown && size != r.Axes[nodesAxis]) {
			return false
		}
		sizes[key] = r.Axes[nodesAxis]
	}
	return true
}
