package reckon

import "github.com/reckon-bench/reckon/reckon/registry"

// A Word registers a system, topology, workload or fault: its name on the command line, its help and its constructor.
type Word[T any] = registry.Word[T]

// A Catalogue is the registry of one kind of Word.
type Catalogue[T any] = registry.Catalogue[T]

// The registries. Call Register in an init function to add a system, topology, workload or fault.
var (
	Systems    = Catalogue[System]{Kind: "system"}
	Topologies = Catalogue[Topology]{Kind: "topology"}
	Workloads  = Catalogue[Workload]{Kind: "workload"}
	Faults     = Catalogue[Fault]{Kind: "fault"}

	// Guests are the systems that reckon observe knows, by the same names as in Systems.
	Guests = Catalogue[Guest]{Kind: "system"}
)
