package simulate

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// TestFaultsAmongOthers: no fault that acts during an outage is said to have had none.
func TestFaultsAmongOthers(t *testing.T) {
	for seed := range 8 {
		_, _, s := simulatedAnyLeader(t, "etcd simple uniform random", seed, "duration=24s")
		for i, k := range s.Injections {
			during := func(o results.Outage) bool { return o.At[0] < *k.Acted && *k.Acted < o.At[1] }
			if s.Unavailability.Recoveries[i].Kind == results.RecoveredNoOutage && slices.ContainsFunc(s.Unavailability.Outages, during) {
				t.Errorf("seed %d: fault %d acted during an outage, and had %s", seed, i+1, scorecard.RecoveryText(s, i))
			}
		}
	}
}

// A member that has its status back is still down while it cannot serve, though nobody asks it.
func TestUnaskedMemberIsNotUp(t *testing.T) {
	for _, c := range []struct {
		args, member string
		seed         int
		at           float64
	}{{"etcd simple uniform random", "n3", 6801, 10}, {"gossip wan set random", "n2", 7127, 7}} {
		_, _, s := simulatedAnyLeader(t, c.args, c.seed, "duration=24s")
		down := slices.ContainsFunc(s.Outages.Members, func(m results.Part) bool {
			then := func(a results.Absence) bool { return a.From < c.at && c.at < a.To }
			return m.Name == c.member && slices.ContainsFunc(m.Absences, then)
		})
		if !down {
			t.Errorf("%+v: %s", c, s.Answer)
		}
	}
}

// A member of gossip comes back from bit rot without its data.
func TestMemberWithoutItsData(t *testing.T) {
	h, info, s := simulated(t, "gossip simple uniform random", 7417, "duration=24s")
	want := func(f results.Forgotten) bool { return f.Member == "n1" && f.Reads == 187 && f.Keys == 71 }
	wrong := resultstest.Recount(h, info, s)
	require.Empty(t, wrong, s.Answer)
	require.True(t, slices.ContainsFunc(s.Findings.Forgotten, want), "%q: %s", wrong, s.Answer)
	if s.Findings.Forgotten = nil; len(resultstest.Recount(h, info, s)) == 0 {
		t.Error("the recount does not miss it")
	}
}

// A member exits under two faults, one after the other.
func TestExitsAreRecounted(t *testing.T) {
	h, info, s := simulatedAnyLeader(t, "etcd wan lease random", 13130, "duration=24s")
	wrong := resultstest.Recount(h, info, s)
	require.Empty(t, wrong, s.Answer)
	require.Len(t, s.Findings.Exits, 2, s.Answer)
	if s.Findings.Exits[0].Injection = s.Findings.Exits[1].Injection; len(resultstest.Recount(h, info, s)) == 0 {
		t.Error("the recount does not miss the wrong fault")
	}
}

// Writes wait behind a partition for longer than their clients do, and members that are cut off answer from old state.
func TestWhatEtcdAllows(t *testing.T) {
	testenv.Long(t)
	h, info, s := simulatedAnyLeader(t, "etcd wan watch random", 8217, "duration=24s")
	wrong := resultstest.Recount(h, info, s)
	require.Empty(t, wrong, s.Answer)
	require.NotNil(t, s.Findings.LateWrites, s.Answer)
	require.NotNil(t, s.Findings.Serializable, s.Answer)
	s.Findings.LateWrites.Remain--
	if s.Findings.Serializable.N++; len(resultstest.Recount(h, info, s)) != 2 {
		t.Errorf("of two errors the recount finds %q", resultstest.Recount(h, info, s))
	}
}

// After bit rot, n3 of gossip refuses for a while, and clients ask the others. Later it is cut off. Both times count.
func TestMemberThatRefuses(t *testing.T) {
	h, info, s := simulated(t, "gossip wan set random", 8327, "duration=24s")
	wrong := resultstest.Recount(h, info, s)
	assert.Empty(t, wrong, s.Answer)
	assert.Contains(t, rowsOf(s), "n3 5.29 s", s.Answer)
}

