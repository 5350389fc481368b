package measure

import (
	"slices"

	"github.com/reckon-bench/reckon/results"
)

func redefinedIn13(m Measure, o Outcome) bool {
	return m.selector.Label == results.ByFault && nodeOutageOutlastsHeal(o)
}

// nodeOutageOutlastsHeal reports whether a node had a certain or possible outage after a fault was healed.
func nodeOutageOutlastsHeal(o Outcome) bool {
	firstHeal := o.LoadEnd
	for _, k := range o.Injections {
		if k.TookEffect() && k.Healed != nil {
			firstHeal = min(firstHeal, *k.Healed)
		}
	}
	isDownLater := func(g *results.Gap) bool {
		later := [2]float64{firstHeal, o.LoadEnd}
		return g != nil && results.Overlap(later, slices.Concat(g.Outages, g.Possible)...) > 0
	}
	return slices.ContainsFunc(o.Outages.Members, func(node results.Part) bool {
		return isDownLater(&node.Gap) || isDownLater(node.Reads) || isDownLater(node.Writes)
	})
}
