package results

// A Deed is what a strike did to hosts.
type Deed struct {
	Did   Did      `json:"did"`
	Hosts []string `json:"hosts"`
	From  []string `json:"from,omitempty"` // of a partition: the other side
	// Region is where the hosts are, if they are several, and all of its nodes are among them.
	Region string `json:"region,omitempty"`
	// More: it also administered the members that it ended, as by removing them from the cluster.
	More bool `json:"more,omitempty"`
	// Rest: From is "the other nodes", or "all others", clients too.
	Rest string `json:"from_rest,omitempty"`
}

// Did is the participle of what was done.
type Did string

const (
	Killed      Did = "killed"
	Terminated  Did = "terminated" // by SIGTERM
	PoweredOff  Did = "powered off"
	Paused      Did = "paused"
	Partitioned Did = "partitioned"
)

// Undone returns the verb for the end of the injection, such as "restarted". It returns "healed" for a partition, for
// an unknown action, and if the end is more than a restart.
func (d *Deed) Undone() string {
	switch {
	case d == nil || d.Did == Partitioned || d.More:
		return "healed"
	case d.Did == Paused:
		return "resumed"
	}
	return "restarted"
}
