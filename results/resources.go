package results

// Resources is the resource usage of the nodes, from the metrics that they report about once a second. A key is absent
// if no node reports its metric.
type Resources struct {
	// PeakMemory is the largest resident memory of any node during the run.
	PeakMemory *float64 `json:"peak_memory_bytes,omitempty"`
	// CPUTime is the total CPU time of all nodes during the load.
	CPUTime *float64 `json:"cpu_ms,omitempty"`
	// Database is the largest size of any node's database during the run.
	Database *float64 `json:"database_bytes,omitempty"`
	// FsyncP99 is the 99th percentile of the fsyncs of the write-ahead log during the load, on the slowest node. It is
	// interpolated within a bucket of the node's histogram.
	FsyncP99 *float64 `json:"fsync_p99_ms,omitempty"`
	// LateHeartbeats is how often a leader warned during the load that it had failed to send a heartbeat on time. It
	// warns once for each follower. The count runs from a node's last sample before the load to its first after it.
	LateHeartbeats *float64 `json:"late_heartbeats,omitempty"`
}
