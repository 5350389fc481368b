package results

// MemberDown is how long a member was down in all: in its outages, also those that it shared with all clients, and while
// it cannot have served.
type MemberDown struct {
	Member         string  `json:"member"`
	Length         float64 `json:"length_ms"`
	Lasted         bool    `json:"lasted,omitempty"` // it was down when the load ended
	PossiblyLasted bool    `json:"possibly_lasted,omitempty"`
	// Lacked is "reads" or "writes" where only these were down through it when the load ended.
	Lacked string `json:"lasted_for,omitempty"`
	// Possibly is how much longer it may have been down, when it was asked too seldom to be sure.
	Possibly float64 `json:"possibly_ms,omitempty"`
	// Brief is how much of Length lay in waits of less than a second, while it was able to serve; absent below a second.
	Brief float64 `json:"brief_ms,omitempty"`
	// Unasked is for how much of Length nobody asked it, so that it may have been able to serve.
	Unasked float64 `json:"unasked_ms,omitempty"`
	// Reads is for how long of its outages it answered no reads, where members answer those alone and Length is of writes.
	Reads float64 `json:"reads_ms,omitempty"`
}

// LoadEnd describes the recovery after a load that ended in an outage or with degraded service.
// Times are seconds since its start.
type LoadEnd struct {
	// Silent is for how long before its end nothing was acknowledged, where that is long enough for an outage (or, with
	// the time until Answered, for two), and is none.
	Silent float64 `json:"silent_ms,omitempty"`
	// Answered is when an operation of the load was next acknowledged, if all clients were without service at its end.
	Answered float64 `json:"answered_s,omitempty"`
	// Back has the members that were down at its end, and were asked then or later, if any of them answered.
	Back []MemberBack `json:"members_back,omitempty"`
	// Settled is when every member was seen to serve under a stable leader; absent where that did not happen.
	Settled float64 `json:"settled_s,omitempty"`
}

// MemberBack says by when a member had answered again.
type MemberBack struct {
	Member string  `json:"member"`
	Kind   string  `json:"kind,omitempty"` // "reads" or "writes", where only these count
	At     float64 `json:"at_s,omitempty"` // absent if it answered no more
}

// DegradedService has shares of the operations that were within the SLO; each is absent where it is not worth a word.
type DegradedService struct {
	Limit  float64  `json:"slo_ms"`
	Before *float64 `json:"before,omitempty"`
	During *float64 `json:"during,omitempty"`
	// FailedDuring is the share of those that were never answered, where it is a hundredth or more. Missed is the member
	// through which more than half of those went that missed the SLO.
	FailedDuring float64 `json:"failed_during,omitempty"`
	Missed       string  `json:"missed_through,omitempty"`
	// Refused is the share that counts in During as it was told in time that its lease was gone; absent below a hundredth.
	Refused float64 `json:"refused_during,omitempty"`
	// After is set if service stayed degraded after the last fault and outage had ended, for a second or to the end of
	// the load. Until is when that ended.
	After  *float64 `json:"after,omitempty"`
	Until  float64  `json:"until_s,omitempty"`
	Lasted bool     `json:"lasted,omitempty"` // until the load ended
	// Failed is the share of the same operations that were never answered, where it is a hundredth or more. Through is
	// the member through which more than half of those went.
	Failed  float64 `json:"failed_after,omitempty"`
	Through string  `json:"failed_through,omitempty"`
}

// LongestGap is a wait that was no outage.
type LongestGap struct {
	Length float64 `json:"length_ms"`
	Strike *int    `json:"strike,omitempty"` // the only fault, if the wait is one since it acted; or what took the leader
	// Unclear is why it may have been an outage all the same; "" where it was none.
	Unclear Unclear `json:"unclear,omitempty"`
}

// Unclear is why nobody can tell whether there was an outage.
type Unclear string

const (
	UnclearEnd    Unclear = "load-ended"     // service had not come back when the load ended
	UnclearRare   Unclear = "few-operations" // an outage could have passed between two operations
	UnclearUsual  Unclear = "usual-before"   // there had been such waits before any fault
	UnclearLeader Unclear = "no-leader"      // there was no leader or no majority for most of it
	UnclearLost   Unclear = "many-failed"    // a tenth or more of its operations were never acknowledged
	UnclearNone   Unclear = "no-answer"      // nothing was acknowledged, and too little asked to call that an outage
)
