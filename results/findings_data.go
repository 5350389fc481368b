package results

// LostWrites describes the acknowledged writes that were lost.
type LostWrites struct {
	N  int `json:"n"`
	Of int `json:"of"` // the writes that could be tracked to the end
	// Partly is true if more writes were acknowledged than could be tracked, because they were overwritten or not read
	// at the end.
	Partly bool `json:"some_not_followed,omitempty"`
	// Allowed is why the loss is not a violation. It is absent if the loss is one, or if nothing was lost.
	Allowed Excuse   `json:"allowed_as,omitempty"`
	Keys    []string `json:"keys,omitempty"` // keys of the lost writes, if the loss is a violation
	// By lists the nodes that acknowledged the lost writes, between At[0] and At[1]. It is absent unless it is known
	// which write of each key was lost.
	By []string    `json:"acknowledged_by,omitempty"`
	At *[2]float64 `json:"acknowledged_s,omitempty"`
	// Under lists the injections that, at the last lost write of a node in By, were impairing a path from that node or
	// had stopped another node.
	Under []int `json:"strikes_before,omitempty"`
	// Then lists the injections that affected or stopped a node in By after the last lost write that it acknowledged:
	// before its next write, or within two seconds.
	Then []int `json:"strikes_then,omitempty"`
	// Saved lists when the snapshots that were restored had been saved. Newer counts the lost writes that were
	// acknowledged after that, which is no violation.
	Saved []float64 `json:"snapshots_saved_s,omitempty"`
	Newer int       `json:"newer_than_snapshot,omitempty"`
	// Revocations counts the acknowledged lease revocations that were lost with the disks of a majority. They do not
	// count as writes.
	Revocations int `json:"revocations,omitempty"`
	// Unseen counts the writes that were overwritten by writes that had not seen them, which the store's guarantees
	// allow.
	Unseen int `json:"overwritten_unseen,omitempty"`
	// Raced is true if the history is still linearizable, so the Unseen writes were overwritten by concurrent writes.
	Raced bool `json:"simultaneous,omitempty"`
}

// An Excuse is the reason why a loss is not a violation.
type Excuse string

const (
	// NotPromised: the store does not promise to keep acknowledged writes.
	NotPromised Excuse = "not-promised"
	// QuorumLost: the writes were lost with the disks of a majority.
	QuorumLost Excuse = "quorum-lost"
)

// StaleReads counts reads that missed a write that had been acknowledged before they were called.
type StaleReads struct {
	N      int     `json:"n"`
	Of     int     `json:"of"`
	Oldest float64 `json:"oldest_ms"` // the longest time since a missed write was acknowledged
	// Member is the node that served the read of Oldest. Before counts the stale reads served before any fault, and
	// OldestBefore is Oldest among those. All three are absent unless nodes serve reads locally.
	Member       string  `json:"oldest_through,omitempty"`
	Before       int     `json:"before_faults,omitempty"`
	OldestBefore float64 `json:"oldest_before_ms,omitempty"`
}

// LateWrites counts writes of unknown outcome that took effect after a newer write of the same key. The newer write was
// called after their client had given up, and was acknowledged. Deletions, conditional writes and fenced writes do not
// count.
type LateWrites struct {
	N      int `json:"n"`
	Remain int `json:"keys_remain"` // keys whose last change is such a write
}

// Forgotten counts the reads in which a node did not find a key that it had returned before, and that was not deleted.
type Forgotten struct {
	Member string     `json:"member"`
	Reads  int        `json:"reads"`
	Keys   int        `json:"keys"`
	At     [2]float64 `json:"at_s"` // the times of the first and the last such response
}

// EndedLeases counts the leases that expired while their clients were renewing them.
type EndedLeases struct {
	N  int `json:"n"`
	Of int `json:"of"`
	// Lapsed is as in check.Leases.
	Lapsed *int `json:"lapsed,omitempty"`
	// Leaving, First and Last are as in check.Leases.
	Leaving int     `json:"in_last_renewal,omitempty"`
	First   float64 `json:"first_ms,omitempty"`
	Last    float64 `json:"last_ms,omitempty"`
	// Outlived is as in check.Leases. It is absent below 3 s.
	Outlived float64 `json:"outlived_ms,omitempty"`
	// Remain and Overdue are as in check.Leases. They are absent if Overdue is below 3 s.
	Remain  int     `json:"keys_remain,omitempty"`
	Overdue float64 `json:"overdue_ms,omitempty"`
	// Denied is as in check.Leases.
	Denied int `json:"wrongly_refused,omitempty"`
}

// LateEvents says how late watch streams received events, counted from the acknowledgement of the write.
type LateEvents struct {
	Latest  float64 `json:"latest_ms"` // the longest delay of an event that arrived
	Missing int     `json:"missing"`   // events that never arrived
}
