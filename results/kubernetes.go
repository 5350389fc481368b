package results

// Kubernetes is what a Kubernetes control plane felt from the beginning of the load on; a run without one has none.
type Kubernetes struct {
	// Accepted is the share of the writes due during the faults that were acknowledged; null where none was due.
	Accepted *float64 `json:"accepted_ratio"`
	// Scarce is when some writes were acknowledged, but too few; absent where there was no such time.
	Scarce *Scarce `json:"scarce,omitempty"`

	Restarts []Restart `json:"restarts"`
	Leases   []Tenure  `json:"leases"`
	// NotReady has every time in which a node was not ready, in order.
	NotReady []Unready `json:"not_ready"`
	Evicted  []string  `json:"evicted"` // pods, as their node could not be reached
	// Rollouts is how long it took from a change of a Deployment until a pod with it ran.
	Rollouts PassTimes `json:"rollouts_ms"`
	// Unfinished is for how long a change had been due that was not carried out when the load ended.
	Unfinished float64 `json:"unfinished_rollout_ms,omitempty"`
	// Unwell is what was not as before the load a minute after the store had settled; "" where all was.
	Unwell string `json:"unwell,omitempty"`
}

// Scarce is the time from the first to the last outage of writes in which a tenth or more were acknowledged, as when one
// of three API servers is left. Chance decides into how many outages that time falls.
type Scarce struct {
	At       [2]float64 `json:"at_s"`
	Accepted float64    `json:"accepted_ratio"` // of the writes due in it
}

// A Restart is when a component ended by itself.
type Restart struct {
	Component string  `json:"component"` // "kube-scheduler"
	Node      string  `json:"node"`
	At        float64 `json:"at_s"`
	// Back is when it was started again; null where it was not.
	Back *float64 `json:"back_s"`
	How  string   `json:"how"` // "exit status 1"
}

// A Tenure begins when a component takes the lease by which it alone of its kind is at work.
type Tenure struct {
	Component string  `json:"component"`
	Node      string  `json:"node"`
	At        float64 `json:"at_s"`
	// Vacant is for how long nobody had renewed the lease.
	Vacant float64 `json:"vacant_ms"`
	// Overlap is for how long the process that had held the lease before was still there, and may have acted.
	Overlap float64 `json:"overlap_ms"`
}

// Unready is a time in which a node was not ready.
type Unready struct {
	Node string  `json:"node"`
	At   float64 `json:"at_s"`
	// Back is when it was ready again; null where it was not.
	Back *float64 `json:"back_s"`
}
