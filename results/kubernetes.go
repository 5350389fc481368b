package results

// Kubernetes describes the effects on a Kubernetes control plane from the start of the load. It is absent for a run
// without one.
type Kubernetes struct {
	// Accepted is the share of the writes due during the faults that were acknowledged. It is null if none was due.
	Accepted *float64 `json:"accepted_ratio"`
	// Scarce is the interval in which some writes were acknowledged, but too few. It is absent if there was none.
	Scarce *Scarce `json:"scarce,omitempty"`

	Restarts []Restart `json:"restarts"`
	Leases   []Tenure  `json:"leases"`
	// NotReady lists the intervals in which a node was not ready, in order.
	NotReady []Unready `json:"not_ready"`
	Evicted  []string  `json:"evicted"` // pods evicted because their node was unreachable
	// Rollouts is the time from a change to a Deployment until a pod with that change was running.
	Rollouts PassTimes `json:"rollouts_ms"`
	// Unfinished is how long a change had been pending, if it was not rolled out when the load ended.
	Unfinished float64 `json:"unfinished_rollout_ms,omitempty"`
	// Unwell says what had not returned to its state from before the load, a minute after the store settled. It is
	// absent if everything had.
	Unwell string `json:"unwell,omitempty"`
}

// Scarce spans the write outages, from the first to the last, in which at least a tenth of the writes were
// acknowledged. That happens, for example, when one of three API servers is left. How many outages the interval splits
// into is a matter of chance.
type Scarce struct {
	At       [2]float64 `json:"at_s"`
	Accepted float64    `json:"accepted_ratio"` // the acknowledged share of the writes due in the interval
}

// A Restart records that a component exited by itself.
type Restart struct {
	Component string  `json:"component"` // "kube-scheduler"
	Node      string  `json:"node"`
	At        float64 `json:"at_s"`
	// Back is when it was started again, or null if it was not.
	Back *float64 `json:"back_s"`
	How  string   `json:"how"` // "exit status 1"
}

// A Tenure begins when a component acquires the leader lease, which makes it the only active instance of its kind.
type Tenure struct {
	Component string  `json:"component"`
	Node      string  `json:"node"`
	At        float64 `json:"at_s"`
	// Vacant is how long the lease had gone without renewal.
	Vacant float64 `json:"vacant_ms"`
	// Overlap is how long the previous holder's process was still running, and so may have acted.
	Overlap float64 `json:"overlap_ms"`
}

// Unready is an interval in which a node was not ready.
type Unready struct {
	Node string  `json:"node"`
	At   float64 `json:"at_s"`
	// Back is when it was ready again, or null if it never was.
	Back *float64 `json:"back_s"`
}