// Of five members, the old leader reaches only the new one, and serves through that.
func TestFollowerNeedsNoMajorityOfItsOwn(t *testing.T) {
	h, info, s := simulated(t, "etcd simple uniform no-quorum-leader", 1, "duration=18s", "number-nodes=5")
	long := slices.DeleteFunc(slices.Clone(s.Findings.Members), func(m results.MemberDown) bool { return m.Length < 5500 })
	wrong := resultstest.Recount(h, info, s)
	assert.Empty(t, wrong,
		"%q; only the member that was killed is down for the 6 s of the fault: %+v", wrong, s.Findings.Members)
	assert.Len(t, long, 1,
		"%q; only the member that was killed is down for the 6 s of the fault: %+v", wrong, s.Findings.Members)
}

// All clients send a third of their operations to a follower that is cut off; for a moment one sends more.
func TestNoClientIsDownByChance(t *testing.T) {
	h, info, s := simulatedAnyLeader(t, "etcd wan uniform detach-follower", 3, "duration=18s")
	wrong := resultstest.Recount(h, info, s)
	require.Empty(t, wrong, s.Answer)
	require.Nil(t, s.Findings.LongestOutage(), s.Answer)
	if s.Answers.WorstNode.Node = s.Leaders.List[0].Node; len(resultstest.Recount(h, info, s)) == 0 {
		t.Error("the recount accepts another node")
	}
}

// Ten callers wait for the election, are served, and then all end up on the leader that is still cut off.
func TestCallersStuckOnOneMember(t *testing.T) {
	h, info, _ := simulatedAnyLeader(t, "etcd simple uniform isolate", 2, "duration=18s", "fault-at=3s", "fault-for=2s")
	closed(h, 10)
	info.InFlight = 10
	s := summary.Of(h, info, nil)
	if s.Findings.Served != "" {
		t.Errorf("callers that wait show nothing of reads or writes alone: %s", s.Findings.Served)
	}
	stuck := 0
	for _, d := range s.Findings.Outages {
		if d.Through != "" {
			assert.Equal(t, s.Leaders.List[0].Node, d.Through, s.Answer)
			assert.GreaterOrEqual(t, d.From, *s.FaultFrom+1, s.Answer)
			stuck++
		}
	}
	wrong := resultstest.Recount(h, info, s)
	assert.Empty(t, wrong, s.Answer)
	assert.NotZero(t, stuck, s.Answer)
}

// Under loss a follower takes writes, and answers no reads. A stream on one that is cut off hears late of revoked leases.
func TestWhatOnlySomeOperationsShow(t *testing.T) {
	for _, c := range []struct {
		args string
		seed int
		want string
	}{
		{"etcd simple uniform lossy", 5, "1.09 s, reads through n1"},
		{"etcd simple lease partial-partition", 5, "watch delay: 3.94 s"},
	} {
		h, info, s := simulatedAnyLeader(t, c.args, c.seed, "duration=18s")
		wrong := resultstest.Recount(h, info, s)
		assert.Empty(t, wrong, "%s: %s", c.args, s.Answer)
		assert.Contains(t, rowsOf(s), c.want, "%s: %s", c.args, s.Answer)
	}
}

// A member reads its log only when it starts, so reckon restarts it for bit rot.
func TestExitAtStart(t *testing.T) {
	for fault, starting := range map[string]bool{"bit-rot": true, "failing-disk": false} {
		_, _, s := simulated(t, "etcd simple uniform "+fault, 1, "duration=9s")
		all := s.Findings.Exits
		if assert.NotEmpty(t, all, "%s: %s", fault, s.Answer) {
			assert.Equal(t, starting, all[0].AtStart, "%s: %s", fault, s.Answer)
			assert.NotNil(t, all[0].Injection, "%s: %s", fault, s.Answer)
		}
	}
}

// Clients that were down are named, also where all together were only slow.
func TestClientsDownInASlowGap(t *testing.T) {
	_, _, s := simulated(t, "gossip wan set random", 7527, "duration=24s")
	if !strings.Contains(rowsOf(s), "3.76 s, reads of ") {
		t.Error(s.Answer)
	}
}

// Leases expire while their renewals hang. A clock jumps just before their client hears of it,
// which is not the cause.
func TestLeasesEndAfterTheirOwnFault(t *testing.T) {
	_, _, s := simulatedAnyLeader(t, "etcd simple lease timeline", 1, "duration=24s",
		"faults=cut between=c1,nodes at=5s for=10s; clock-jump at=14.5s for=1s")
	l := s.Findings.Leases
	if assert.NotZero(t, l.N) {
		assert.GreaterOrEqual(t, l.First, 10_000.0)
		assert.LessOrEqual(t, l.Last, 11_000.0)
	}
}

