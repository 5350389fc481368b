package fleet

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// Unknown is the Status of an operation whose end was not observed.
const Unknown = "unknown"

// A State is the outcome of an operation on one node.
type State string

// The States of a node.
const (
	NotCompleted State = "not completed" // it reported no result
	Succeeded    State = "success"
	HasFailed    State = "failed" // it reported a result with damage or an error
	Lost         State = "lost"   // its lease expired before the operation ended, whatever it had reported by then
)

// An Operation is the outcome of a Command as its caller observed it. All times are by the caller's
// clock.
type Operation struct {
	OpID         string           `json:"op_id"`
	Cmd          kibishii.Command `json:"cmd"`
	Spec         kibishii.Spec    `json:"spec"`
	Status       string           `json:"status"`                 // success or failed; running until it ends; unknown if its end was not observed
	Put          time.Time        `json:"put"`                    // when the command was first sent to etcd
	Acknowledged time.Time        `json:"acknowledged,omitzero"`  // when etcd acknowledged it
	Started      time.Time        `json:"started,omitzero"`       // when a node had created the operation, as observed
	Ended        time.Time        `json:"ended,omitzero"`         // when its key recorded the end
	Starting     []string         `json:"starting"`               // the nodes present when it started, by the list in etcd; empty if that was not observed
	Nodes        []NodeOutcome    `json:"nodes"`                  // those and any others that reported, by name
	Retries      int64            `json:"retries"`                // how many of the caller's requests were repeated, and watches opened again
	StoodStill   time.Duration    `json:"stood_still_ns"`         // see Operation.recordChange
	Standing     Standing         `json:"standing"`               // the operation's key, as last seen
	Error        string           `json:"error,omitempty"`        // why it is not a success, if the outcomes of the nodes do not show it
	CommandRev   int64            `json:"command_revision"`       // the revision at which the command was stored; 0 if unknown
	EndRev       int64            `json:"end_revision,omitempty"` // the revision at which the operation ended
	Waiting      string           `json:"-"`                      // see Caller.Watch
	lastChange   time.Time
	applied      memory
	record       string // the value of its key below commandsPrefix
	saidNoNodes  bool
	needsNodes   bool // it follows another operation, so it does not wait for the next node

	// Repeated is true if an earlier call sent the command. The outcome is then that call's, and nothing ran again.
	Repeated bool `json:"repeated,omitempty"`
}

// A NodeOutcome is the outcome of an operation on one node.
type NodeOutcome struct {
	Name      string           `json:"name"`
	State     State            `json:"state"`
	Started   time.Time        `json:"started,omitzero"`   // when its first status was observed
	Completed time.Time        `json:"completed,omitzero"` // when its result was observed
	Result    *kibishii.Result `json:"result,omitempty"`   // its result, or until there is one, its last status
	Retries   int64            `json:"retries"`            // how many of its requests to etcd were repeated
}

// ExitStatus returns the exit status of the original's callers: 0 success, 1 failed, 2 not all nodes
// completed.
func (o Operation) ExitStatus() int {
	switch {
	case o.Status == Success:
		return 0
	case o.Status == Failed && o.Standing.NodesCompleted == o.Standing.NodesStarting && o.Standing.NodesStarting != "0":
		return 1
	case o.Status == Failed && o.Standing.NodesStarting == "0": // no node could carry it out
		return 1
	}
	return 2
}

// recordChange records that the operation has made progress: its own key has a new value, or a node has reported a
// result or new counts. StoodStill is the longest time between two such changes, as the caller observed them, from the
// sending of the command to the end of the operation. A node that works reports only every statusInterval, so
// StoodStill may be longer or shorter than the true stall by that much.
func (o *Operation) recordChange(now time.Time) {
	o.StoodStill = max(o.StoodStill, now.Sub(o.lastChange))
	o.lastChange = now
}

