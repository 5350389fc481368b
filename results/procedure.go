package results

// Procedure is the backup, replacement, defragmentation or reconfiguration that took longest, from its first action to
// its completion. Planned waits do not count. A fault that takes the nodes in turn is one procedure.
type Procedure struct {
	Fault string  `json:"fault"`
	Took  float64 `json:"took_ms"`
	// Unfinished is true if it was never completed. Took is then a lower bound.
	Unfinished bool `json:"unfinished,omitempty"`
}
