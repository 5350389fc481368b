package plan

import (
	"fmt"
	"maps"
	"slices"
)

// hostCounter is a workload that reads from a file how many hosts it needs, as with --compose.
type hostCounter interface {
	// HostCounts returns 0 where any number will do.
	HostCounts() (nodes, clients int, err error)
}

// assembleSized is Assemble with as many hosts as the workloads need, unless flags say how many there are. The numbers
// count as given, so a record has them.
func assembleSized(w Args, given Flags) (Parts, error) {
	p, err := Assemble(w, given)
	if err != nil {
		return p, err
	}
	for _, workload := range p.Workloads {
		counter, ok := workload.Value.(hostCounter)
		if !ok {
			continue
		}
		nodes, clients, err := counter.HostCounts()
		if err != nil {
			return p, fmt.Errorf("workload %s: %w", workload.Name, err)
		}
		layout, err := p.Topology.Layout()
		if err != nil || nodes+clients == 0 { // the plan reports the error
			return p, nil
		}
		sized := maps.Clone(given)
		setDefault := func(flag string, value any) {
			if p.Flags[flag] != nil && !slices.Contains(p.Given, flag) {
				sized[flag] = []string{fmt.Sprint(value)}
			}
		}
		regions := max(1, len(layout.Clients)) // by default, each has one client host
		if nodes > 0 {
			setDefault("number-nodes", nodes)
		}
		if clients > 0 {
			setDefault("number-clients", (clients+regions-1)/regions)
			setDefault("spread-clients", true) // the replicas of a service get consecutive hosts
		}
		return Assemble(w, sized)
	}
	return p, nil
}
