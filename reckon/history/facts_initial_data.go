package history

// InitialDataKind is the event of node Subject being read after the load, and compared with the data that the cluster
// started with. Detail is the error if it did not answer.
const InitialDataKind EventKind = "initial-data"

// InitialData counts how a node's keys differ from those that the cluster started with. It names none, because they may
// be the user's.
type InitialData struct {
	Keys    int // that the cluster started with
	Missing int
	Changed int // they have another value, revision or lease, or had been deleted before the run
}

// NewInitialData returns an event of InitialDataKind. err is nil if the node answered.
func NewInitialData(node string, d InitialData, err error) Event {
	return Event{Kind: InitialDataKind, Subject: node, Detail: errorText(err), Data: data{
		"keys": float64(d.Keys), "missing": float64(d.Missing), "changed": float64(d.Changed),
	}}
}

// InitialData returns the counts of an event of InitialDataKind.
func (e Event) InitialData() InitialData {
	return InitialData{Keys: int(e.Data["keys"]), Missing: int(e.Data["missing"]), Changed: int(e.Data["changed"])}
}
