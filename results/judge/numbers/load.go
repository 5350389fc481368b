package numbers

import (
	"iter"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// A slicedLoad selects the operations of the load by slice: by kind, client, region, node or role.
type slicedLoad struct {
	rec      *record
	window   faultWindow
	cluster  *clusterState
	outcomes *opOutcomes
}

// sliceOps yields the operations of the load that belong to the slice. The zero Slice has them all.
func (l *slicedLoad) sliceOps(s results.Slice) iter.Seq2[int, *history.Row] {
	roleOf := l.roles()
	nameOf := func(i int) string {
		client, node := l.rec.hostsOf(i)
		switch s.Label {
		case results.ByRegion:
			return l.rec.Info.Regions[client]
		case results.ByClient:
			return client
		case results.ByRole:
			return roleOf(node)
		}
		return node
	}
	return func(yield func(int, *history.Row) bool) {
		for i, o := range l.rec.H.Rows() {
			ofKind := o.Stage == history.Load && (s.Kind == "" || s.Kind == kindNames[o.Kind])
			if ofKind && (s.Label == "" || nameOf(i) == s.Name) && !yield(i, o) {
				return
			}
		}
	}
}

// roles returns a function that gives a node's role before the first fault. The role is "" if no leader was known.
func (l *slicedLoad) roles() func(node string) string {
	leader := l.cluster.Leaders().At(l.rec.Since(l.rec.measuredFrom()))
	if l.window.FaultFrom >= 0 {
		leader = l.cluster.Leaders().At(l.rec.Since(l.window.FaultFrom))
	}
	return func(node string) string {
		switch {
		case leader == "" || node == results.UnknownNode:
			return ""
		case node == leader:
			return results.LeaderRole
		}
		return results.FollowerRole
	}
}

// Latencies returns the latency samples by phase, and by kind (reads, writes), in the order of the record.
func (l *slicedLoad) Latencies() (byPhase [3][]time.Duration, byKind [2][]time.Duration) {
	return l.LatenciesOf(results.Slice{})
}

// LatenciesOf is Latencies for the operations of a slice.
func (l *slicedLoad) LatenciesOf(s results.Slice) (byPhase [3][]time.Duration, byKind [2][]time.Duration) {
	for i, o := range l.sliceOps(s) {
		if l.rec.isMeasured(o) && l.outcomes.Acknowledged(i, o) {
			p := l.window.phaseOf(o.Due, o.Return)
			byPhase[p] = append(byPhase[p], o.Latency())
			byKind[o.Kind] = append(byKind[o.Kind], o.Latency())
		}
	}
	return byPhase, byKind
}
