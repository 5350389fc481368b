package reckon

// The registries. Call Register in an init function to add a system, topology, workload or fault.
var (
	Systems    = Catalogue[System]{Kind: "system"}
	Topologies = Catalogue[Topology]{Kind: "topology"}
	Workloads  = Catalogue[Workload]{Kind: "workload"}
	Faults     = Catalogue[Fault]{Kind: "fault"}
)
