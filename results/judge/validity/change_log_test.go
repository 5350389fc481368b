package validity

import (
	"errors"
	"math"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// loggedRun has a change log that ends at revision 5.
func loggedRun() *testRun {
	x := newRun(eventAt(43, history.NewCollected("n1", 5, 5)))
	x.Setting.Historian = true
	x.Changes = []history.Change{
		{Revision: 2, Key: "a", Version: 1, Created: 2},
		{Revision: 3, Key: "a", Version: 2, Created: 2},
		{Revision: 3, Key: "b", Version: 1, Created: 3},
		{Revision: 4, Key: "a", Deleted: true},
		{Revision: 5, Key: "b", Version: 2, Created: 3},
	}
	for i := range x.Changes {
		x.Changes[i].Member = "n1"
	}
	x.Ops = []history.Op{{Store: 5, Return: sec(20)}}
	x.Notices = []history.Notice{{Store: 5, At: sec(20)}}
	return x
}

func TestChangeLogIsCompleteAndInOrder(t *testing.T) {
	endAt := func(revision int64) func(*testRun) {
		return func(x *testRun) {
			x.Changes[4].Revision, x.event(history.Collected, "n1").Data["revision"] = revision, float64(revision)
		}
	}
	unsettled := removing(history.Settled)
	uncollected := removing(history.Collected)
	observe := func(x *testRun) { x.Plan.Observed = true }
	fromN2 := func(x *testRun) {
		x.event(history.Collected, "n1").Subject = "n2"
		for i := range x.Changes {
			x.Changes[i].Member = "n2"
		}
	}
	beyond := func(x *testRun) {
		x.Ops[0].Store = 6
		x.Notices[0].Store = 6
	}
	expectEdits(t, (*validator).checkChangeLog, loggedRun, []editCase{
		{"not collected", uncollected, "of n1 is missing"},
		{"collected without settling", together(unsettled, func(x *testRun) { x.Changes = nil }), "collects none"},
		{"changes without settling", together(unsettled, uncollected), "collects none"},
		{"none without settling", together(unsettled, uncollected, func(x *testRun) { x.Changes = nil }), ""},
		{"streamed without settling", together(unsettled, uncollected, func(x *testRun) { x.Options.CompactEvery = 1 }),
			""},
		{"observed without settling", together(unsettled, observe), ""},
		{"observed through another member", together(observe, fromN2), ""},
		{"collected through another member", fromN2,
			`of n1 is missing|of "n2" is recorded` + strings.Repeat("|is of n2", 5)},
		{"a change of another member", func(x *testRun) { x.Changes[0].Member = "n2" }, "is of n2"},
		{"a deletion with a value", func(x *testRun) { x.Changes[3].Value = "v" }, "deletes it"},
		{"another count", setting(history.Collected, "n1", "changes", 4), "has 4 changes"},
		{"another end", setting(history.Collected, "n1", "revision", 6), "up to revision 6"},
		{"a gap", endAt(6), "from revision 4 to revision 6"},
		{"a gap in a shared store", together(endAt(6), func(x *testRun) { x.Setting.Shared = true }), ""},
		{"a bump", together(endAt(15), adding(15, history.NewBumped("n1", 4, 10))), ""},
		{"a step back", func(x *testRun) {
			x.Changes[3].Revision = 2
			x.Setting.Shared = true
		},
			"revision 2 after revision 3"},
		{"a key twice", func(x *testRun) {
			x.Changes[3].Revision = 3
			x.Setting.Shared = true
		}, "key a twice"},
		{"the empty store", func(x *testRun) {
			x.Changes[0].Revision = 1
			x.Changes[0].Created = 1
			x.Changes[1].Created = 1
			x.Setting.Shared = true
		}, "the empty store's"},
		{"a skipped version", func(x *testRun) { x.Changes[4].Version = 3 }, "version 3 at revision 5"},
		{"another creation", func(x *testRun) { x.Changes[4].Created = 0 }, "created at 3"},
		{"responses beyond its end", beyond, "at revision 6|does not reach"},
		{"the same before a rebuild", together(beyond, adding(20, history.NewSalvaged("n1", 3))), ""},
	})
}

func TestMaintenanceFollowsThePlan(t *testing.T) {
	defragment := func(member string, from, to float64, err error) func(*testRun) {
		return adding(to, history.NewDefragmented(member, sec(to-from), err))
	}
	compact := func(at float64, member string, revision int64) func(*testRun) {
		return adding(at, history.NewCompacted(member, revision, nil))
	}
	fault := func(from, to float64) func(*testRun) {
		return together(adding(from, history.NewInjected(history.Injection{})), adding(to, history.NewHealed(0, "")))
	}
	failing := defragment("n2", 20, 21, errors.New("busy"))
	valid := func() *testRun {
		x := loggedRun()
		x.Options.CompactEvery = sec(3)
		x.Options.DefragEvery = sec(3)
		x.Options.HashEvery = sec(3)
		together(compact(13, "n1", 3), defragment("n1", 13, 17, nil), adding(13, history.NewHash("n1", 3, 0)),
			adding(13, history.NewHash("n2", 3, 0)), adding(41, history.NewHash("n1", 4, 0)),
			adding(42, history.NewHash("n1", 5, 0)))(x)
		return x
	}
	expectEdits(t, (*validator).checkMaintenance, valid, []editCase{
		{"a compaction on time", compact(15.5, "n1", 3), ""},
		{"an early one", compact(15.4, "n1", 3), "less than 3s"},
		{"the last possible one", compact(45, "n1", 5), ""},
		{"a later one", compact(45.1, "n1", 5), "after the load"},
		{"an unplanned one", func(x *testRun) { x.Options.CompactEvery = 0 }, "the plan does not have"},
		{"through another member", compact(20, "n2", 4), ""},
		{"to an older revision", compact(20, "n1", 2), "to revision 2"},
		{"beyond the log", compact(20, "n1", 6), "to revision 6"},
		{"beyond an unfinished log", together(compact(20, "n1", 6), removing(history.Settled)), ""},
		{"to the empty store", setting(history.Compacted, "n1", "revision", 1), "to revision 1"},
		{"a late answer to an earlier round", together(adding(17, history.NewHash("n1", 2, 0)),
			adding(18, history.NewHash("n3", 3, 0))), ""},
		{"an early hash", adding(14, history.NewHash("n1", 4, 0)), "less than 3s"},
		{"the next defragmentation", defragment("n2", 17, 18, nil), ""},
		{"out of turn", defragment("n3", 17, 18, nil), "the turn of n2"},
		{"two at once", defragment("n2", 16.5, 18, nil), "after the one before"},
		{"in no time", defragment("n2", 18, 18, nil), "after the one before"},
		{"the longest one", defragment("n2", 20, 25+plan.WorkBound.Seconds(), nil), ""},
		{"a longer one", defragment("n2", 20, 26+plan.WorkBound.Seconds(), nil), "after the one before"},
		{"a failure", failing, "no fault active"},
		{"a failure after a fault", together(failing, fault(11, 15)), ""},
		{"a failure long after it", together(failing, fault(11, 14.9)), "no fault active"},
		{"a failure at a fault", together(failing, fault(21, 22)), ""},
		{"a failure before a fault", together(failing, fault(21.1, 22)), "no fault active"},
	})
}

// hashingStore is a system whose members report hashes.
type hashingStore struct {
	reckon.System
	reckon.Hasher
}

func TestEveryMemberReportsOneHash(t *testing.T) {
	valid := func() *testRun {
		x := loggedRun()
		x.System = hashingStore{}
		for _, node := range x.Setting.Nodes {
			x.add(42, history.NewHash(node, 5, math.MaxUint32))
		}
		return x
	}
	secondRound := func(nodes ...string) func(*testRun) {
		return func(x *testRun) {
			x.event(history.Hash, "n3").Kind = history.Noise
			for _, node := range nodes {
				x.add(43, history.NewHash(node, 4, 1))
			}
		}
	}
	expectEdits(t, (*validator).checkHashes, valid, []editCase{
		{"one from the load", moving(history.Hash, "n2", 41), "of n2 is missing"},
		{"none without settling", together(removing(history.Hash), removing(history.Settled)), ""},
		{"too many bits", setting(history.Hash, "n2", "hash", 1<<32), "32 bits"},
		{"another revision", setting(history.Hash, "n2", "revision", 6), "n1 gave its hash at revision 5|n3 gave"},
		{"a second round for a member that is behind", secondRound("n1", "n2", "n3"), "n3 gave its hash at revision 4"},
		{"a part of a second round", secondRound("n1", "n3"), "n1 is recorded 2 times|n1 gave|n3 gave"},
		{"a longer change log", setting(history.Collected, "n1", "revision", 6), "n1 gave|n2 gave|n3 gave"},
	})
}
