package results

// LostWrites is what became of acknowledged writes.
type LostWrites struct {
	N  int `json:"n"`
	Of int `json:"of"` // that could be followed to the end
	// Partly: more were acknowledged, and cannot be followed, as they were overwritten or not read in the end.
	Partly bool `json:"some_not_followed,omitempty"`
	// Allowed is why the loss violates nothing; "" where it does, or nothing was lost.
	Allowed Excuse   `json:"allowed_as,omitempty"`
	Keys    []string `json:"keys,omitempty"` // of the lost writes, where the loss is a violation
	// By are the members that acknowledged those, from At[0] to At[1]; absent unless it is known which write of
	// each key was lost.
	By []string    `json:"acknowledged_by,omitempty"`
	At *[2]float64 `json:"acknowledged_s,omitempty"`
	// Under are the strikes that impaired a path from one of By, or had stopped another member, at its last lost write.
	Under []int `json:"strikes_before,omitempty"`
	// Then are the strikes that harmed or stopped one of By after the last lost write that it acknowledged: before
	// its next, or within two seconds.
	Then []int `json:"strikes_then,omitempty"`
	// Revocations of leases are no writes; so many were acknowledged and lost with the disks of a majority.
	Revocations int `json:"revocations,omitempty"`
	// Unseen of them were overwritten by writes that had not seen them, as the store does not exclude.
	Unseen int `json:"overwritten_unseen,omitempty"`
	// Raced: the history is linearizable all the same, so those were overwritten by simultaneous writes.
	Raced bool `json:"simultaneous,omitempty"`
}

// An Excuse is why a loss is not held against the store.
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
	Oldest float64 `json:"oldest_ms"` // for how long the missed write had been acknowledged, at the longest
	// Member answered that read. Before of the stale reads were answered before any fault, and OldestBefore is Oldest
	// of those. All three are absent unless members answer reads alone.
	Member       string  `json:"oldest_through,omitempty"`
	Before       int     `json:"before_faults,omitempty"`
	OldestBefore float64 `json:"oldest_before_ms,omitempty"`
}

// LateWrites counts writes of unknown outcome that took effect after a newer write of their key: one that was called
// when their client had given up, and was acknowledged. Deletions and writes with a condition or a fence do not count.
type LateWrites struct {
	N      int `json:"n"`
	Remain int `json:"keys_remain"` // whose last change is of such a write
}

// Forgotten counts the reads for which a member found nothing, though it had answered with the key before and nobody
// deleted it.
type Forgotten struct {
	Member string     `json:"member"`
	Reads  int        `json:"reads"`
	Keys   int        `json:"keys"`
	At     [2]float64 `json:"at_s"` // the first and the last answer
}

// EndedLeases counts leases that expired though their clients went on renewing them.
type EndedLeases struct {
	N  int `json:"n"`
	Of int `json:"of"`
	// Leaving, First and Last are as in check.Leases.
	Leaving int     `json:"in_last_renewal,omitempty"`
	First   float64 `json:"first_ms,omitempty"`
	Last    float64 `json:"last_ms,omitempty"`
	// Outlived is as in check.Leases, where that was 3 s or more; else absent.
	Outlived float64 `json:"outlived_ms,omitempty"`
	// Remain and Overdue are as in check.Leases, where the latter was 3 s or more; else absent.
	Remain  int     `json:"keys_remain,omitempty"`
	Overdue float64 `json:"overdue_ms,omitempty"`
	// Denied is as in check.Leases.
	Denied int `json:"wrongly_refused,omitempty"`
}

// LateEvents is how late watch streams had events, from the acknowledgement of the write.
type LateEvents struct {
	Latest  float64 `json:"latest_ms"` // of those that came
	Missing int     `json:"missing"`   // that never came
}