// apply applies one change in etcd.
func (o *Operation) apply(e *clientv3.Event, now time.Time) {
	key := string(e.Kv.Key)
	if e.Type != clientv3.EventTypePut {
		return
	}
	progress := fingerprintOf(key, string(e.Kv.Value))
	switch {
	case key == opsPrefix+o.OpID:
		o.applyStanding(e.Kv.Value, e.Kv.ModRevision, now)
	case key == startingPrefix+o.OpID:
		var s startRecord
		if json.Unmarshal(e.Kv.Value, &s) == nil {
			o.Starting = nil // it may be read again
			for _, m := range s.Members {
				o.Starting = append(o.Starting, m.Name)
				o.node(m.Name)
			}
		}
	case strings.HasPrefix(key, statusPrefix+o.OpID+"/"):
		r := decodeReport(e.Kv.Value)
		o.applyReport(strings.TrimPrefix(key, statusPrefix+o.OpID+"/"), r, now, false)
		progress = fingerprintOf(key, r.counts())
	case strings.HasPrefix(key, resultsPrefix+o.OpID+"/"):
		o.applyReport(strings.TrimPrefix(key, resultsPrefix+o.OpID+"/"), decodeReport(e.Kv.Value), now, true)
	default:
		return
	}
	if !o.applied.add(progress) { // a node that is stuck still reports, and a key may be read again
		o.recordChange(now)
	}
}

// node returns the node of that name, and adds it if it is new.
func (o *Operation) node(name string) *NodeOutcome {
	byName := func(n NodeOutcome, name string) int { return strings.Compare(n.Name, name) }
	at, found := slices.BinarySearchFunc(o.Nodes, name, byName)
	if !found {
		o.Nodes = slices.Insert(o.Nodes, at, NodeOutcome{Name: name, State: NotCompleted})
	}
	return &o.Nodes[at]
}

// applyStanding applies a value of the operation's key. If the operation has ended, it sets the nodes' final states.
func (o *Operation) applyStanding(value []byte, revision int64, now time.Time) {
	var s Standing
	if err := json.Unmarshal(value, &s); err != nil {
		s = Standing{Status: Failed, Error: fmt.Sprintf("its key cannot be read: %v", err)}
	}
	o.Standing = s
	o.Status = s.Status
	o.Error = s.Error
	if o.Started.IsZero() {
		o.Started = now
	}
	if s.Status == running {
		return
	}
	if o.Ended.IsZero() {
		o.Ended = now
		o.EndRev = revision
	}
	lost := splitNames(s.NodesLost)
	failed := splitNames(s.NodesFailed)
	for _, name := range slices.Concat(splitNames(s.NodesSuccessful), failed) {
		n := o.node(name)
		switch {
		case slices.Contains(lost, name):
			n.State = Lost
		case !slices.Contains(failed, name):
			n.State = Succeeded
		case !n.Completed.IsZero():
			n.State = HasFailed
		}
	}
}

func splitNames(s string) []string {
	if s == "" {
		return nil
	}
	return strings.Split(s, ",")
}

// decodeReport decodes a status or a result. One that cannot be decoded has that as its error.
func decodeReport(value []byte) (r report) {
	if err := json.Unmarshal(value, &r); err != nil {
		r.Error = fmt.Sprintf("its result cannot be read: %v", err)
	}
	return r
}

// counts returns the numbers that grow while a node works.
func (r report) counts() []int64 {
	return []int64{
		r.Bytes, r.GeneratedFiles, r.GeneratedDirs, r.LeftoverFiles, r.VerifiedFiles, r.VerifiedDirs,
		r.MissingFiles, r.MissingDirs, r.CorruptedFiles, r.ExtraFiles,
	}
}

// applyReport applies a status or a result.
func (o *Operation) applyReport(name string, r report, now time.Time, isResult bool) {
	n := o.node(name)
	if n.Started.IsZero() {
		n.Started = now
	}
	if !isResult && !n.Completed.IsZero() {
		return
	}
	n.Result = &r.Result
	n.Retries = r.Retries
	if !isResult {
		return
	}
	if n.Completed.IsZero() {
		n.Completed = now
	}
	if n.State == NotCompleted {
		n.State = HasFailed
		if r.Success() {
			n.State = Succeeded
		}
	}
}

// Completed returns how many nodes have reported a result, and how many nodes there are.
func (o Operation) Completed() (n, of int) {
	for _, node := range o.Nodes {
		if !node.Completed.IsZero() {
			n++
		}
	}
	of, _ = strconv.Atoi(o.Standing.NodesStarting)
	return n, max(of, len(o.Nodes))
}

// NodeNames returns the names of the nodes that took part, sorted.
func (o Operation) NodeNames() (names []string) {
	for _, n := range o.Nodes {
		names = append(names, n.Name)
	}
	return names
}
