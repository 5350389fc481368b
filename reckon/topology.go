package reckon

import "github.com/reckon-bench/reckon/reckon/link"

// A Topology defines the hosts and the links between them. It has no side effects.
type Topology interface {
	Layout() (Layout, error)
}

// Layout is the result of a topology.
type Layout struct {
	Nodes   []string
	Clients []string
	Links   link.Matrix
	Nearest map[string]string // the node nearest to each client
	Regions map[string]string // where each host is; nil where the topology has no regions
	// Assumptions names the values that the user did not give and the topology filled in. A run's summary lists them.
	Assumptions []string
}
