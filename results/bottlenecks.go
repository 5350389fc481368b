package results

// Bottlenecks has the link, the TCP path and the disk that were closest to their limits. Each is taken for its worst
// phase: "before", "during", "between" or "after" the faults, or "" in a run without any. Each fault has a "during" of
// its own, which pools its injections on one target.
type Bottlenecks struct {
	Link    *BusiestLink `json:"busiest_link,omitempty"` // absent if no link had a rate limit
	Backlog *TCPBacklog  `json:"tcp_backlog,omitempty"`  // absent if the state of TCP was not sampled
	Disk    *SlowestDisk `json:"slowest_disk,omitempty"` // absent if no node reported its fsyncs
}

// BusiestLink is the path or host that used the largest share of its rate limit.
type BusiestLink struct {
	Name  string  `json:"name"` // a path, such as "n1>n2", or a host
	Phase string  `json:"phase,omitempty"`
	Used  float64 `json:"used"`            // the share of the limit, from 0 to 1
	Limit float64 `json:"limit_bit_per_s"` // the mean, if it changed
	Full  bool    `json:"full"`            // it used at least 85 %
}

// TCPBacklog is the path with the most unsent bytes in its sockets. A path that is Full precedes all others. A path has
// no backlog while it is cut or leads to a stopped node, nor until it has delivered again for 2 s.
type TCPBacklog struct {
	Path   string  `json:"path,omitempty"` // absent if no path had a backlog
	Phase  string  `json:"phase,omitempty"`
	Unsent float64 `json:"unsent_bytes"` // the median over time
	// Retransmitted is the share of the path's segments that were retransmissions while it had a backlog, from 0 to 1.
	Retransmitted float64 `json:"retransmitted"`
	Full          bool    `json:"full"` // at the path's throughput, the bytes wait for longer than a round trip
}

// SlowestDisk is the node whose log took longest to sync. A node that is Full precedes all others.
type SlowestDisk struct {
	Node  string  `json:"node"`
	Phase string  `json:"phase,omitempty"`
	Fsync float64 `json:"fsync_ms"` // the median over time of the mean fsync latency
	// Full is true if that is at least 5 ms, and a tenth of the median latency of writes.
	Full bool `json:"full"`
}
