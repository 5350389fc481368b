package results

// Rejoin is the longest time from a heal until a node that the fault had put out of service served steadily. The time
// in which another fault kept the node out does not count.
type Rejoin struct {
	// Node is empty, and Took is 0, if a fault cut off some clients and no node had to rejoin.
	Node string  `json:"node"`
	Took float64 `json:"took_ms"`
	// Censored is true if the node had not served again when the run stopped waiting. Took is then a lower bound.
	Censored bool `json:"censored,omitempty"`
	// Crashed is true if it never would have, as its process had ended by itself.
	Crashed bool `json:"crashed,omitempty"`
}

// Unsettled describes a cluster that did not settle after the load.
type Unsettled struct {
	Timeout float64 `json:"timeout_s"` // how long the run would wait
	// NotServing lists the nodes that did not serve by then. It is absent if all served but no leader stayed, and in
	// records that do not name them.
	NotServing []string `json:"not_serving,omitempty"`
	// Crashed lists the nodes whose process ended by itself. The run did not wait for them.
	Crashed []string `json:"crashed,omitempty"`
	// NotChecked lists the nodes whose data was not read at the end.
	NotChecked []string `json:"not_checked,omitempty"`
}
