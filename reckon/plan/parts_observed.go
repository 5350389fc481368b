package plan

import (
	"fmt"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/external"
	"github.com/reckon-bench/reckon/reckon/link"
)

// The names of the topology and the fault of an observed run. They are not registered, because the links are the
// cluster's own and the user marks the faults.
const (
	ObservedTopology = "observed"
	observedFault    = "marked"
)

// assembleObserved is Assemble for an existing cluster. given names the flags in values that the user set.
func assembleObserved(w Args, values Flags, given []string) (Parts, error) {
	w.Topology = ObservedTopology
	w.Fault = observedFault
	p := Parts{Args: w, Given: given, Observed: true}
	a := &assembler{flags: values, given: given, effective: Flags{}}
	a.declare("", p.Options.BindObserved)
	p.System = buildOne(a, &external.Systems, w.System)
	a.declare(w.Topology, func(fs *pflag.FlagSet) {
		o := &observedTopology{}
		fs.IntVar(&o.members, "number-nodes", 3, "how many members are observed")
		p.Topology = o
	})
	p.Workloads = buildAll(a, &reckon.Workloads, w.Workload)
	if len(a.errs) == 0 {
		a.rejectUnknownFlags(p.Args)
	}
	p.Flags = a.effective
	if len(a.errs) > 0 {
		return p, a.errs[0]
	}
	return p, nil
}

// BindObserved declares the options that apply to an observed run. The others keep their defaults.
func (o *Options) BindObserved(fs *pflag.FlagSet) {
	*o = DefaultOptions()
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	o.Bind(all)
	o.CongestionControl = link.CongestionHost // the client runs on the machine itself
	names := []string{
		"seed", "duration", "failure-timeout", "op-timeout", "settle-timeout", "balance", "require-leader", "slo",
	}
	for _, name := range names {
		fs.AddFlag(all.Lookup(name))
	}
}

// observedTopology is the topology of an existing cluster: its members and one client, with no emulated links.
type observedTopology struct{ members int }

func (o *observedTopology) Layout() (reckon.Layout, error) {
	if o.members < 1 {
		return reckon.Layout{}, fmt.Errorf("--number-nodes %d: must be at least 1", o.members)
	}
	l := reckon.Layout{Clients: []string{"c1"}, Nearest: map[string]string{"c1": "n1"}, Links: link.Matrix{}}
	for i := range o.members {
		l.Nodes = append(l.Nodes, fmt.Sprintf("n%d", i+1))
	}
	return l, nil
}