// After a restart, operations run out of time in the queues for locks, while the store and n3 serve.
func TestQueuesForLocksAreNoOutage(t *testing.T) {
	h, info, s := simulatedAnyLeader(t, "etcd simple lock random", 13606,
		"duration=24s", "number-nodes=5", "number-clients=2")
	unfinished := slices.ContainsFunc(scorecard.Of(s).Rows, func(r scorecard.Row) bool { return strings.Contains(r.Value, "≥") })
	wrong := resultstest.Recount(h, info, s)
	assert.False(t, unfinished, s.Answer)
	assert.Empty(t, wrong, s.Answer)
}

// Two writes hang in n1, which gets no other for five seconds.
func TestWritesThatWereNotSent(t *testing.T) {
	h, info, s := simulatedAnyLeader(t, "etcd simple sessions random", 14410, "duration=24s", "link-latency=1ms")
	i := slices.IndexFunc(s.Findings.Outages, func(d results.Downtime) bool { return d.Of == "n1" && d.Unsent > 5000 })
	wrong := resultstest.Recount(h, info, s)
	require.GreaterOrEqual(t, i, 0, "%+v", s.Findings.Outages)
	require.Empty(t, wrong, "%+v", s.Findings.Outages)
	if s.Findings.Outages[i].Unsent += 500; len(resultstest.Recount(h, info, s)) == 0 {
		t.Error("half a second too much is not found")
	}
}

// A panic ends the load. The operations that were under way then did not fail by the store's fault.
func TestCancelledOperationsMissNoSLO(t *testing.T) {
	h, info, s := simulatedAnyLeader(t, "etcd simple append twin-identity", 1001, "duration=12s")
	wrong := resultstest.Recount(h, info, s)
	require.LessOrEqual(t, s.LoadEnd, 11.0, s.Answer)
	require.Empty(t, wrong, s.Answer)
	if all := s.Degradation.WithinSLO.All; all.Offered == s.Ops.Offered {
		t.Errorf("all %d operations count: %s", all.Offered, s.Answer)
	}
}

// Requests for locks that failed name no member, and may have gone to any.
func TestFailedLocksMayHaveAsked(t *testing.T) {
	h, info, s := simulatedAnyLeader(t, "etcd simple lock random", 7806, "duration=24s")
	unasked := slices.ContainsFunc(s.Findings.Outages, func(d results.Downtime) bool { return d.Unasked > 0 })
	wrong := resultstest.Recount(h, info, s)
	assert.False(t, unasked, "%+v", s.Findings.Outages)
	assert.Empty(t, wrong, "%+v", s.Findings.Outages)
}

// A deposed leader that is resumed does not know the leases that its successor has granted.
func TestWronglyRefusedKeepAlives(t *testing.T) {
	h, _, s := simulatedAnyLeader(t, "etcd simple lease random", 16, "duration=24s")
	n := 0
	for _, o := range h.Ops {
		acked := func(from, to time.Duration) bool {
			return slices.ContainsFunc(h.Ops, func(p history.Op) bool {
				return p.Lease == o.Lease && p.Outcome == history.OK && from < p.Call && p.Return < to
			})
		}
		if o.Verb == history.KeepAlive && o.NoLease() && acked(0, o.Call) && acked(o.Return, time.Hour) {
			n++
		}
	}
	assert.NotZero(t, n, "%d were refused: %s", n, s.Answer)
	assert.Equal(t, n, s.Findings.Leases.Denied, "%d were refused: %s", n, s.Answer)
	assert.Contains(t, rowsOf(s), "false expiries: ", "%d were refused: %s", n, s.Answer)
}

// A member of gossip acknowledges writes while it is cut off, and then loses its log.
func TestWhoAcknowledgedLostWrites(t *testing.T) {
	_, _, s := simulated(t, "gossip wan set random", 6712, "duration=24s")
	l := s.Findings.Lost
	cut := s.Injections[1]
	rot := s.Injections[3]
	if assert.NotNil(t, l, s.Answer) {
		if assert.NotNil(t, l.At, s.Answer) {
			assert.True(t, slices.Equal(l.By, rot.Impaired), "%+v: %s", l, s.Answer)
			assert.GreaterOrEqual(t, l.At[0], *cut.Acted, s.Answer)
			assert.LessOrEqual(t, l.At[1], *rot.InEffect, s.Answer)
			assert.Contains(t, l.Then, 3, s.Answer)
		}
	}
}
