package measure

import (
	"math"

	"github.com/reckon-bench/reckon/results"
)

// nodes is what the nodes of the store used.
var nodes = needing("real nodes that report this metric, as etcd's do", []Measure{
	{
		Name: "peak memory", kind: kindSize, Doc: "the largest resident memory of any node",
		of: resource(1e6, func(r *results.Resources) *float64 { return r.PeakMemory }),
	},
	{
		Name: "cpu time", Label: "CPU time", kind: kindDuration,
		Doc: "CPU time of all nodes together during the load",
		of:  resource(1, func(r *results.Resources) *float64 { return r.CPUTime }),
	},
	{
		Name: "database size", kind: kindSize, Doc: "the largest database of any node",
		of: resource(1e6, func(r *results.Resources) *float64 { return r.Database }),
	},
	{
		Name: "fsync p99", Label: "p99 fsync latency", kind: kindLatency,
		Printed: "fsync p99", Doc: "p99 fsync latency of the slowest node's log during the load",
		of: resource(1, func(r *results.Resources) *float64 { return r.FsyncP99 }),
	},
	{
		Name: "late heartbeats", kind: kindTimeoutCount,
		Doc: "how often etcd warned during the load that its leader failed to send out a heartbeat on time",
		of:  resource(1, func(r *results.Resources) *float64 { return r.LateHeartbeats }),
	},
})

// resource returns a number of the summary's resources, divided by the size of the measure's unit.
func resource(unit float64, of func(*results.Resources) *float64) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		if o.Resources == nil {
			return math.NaN(), 0
		}
		return orNaN(of(o.Resources)) / unit, 0
	}
}

// kubernetes is what a Kubernetes control plane went through.
var kubernetes = needing("the workload control-plane", []Measure{
	{
		Name: "kubernetes restarts", Short: "restarts", Label: "control plane restarts",
		Printed: "restarts", Doc: "how often a component of the control plane exited by itself",
		of: ofKubernetes(func(k *results.Kubernetes) int { return len(k.Restarts) }),
	},
	{
		Name: "notready nodes", Label: "NotReady nodes", Doc: "nodes that were NotReady at some time",
		kind: kindTimeoutCount, of: ofKubernetes(notReadyNodes),
	},
	{
		Name: "evictions", Doc: "pods that were evicted from unreachable nodes",
		kind: kindTimeoutCount, of: ofKubernetes(func(k *results.Kubernetes) int { return len(k.Evicted) }),
	},
})

func ofKubernetes(count func(*results.Kubernetes) int) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		if o.Kubernetes == nil {
			return math.NaN(), 0
		}
		return float64(count(o.Kubernetes)), 0
	}
}

func notReadyNodes(k *results.Kubernetes) int {
	seen := map[string]bool{}
	for _, n := range k.NotReady {
		seen[n.Node] = true
	}
	return len(seen)
}
