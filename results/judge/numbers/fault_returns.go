package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/results"
)

// A returnFinder finds the times in which the nodes of an injection still did not serve after its heal.
type returnFinder struct {
	rec        *record
	injections []results.Injection
	actedAt    []time.Duration            // when each acted; sorted
	nodeDown   map[string][][2]float64    // the outages of each node; sorted and disjoint
	caused     map[int][]results.Downtime // the outages of nodes, by the injection to which they are attributed
}

func newReturnFinder(r *record, injected *injectionLog, outages []results.Downtime) returnFinder {
	f := returnFinder{
		rec: r, injections: injected.injections, actedAt: injected.injectionTimes(nil),
		nodeDown: map[string][][2]float64{}, caused: map[int][]results.Downtime{},
	}
	for _, d := range outages {
		if d.Scope != results.OfMember {
			continue
		}
		f.nodeDown[d.Of] = append(f.nodeDown[d.Of], d.Span())
		if d.Injection != nil {
			f.caused[*d.Injection] = append(f.caused[*d.Injection], d)
		}
	}
	for node, spans := range f.nodeDown {
		f.nodeDown[node] = unionSpans(r.Since(r.LoadEnd), spans)
	}
	return f
}

// after returns the outages of the injections' nodes between the heal and the next injection. A flooded node may
// answer for a moment before it falls silent, so an outage need not begin before the heal.
func (f returnFinder) after(injections []int, healed time.Duration) (all []Span) {
	end := f.rec.LoadEnd
	if i, _ := slices.BinarySearch(f.actedAt, healed); i < len(f.actedAt) {
		end = min(end, f.actedAt[i]-1)
	}
	for _, node := range f.affectedNodes(injections, healed) {
		for _, at := range spansTouching(f.nodeDown[node], [2]float64{f.rec.Since(healed), f.rec.Since(end)}) {
			down := Span{From: max(healed, f.rec.instantAt(at[0])), To: min(end, f.rec.instantAt(at[1]))}
			if down.From < down.To {
				all = append(all, down)
			}
		}
	}
	return all
}

// affectedNodes returns the nodes that the injections acted on, and those that they took out of service before the
// heal.
func (f returnFinder) affectedNodes(injections []int, healed time.Duration) (nodes []string) {
	for _, i := range injections {
		k := f.injections[i]
		nodes = append(nodes, k.Impaired...)
		nodes = append(nodes, k.LinksOf...)
		if k.Action != nil {
			nodes = append(nodes, k.Action.Hosts...)
		}
		for _, d := range f.caused[i] {
			if f.rec.instantAt(d.From) < healed {
				nodes = append(nodes, d.Of)
			}
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}
