package reckon

// RaftStore is a system whose writes and linearizable reads go from a node to the leader, and from there to a majority.
// A run's summary then has the latency of those round trips.
type RaftStore interface {
	UsesRaft()
}
