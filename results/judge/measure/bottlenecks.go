package measure

import (
	"math"

	"github.com/reckon-bench/reckon/results"
)

// linksAloneName is the name of the measure for the whole load.
const linksAloneName = "links alone"

// linksAlone returns the median latency that the links alone cause, for each phase and each kind.
func linksAlone() (all []Measure) {
	add := func(name, label string, ops opSet) {
		all = append(all, Measure{
			Name: linksAloneName + name, Label: "links alone" + label, kind: kindLinksAlone,
			Printed: linksAloneName + name,
			Doc:     "median latency of the protocol's round trips alone" + label,
			Control: ops.phase.index == 0, needsFault: ops.phase.needsFault(), selects: &ops,
			of: func(o Outcome) (float64, int) { return ops.linksAlone(o), 0 },
		})
	}
	for _, p := range phases {
		add(p.name, p.label, opSet{phase: p})
	}
	for _, kind := range []string{"read", "write"} {
		add(" "+kind+"s", ", for "+kind+"s", opSet{wholeLoad, kind})
	}
	return needing("a load on an etcd that reckon starts", all)
}

// linksAlone returns the operations' median latency on the links alone, or NaN.
func (s opSet) linksAlone(o Outcome) float64 {
	if o.slice != nil {
		return orNaN(in(s.phase, o.slice.LinksAlone))
	}
	if s.kind == "" {
		return orNaN(in(s.phase, o.LinksAlone))
	}
	for _, slice := range o.Slices {
		if slice.Label == "" && slice.Kind == s.kind {
			return orNaN(in(s.phase, slice.LinksAlone))
		}
	}
	return math.NaN()
}

// excess returns how much longer writes took than their routes, for each phase.
func excess() (all []Measure) {
	for _, p := range phases {
		all = append(all, Measure{
			Name: "excess" + p.name, Label: "time beyond the network" + p.label, kind: kindLatency,
			Printed: "excess p50" + p.name,
			Doc:     "median time that writes took beyond the network" + p.label,
			Control: p.index == 0, needsFault: p.needsFault(), ofAnswered: &opSet{phase: p},
			of: func(o Outcome) (float64, int) { return orNaN(in(p, o.Excess)), 0 },
		})
	}
	return needing("writes without a lock, on an etcd that reckon starts", all)
}

// bottlenecks is how close links and disks were to their limits.
var bottlenecks = []Measure{
	{
		Name: "busiest link", kind: kindUtilization, Quantity: "share of the rate",
		needs: "a link with a rate limit",
		Doc:   "largest share of its rate limit that a path or host used, in its worst phase",
		of: func(o Outcome) (float64, int) {
			return fieldOf(o.Bottlenecks.Link, func(l results.BusiestLink) float64 { return 100 * l.Used }), 0
		},
	},
	{
		Name: "tcp backlog", Label: "TCP backlog", kind: kindSize,
		needs: "emulated links, and a kernel with sock_diag",
		Doc:   "median of the unsent bytes in the sockets of the worst path, in its worst phase",
		of: func(o Outcome) (float64, int) {
			return fieldOf(o.Bottlenecks.Backlog, func(b results.TCPBacklog) float64 { return b.Unsent / 1e6 }), 0
		},
	},
	{
		Name: "slowest disk", Label: "fsync latency of the slowest disk", kind: kindLatency,
		Printed: "slowest disk", needs: "nodes that report their fsyncs, as etcd's do",
		Doc: "usual fsync latency of the slowest node, in its worst phase",
		of: func(o Outcome) (float64, int) {
			return fieldOf(o.Bottlenecks.Disk, func(d results.SlowestDisk) float64 { return d.Fsync }), 0
		},
	},
}

// fieldOf returns a number of v, or NaN if v is nil.
func fieldOf[T any](v *T, field func(T) float64) float64 {
	if v == nil {
		return math.NaN()
	}
	return field(*v)
}
