package results

// An Election splits an outage in which one leader was elected, according to the nodes' logs. Its lengths add up
// to that of the outage. In a run without an outage, it splits the gap in which a lost leader was replaced.
type Election struct {
	Leader    string  `json:"leader"`       // the node that won
	Elected   float64 `json:"elected_s"`    // when it became the leader
	Detection float64 `json:"detection_ms"` // from the start of the outage until the first node campaigned
	// BeforeFault is the part of Detection that passed before a fault took the leader. Packet loss, for example, can
	// begin an outage earlier.
	BeforeFault float64 `json:"before_fault_ms,omitempty"`
	// Voting lasts from the first campaign until there was a leader, including rounds that failed.
	Voting float64 `json:"election_ms"`
	// Awaited is the node to which clients sent nearly all operations, if a fault kept it away after the election.
	// Wait lasts from then until it could serve again.
	Awaited string  `json:"awaited,omitempty"`
	Wait    float64 `json:"waiting_ms,omitempty"`
	CatchUp float64 `json:"catching_up_ms"` // from then until the outage ended
}
