package sim

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// Ignored says, in a line each, which flags have no effect on a simulated run, although it takes them.
func Ignored(p *plan.Plan) (notes []string) {
	o := p.Options
	for _, x := range []struct {
		given     bool
		flag, why string
	}{
		{o.CompactEvery > 0, "--compact-every", "simulated stores are not compacted during the load"},
		{o.HashEvery > 0, "--hash-every", "the states of simulated members are compared after every change"},
		{o.Disk != "auto", "--disk " + o.Disk, "simulated disks are all of one kind, which suffices for every fault"},
		{o.NodeCPUs > 0, "--node-cpus", "simulated nodes are not processes"},
		{o.NodeDirs != "", "--node-dirs", "simulated disks are in memory"},
		{o.RecordDisks, "--record-disks", "simulated disks are not recorded"},
		{o.Links != "auto", "--links " + o.Links, "the simulator has its own links"},
		{o.CongestionControl == link.CongestionHost, "--congestion-control host", "the simulator has only CUBIC"},
		{slices.Contains(p.Given, "etcd-verify"), "--etcd-verify", "the model of etcd has invariants instead"},
	} {
		if x.given {
			notes = append(notes, x.flag+" has no effect: "+x.why)
		}
	}
	return notes
}
