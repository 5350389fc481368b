package fleet

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// The values of Standing.Status.
const (
	running = "running"
	Success = "success"
	Failed  = "failed"
)

// A Standing is the value of an operation's key. The first five fields are the original's; lists are
// joined by commas.
type Standing struct {
	NodesStarting   string `json:"nodesStarting"`   // how many
	NodesCompleted  string `json:"nodesCompleted"`  // how many have put a result
	NodesSuccessful string `json:"nodesSuccessful"` // their names
	NodesFailed     string `json:"nodesFailed"`     // those with damage, an error, a lost lease or no result in time
	Status          string `json:"status"`
	NodesLost       string `json:"nodesLost,omitempty"` // those of NodesFailed that lost their lease
	Error           string `json:"error,omitempty"`     // why it failed, beyond what the results say

	cmd, pass string // from the control key; not stored in the operation's key
}

// standing returns the operation's initial state.
func (s startRecord) standing() Standing {
	return Standing{
		NodesStarting: strconv.Itoa(len(s.Members)), NodesCompleted: "0", Status: running, cmd: s.Cmd, pass: s.PassNum,
	}
}

// rejectedStanding returns the state of an operation that no node can execute.
func rejectedStanding(err error) Standing {
	return Standing{NodesStarting: "0", NodesCompleted: "0", Status: Failed, Error: err.Error()}
}

// tally is what is known of a running operation.
type tally struct {
	cmd, pass    string
	members      []nodeRecord
	results      map[string]bool  // by name, for nodes with a result: whether it is a success
	fences       map[string]int64 // the fences of the nodes that are there, by key; shared by all operations
	expiryReason string           // why it must end even though results are missing; "" until then
}

// awaitsNode reports whether the operation still runs. It is much cheaper than standing.
func (t tally) awaitsNode() bool {
	return t.expiryReason == "" && slices.ContainsFunc(t.members, func(m nodeRecord) bool {
		_, hasResult := t.results[m.Name]
		return !hasResult && t.fences[m.Key] == m.Fence
	})
}

// standing computes the operation's state from the results and lost leases seen so far.
func (t tally) standing() Standing {
	var successful, failed, lost, late []string
	completed := 0
	for _, m := range t.members {
		success, hasResult := t.results[m.Name]
		if hasResult {
			completed++
		}
		switch {
		case t.fences[m.Key] != m.Fence:
			lost = append(lost, m.Name)
			failed = append(failed, m.Name)
		case hasResult && success:
			successful = append(successful, m.Name)
		case hasResult:
			failed = append(failed, m.Name)
		case t.expiryReason != "":
			late = append(late, m.Name)
			failed = append(failed, m.Name)
		}
	}
	s := Standing{
		NodesStarting: strconv.Itoa(len(t.members)), NodesCompleted: strconv.Itoa(completed), Status: running,
		NodesSuccessful: strings.Join(successful, ","), NodesFailed: strings.Join(failed, ","),
		NodesLost: strings.Join(lost, ","), cmd: t.cmd, pass: t.pass,
	}
	if len(successful)+len(failed) < len(t.members) {
		return s
	}
	s.Status = Success
	if len(failed) > 0 || (t.expiryReason != "" && len(t.members) == 0) {
		s.Status = Failed
	}
	s.Error = t.failureReason(lost, late)
	return s
}

func (t tally) failureReason(lost, late []string) string {
	var parts []string
	if len(lost) > 0 {
		parts = append(parts, "lost the lease: "+strings.Join(lost, ","))
	}
	if len(late) > 0 {
		parts = append(parts, fmt.Sprintf("no result, %s: %s", t.expiryReason, strings.Join(late, ",")))
	}
	return strings.Join(parts, "; ")
}
