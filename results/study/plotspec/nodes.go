package plotspec

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
)

// The kinds of panels that show a metric of the nodes over time.
const (
	CPU      Kind = "cpu"
	Memory   Kind = "memory"
	Database Kind = "database size"
	Revision Kind = "revision"
)

// nodeKinds has the kinds that measures stand for with time on x.
var nodeKinds = map[string]Kind{"cpu time": CPU, "peak memory": Memory, "database size": Database}

// OfNodes reports whether the panel shows a metric of the nodes over time.
func (k Kind) OfNodes() bool { return k == CPU || k == Memory || k == Database || k == Revision }

// HasNodePanel reports whether a panel's kind is a metric of the nodes.
func (s Spec) HasNodePanel() bool {
	return slices.ContainsFunc(s.Panels, func(p Panel) bool { return p.Kind.OfNodes() })
}

// WithNodePanels returns the figure with the nodes' metrics in place of the measures that sum them up, if it has time
// on x.
func (s Spec) WithNodePanels() Spec {
	if !s.OverTime() {
		return s
	}
	s.Panels = slices.Clone(s.Panels)
	for i, p := range s.Panels {
		if p.Kind == Measures && len(p.Measures) == 1 && isOfNodes(p.Measures[0]) {
			s.Panels[i] = Panel{Kind: nodeKinds[p.Measures[0].Name]}
		}
	}
	return s
}

func isOfNodes(m measure.Measure) bool { return nodeKinds[m.Name] != "" }

// errNeedsTime is the error for a panel that is drawn over time, in a figure with something else on x.
func errNeedsTime(k Kind, x string) error {
	for name, kind := range nodeKinds {
		if kind == k {
			return fmt.Errorf("a %s panel has time on x, not %s; the measure %q has one value for a run", k, x, name)
		}
	}
	return fmt.Errorf("a %s panel has time on x, not %s", k, x)
}
