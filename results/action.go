package results

// An Action is what an injection did to hosts.
type Action struct {
	Kind  ActionKind `json:"did"`
	Hosts []string   `json:"hosts"`
	From  []string   `json:"from,omitempty"` // the other side of a partition
	// Region is the region of the hosts, if the fault was aimed at a region, or if there are several hosts and they
	// include all nodes of that region.
	Region string `json:"region,omitempty"`
	// RegionIsFrom is true if the fault was aimed at the larger side of a partition. Region is then that of From.
	RegionIsFrom bool `json:"region_is_from,omitempty"`
	// More is true if the injection also took administrative action on the nodes that it stopped, such as removing them
	// from the cluster.
	More bool `json:"more,omitempty"`
	// Rest describes From as "the other nodes", or as "all others" if it also includes the clients.
	Rest string `json:"from_rest,omitempty"`
}

// ActionKind names an action by its past participle.
type ActionKind string

const (
	Killed      ActionKind = "killed"
	Terminated  ActionKind = "terminated" // by SIGTERM
	PoweredOff  ActionKind = "powered off"
	Paused      ActionKind = "paused"
	Partitioned ActionKind = "partitioned"
)

// Undone returns the verb for the end of the injection, such as "restarted". It returns "healed" for a partition, for
// an unknown action, and if the end is more than a restart.
func (a *Action) Undone() string {
	switch {
	case a == nil || a.Kind == Partitioned || a.More:
		return "healed"
	case a.Kind == Paused:
		return "resumed"
	}
	return "restarted"
}
