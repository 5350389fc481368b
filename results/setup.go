package results

// Setup holds the conditions of a run that explain its results.
type Setup struct {
	// Version is what the system reported, such as "etcd 3.7.3", or "simulated". It is absent if it is not known.
	Version string `json:"version,omitempty"`
	Nodes   int    `json:"nodes"`
	// ElectionTimeout is how long nodes wait for their leader.
	ElectionTimeout float64 `json:"election_timeout_ms"`
	// LinkLatency is the shortest and the longest one-way delay between nodes, or between a single node and its
	// clients. It is absent if reckon did not make the network.
	LinkLatency *[2]float64 `json:"link_latency_ms,omitempty"`
	// LinkJitter is the largest jitter of those links. It is absent if Impairments names the link that has it.
	LinkJitter float64 `json:"link_jitter_ms,omitempty"`
	// Impairments describes what else those links do, such as "loss 1%, rate 10 Mbit/s". If links differ, it
	// names the worst for each impairment. plan.json has the numbers.
	Impairments string `json:"impairments,omitempty"`
	// Balance is "pinned", "sticky", "least-request", "leader" or "follower". It is absent if clients use all nodes in
	// turn.
	Balance string `json:"balance,omitempty"`
	// PinnedNodes lists the nodes that pinned clients use. It is absent if every node has a client.
	PinnedNodes *[]string `json:"pinned_nodes,omitempty"`
	// NoPreVote is true for the system etcd-no-pre-vote.
	NoPreVote bool `json:"no_pre_vote,omitempty"`
	// TLS is "all", "peers" or "clients". It is absent if no connection uses TLS.
	TLS  string `json:"tls,omitempty"`
	Auth bool   `json:"auth,omitempty"` // clients log in
	// Payload is the size of each value. It is absent for the default.
	Payload int `json:"payload_bytes,omitempty"`
	// LossOrRateLimit is true if links had loss or a rate limit, also by a fault. TCP's congestion control then decides
	// much of the result.
	LossOrRateLimit bool `json:"loss_or_rate_limit,omitempty"`
	// SharedRate is true if a rate from one region to another was one queue for all their hosts, also by a fault.
	SharedRate bool `json:"shared_rate,omitempty"`
	// LeaderRegion is where the leader was when the load began. It is absent without regions or a leader.
	LeaderRegion string `json:"leader_region,omitempty"`
	// FirstLeader is the node that led when the load began. It is absent without a leader.
	FirstLeader string `json:"first_leader,omitempty"`
	// Regions has the region of each host. It is absent if the topology has none.
	Regions *map[string]string `json:"regions,omitempty"`
	// NodesDiffer is true if it matters which node leads, as with unequal links or a fault that names a node.
	NodesDiffer bool `json:"nodes_differ,omitempty"`
	// Disk is the kind of the nodes' disks: "dir", "fs" or "block". It is absent for simulated and external nodes.
	Disk string `json:"disk,omitempty"`
	// PeakInFlight estimates the most bytes that a path carried within one round trip. A smaller send buffer limits the
	// run. It is absent for simulated and external nodes.
	PeakInFlight int `json:"peak_in_flight_bytes,omitempty"`
	// LockPause is how long the workload makes some lock holders pause. It is absent if none did.
	LockPause float64 `json:"lock_pause_ms,omitempty"`
	// Flags has all other flags that change the experiment and differ from their defaults, by name. Long values are
	// shortened. It also has congestion-control with loss, jitter or a rate limit, and client-keepalive with partitions.
	Flags *map[string]string `json:"flags,omitempty"`
}
