package results

// MemberDown is a node's total downtime. It includes the node's outages, even those shared with all clients, and the
// time in which it cannot have served.
type MemberDown struct {
	Member         string  `json:"member"`
	Length         float64 `json:"length_ms"`
	Lasted         bool    `json:"lasted,omitempty"` // it was down when the load ended
	PossiblyLasted bool    `json:"possibly_lasted,omitempty"`
	// Lacked is "reads" or "writes" if only those were down on the node when the load ended.
	Lacked string `json:"lasted_for,omitempty"`
	// Possibly is how much longer the node may have been down, at times when it got too few requests to be sure.
	Possibly float64 `json:"possibly_ms,omitempty"`
	// Brief is the part of Length that consists of waits under a second while the node was able to serve. It is absent
	// below a second.
	Brief float64 `json:"brief_ms,omitempty"`
	// Unasked is the part of Length in which the node got no requests, so it may have been able to serve.
	Unasked float64 `json:"unasked_ms,omitempty"`
	// Reads is the part of the node's outages in which it served no reads. It is set if nodes serve reads locally, in
	// which case Length refers to writes.
	Reads float64 `json:"reads_ms,omitempty"`
}

// LoadEnd describes the recovery after a load that ended in an outage or with degraded service.
// Times are seconds since its start.
type LoadEnd struct {
	// Silent is the time without an acknowledgement before the load ended, if that was not classified as an outage. It
	// is set if it reaches the minimum length of an outage, or twice that when extended to Answered.
	Silent float64 `json:"silent_ms,omitempty"`
	// Answered is when an operation of the load was next acknowledged, if no client had service when the load ended.
	Answered float64 `json:"answered_s,omitempty"`
	// Back lists the nodes that were down when the load ended, and got requests then or later. It is absent if none of
	// them responded.
	Back []MemberBack `json:"members_back,omitempty"`
	// Settled is when every node was seen to serve under a stable leader. It is absent if that did not happen.
	Settled float64 `json:"settled_s,omitempty"`
}

// MemberBack is the time by which a node had responded again.
type MemberBack struct {
	Member string  `json:"member"`
	Kind   string  `json:"kind,omitempty"` // "reads" or "writes", if only those count
	At     float64 `json:"at_s,omitempty"` // absent if it never responded again
}

// DegradedService has the shares of operations that were within SLO. A share is absent if it is not notable.
type DegradedService struct {
	Limit  float64  `json:"slo_ms"`
	Before *float64 `json:"before,omitempty"`
	During *float64 `json:"during,omitempty"`
	// FailedDuring is the share of the operations during the faults that were unanswered. It is absent below 0.01.
	// Missed is the node that received more than half of the operations that missed the SLO.
	FailedDuring float64 `json:"failed_during,omitempty"`
	Missed       string  `json:"missed_through,omitempty"`
	// Refused is the share of operations that count in During because they were told in time that their lease was gone.
	// It is absent below 0.01.
	Refused float64 `json:"refused_during,omitempty"`
	// After is set if service stayed degraded after the last fault and outage had ended, for a second or to the end of
	// the load. Until is when that ended.
	After  *float64 `json:"after,omitempty"`
	Until  float64  `json:"until_s,omitempty"`
	Lasted bool     `json:"lasted,omitempty"` // until the load ended
	// Failed is the share of the operations of After that were unanswered. It is absent below 0.01. Through is the
	// node that received more than half of those.
	Failed  float64 `json:"failed_after,omitempty"`
	Through string  `json:"failed_through,omitempty"`
}

// LongestGap is the longest gap of a run without an outage.
type LongestGap struct {
	Length float64 `json:"length_ms"`
	// Injection is the index of the only injection, if the gap is measured from when it acted, or of the injection that
	// took down the leader.
	Injection *int `json:"strike,omitempty"`
	// Unclear is why the gap may still have been an outage. It is absent if the gap certainly was not one.
	Unclear Unclear `json:"unclear,omitempty"`
}

// Unclear is the reason why an outage cannot be ruled out.
type Unclear string

const (
	UnclearEnd    Unclear = "load-ended"     // service had not recovered when the load ended
	UnclearRare   Unclear = "few-operations" // an outage could have fit between two operations
	UnclearUsual  Unclear = "usual-before"   // such gaps also occurred before any fault
	UnclearLeader Unclear = "no-leader"      // there was no leader or no majority for most of it
	UnclearLost   Unclear = "many-failed"    // a tenth or more of its operations were never acknowledged
	UnclearNone   Unclear = "no-answer"      // nothing was acknowledged, but too few operations were sent to be sure
	UnclearPart   Unclear = "part-unclear"   // some clients, or the reads or writes, had a gap that may be an outage
)
