package zoo

import (
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// earlyExpiry returns the lease check's result for a key that is deleted one second into a TTL of four.
func earlyExpiry() check.Result {
	grant := history.Op{Kind: history.Write, Verb: history.Grant, Lease: 1, TTL: 4, Return: 1, Outcome: history.OK}
	put := history.Op{Kind: history.Write, Key: "k", Lease: 1, Call: 2, Return: 3, Outcome: history.OK, Revision: 2}
	deletion := history.Notice{At: time.Second, Changes: []history.Change{{Key: "k", Revision: 3, Deleted: true}}}
	return check.Lease(&history.History{Ops: []history.Op{grant, put}, Notices: []history.Notice{deletion}}, time.Second)
}

func TestKnownBugNotes(t *testing.T) {
	pausedLeader := results.Injection{Fault: "pause", TookLeader: true}
	overdue := check.Result{Name: "lease", Verdict: check.Invalid, Detail: "its key was still there"}
	for name, c := range map[string]struct {
		system string
		fault  results.Injection
		found  check.Result
		want   bool
	}{
		"paused leader":     {"etcd", pausedLeader, earlyExpiry(), true},
		"paused follower":   {"etcd", results.Injection{Fault: "pause"}, earlyExpiry(), false},
		"killed leader":     {"etcd", results.Injection{Fault: "leader", TookLeader: true}, earlyExpiry(), false},
		"another violation": {"etcd", pausedLeader, overdue, false},
		"another store":     {"program", pausedLeader, earlyExpiry(), false},
	} {
		var p plan.Plan
		p.Args.System = c.system
		notes := Notes(&p, results.Summary{
			Verdict: results.StatusInvalid, Injections: []results.Injection{c.fault}, Checks: []check.Result{c.found},
		})
		if strings.Contains(strings.Join(notes, "\n"), "reckon zoo lease-resume") != c.want {
			t.Errorf("%s: the notes are %q", name, notes)
		}
	}
}
