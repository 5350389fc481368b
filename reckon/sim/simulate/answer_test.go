package simulate

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/summary"
)

// TestFaultsAmongOthers: no fault that acts during an outage is said to have had none.
func TestFaultsAmongOthers(t *testing.T) {
	for seed := range 8 {
		_, _, s := simulated(t, "etcd simple uniform random", seed, "duration=24s")
		for i, k := range s.Strikes {
			during := func(o results.Outage) bool { return o.At[0] < *k.Acted && *k.Acted < o.At[1] }
			if s.Unavailability.Recoveries[i].Kind == results.RecoveredNoOutage && slices.ContainsFunc(s.Unavailability.Outages, during) {
				t.Errorf("seed %d: fault %d acted during an outage, and had %s", seed, i+1, summary.RecoveryWords(s, i))
			}
		}
	}
}

// A member that has its status back is still down while it cannot serve, though nobody asks it.
func TestUnaskedMemberIsNotUp(t *testing.T) {
	for _, c := range []struct {
		words, member string
		seed          int
		at            float64
	}{{"etcd simple uniform random", "n3", 6801, 10}, {"gossip wan set random", "n2", 7127, 7}} {
		_, _, s := simulated(t, c.words, c.seed, "duration=24s")
		down := slices.ContainsFunc(s.Outages.Members, func(m results.Part) bool {
			then := func(a results.Absence) bool { return a.From < c.at && c.at < a.To }
			return m.Name == c.member && slices.ContainsFunc(m.Absences, then)
		})
		if !down {
			t.Errorf("%+v: %s", c, s.Answer)
		}
	}
}

// A member of gossip comes back from bit rot without its data, while the others are down.
func TestMemberWithoutItsData(t *testing.T) {
	h, info, s := simulated(t, "gossip simple uniform random", 7411, "duration=24s")
	const want = "Member n2 had lost data: at 14.6 to 19.8 s, 81 of its reads found nothing, for 51 of the keys that it had held."
	if wrong := resultstest.Recount(h, info, s); len(wrong) > 0 || !strings.Contains(s.Answer, want) {
		t.Fatalf("%q: %s", wrong, s.Answer)
	}
	if s.Findings.Forgotten = nil; len(resultstest.Recount(h, info, s)) == 0 {
		t.Error("the recount does not miss it")
	}
}

// A client that asks too seldom for an outage of its own is named if it was cut off.
func TestClientThatWasCutOff(t *testing.T) {
	_, _, s := simulated(t, "etcd wan lease cut-region", 1, "duration=18s")
	if !strings.Contains(s.Answer, "client c1 was cut off for 6.00 s, and 2 of its 8 operations then were within SLO") ||
		strings.Contains(s.Answer, "No write was acknowledged") {
		t.Error(s.Answer)
	}
}

// A member exits under two faults, one after the other.
func TestExitsAreRecounted(t *testing.T) {
	h, info, s := simulated(t, "etcd wan lease random", 13130, "duration=24s")
	if wrong := resultstest.Recount(h, info, s); len(wrong) > 0 || len(s.Findings.Exits) != 2 {
		t.Fatalf("%q: %s", wrong, s.Answer)
	}
	if s.Findings.Exits[0].Strike = s.Findings.Exits[1].Strike; len(resultstest.Recount(h, info, s)) == 0 {
		t.Error("the recount does not miss the wrong fault")
	}
}

// Writes wait behind a partition for longer than their clients do, and members that are cut off answer from old state.
func TestWhatEtcdAllows(t *testing.T) {
	h, info, s := simulated(t, "etcd wan watch random", 8214, "duration=24s")
	if wrong := resultstest.Recount(h, info, s); len(wrong) > 0 || s.Findings.LateWrites == nil || s.Findings.Serializable == nil {
		t.Fatalf("%q: %s", wrong, s.Answer)
	}
	s.Findings.LateWrites.Remain--
	if s.Findings.Serializable.N++; len(resultstest.Recount(h, info, s)) != 2 {
		t.Errorf("of two errors the recount finds %q", resultstest.Recount(h, info, s))
	}
}

// After bit rot, n3 of gossip refuses from 4.10 to 5.87 s, and clients ask the others. Later it is cut off for 3.42 s.
func TestMemberThatRefuses(t *testing.T) {
	h, info, s := simulated(t, "gossip wan set random", 8327, "duration=24s")
	if wrong := resultstest.Recount(h, info, s); len(wrong) > 0 || !strings.Contains(s.Answer, "n3 for 5.18 s") {
		t.Errorf("%q: %s", wrong, s.Answer)
	}
}

// Of five members, the old leader reaches only the new one, and serves through that.
func TestFollowerNeedsNoMajorityOfItsOwn(t *testing.T) {
	h, info, s := simulated(t, "etcd simple uniform no-quorum-leader", 1, "duration=18s", "number-nodes=5")
	long := slices.DeleteFunc(slices.Clone(s.Findings.Members), func(m results.MemberDown) bool { return m.Length < 5500 })
	if wrong := resultstest.Recount(h, info, s); len(wrong) > 0 || len(long) != 1 {
		t.Errorf("%q; only the member that was killed is down for the 6 s of the fault: %+v", wrong, s.Findings.Members)
	}
}

// All clients send a third of their operations to a follower that is cut off; for a moment one sends more.
func TestClientDownByChance(t *testing.T) {
	h, info, s := simulated(t, "etcd wan uniform detach-follower", 3, "duration=18s")
	if wrong := resultstest.Recount(h, info, s); len(wrong) > 0 || !strings.HasPrefix(s.Answer, "Never down for all clients at once") {
		t.Fatalf("%q: %s", wrong, s.Answer)
	}
	if s.Findings.Away().Chance = s.Leaders.List[0].Node; len(resultstest.Recount(h, info, s)) == 0 {
		t.Error("the recount accepts another member")
	}
}

// Ten callers wait for the election, are served, and then all end up on the leader that is still cut off.
func TestCallersStuckOnOneMember(t *testing.T) {
	h, info, _ := simulated(t, "etcd simple uniform isolate", 1, "duration=18s")
	closed(h, 10)
	info.InFlight = 10
	s := summary.Of(h, info, nil)
	if strings.Contains(s.Answer, "had no outage") {
		t.Errorf("callers that wait show nothing of reads or writes alone: %s", s.Answer)
	}
	stuck := 0
	for _, d := range s.Findings.Outages {
		if d.Through != "" && (d.Through != s.Leaders.List[0].Node || d.From < *s.FaultFrom+1) {
			t.Errorf("%+v: %s", d, s.Answer)
		} else if d.Through != "" {
			stuck++
		}
	}
	if wrong := resultstest.Recount(h, info, s); len(wrong) > 0 || stuck == 0 {
		t.Errorf("%q: %s", wrong, s.Answer)
	}
}

// Under loss a follower takes writes, and answers no reads. A stream on one that is cut off hears late of revoked leases.
func TestWhatOnlySomeOperationsShow(t *testing.T) {
	for _, c := range []struct {
		words string
		seed  int
		want  string
	}{
		{"etcd simple uniform lossy", 8, "through n3 reads were down for 2.47 s in all, including 1.12 s"},
		{"etcd simple lease partial-partition", 5, "Watch events came up to 3.94 s late"},
	} {
		h, info, s := simulated(t, c.words, c.seed, "duration=18s")
		if wrong := resultstest.Recount(h, info, s); len(wrong) > 0 || !strings.Contains(s.Answer, c.want) {
			t.Errorf("%s: %q: %s", c.words, wrong, s.Answer)
		}
	}
}

// A member reads its log only when it starts, so reckon restarts it for bit rot.
func TestExitAtStart(t *testing.T) {
	for fault, starting := range map[string]bool{"bit-rot": true, "failing-disk": false} {
		_, _, s := simulated(t, "etcd simple uniform "+fault, 1, "duration=9s")
		if all := s.Findings.Exits; len(all) == 0 || all[0].AtStart != starting || all[0].Strike == nil {
			t.Errorf("%s: %s", fault, s.Answer)
		}
	}
}

// Clients that were down are named, also where all together were only slow.
func TestClientsDownInASlowGap(t *testing.T) {
	_, _, s := simulated(t, "gossip wan set random", 7527, "duration=24s")
	if strings.Contains(s.Answer, "not down") || !strings.Contains(s.Answer, "(c1) reads were down for 3.76 s") {
		t.Error(s.Answer)
	}
}

// Three leases expire while their renewals hang. A clock jumps just before their clients hear
// of it, which is not the cause.
func TestLeasesEndAfterTheirOwnFault(t *testing.T) {
	_, _, s := simulated(t, "etcd wan lease random", 7630, "duration=24s")
	if l := s.Findings.Leases; l.N != 3 || l.First < 3000 || l.Last > 6000 {
		t.Errorf("%+v", l)
	}
}

// After a restart, operations run out of time in the queues for locks, while the store and n3 serve.
func TestQueuesForLocksAreNoOutage(t *testing.T) {
	h, info, s := simulated(t, "etcd simple lock random", 13606, "duration=24s", "number-nodes=5", "number-clients=2")
	if wrong := resultstest.Recount(h, info, s); strings.Contains(s.Answer, "still down") || len(wrong) > 0 {
		t.Errorf("%q: %s", wrong, s.Answer)
	}
}

// TestClaimsUnderOtherSettings is TestClaimsThatTheRecordDoesNotBear for more members or clients.
func TestClaimsUnderOtherSettings(t *testing.T) {
	for _, c := range []struct {
		words       string
		seed        int
		flags, want string
	}{
		{"gossip simple sessions", 13928, "number-nodes=5 link-latency=1ms", "all writes to n3 and n5, which took none"},
		{"gossip simple sessions", 13928, "number-nodes=5 link-latency=1ms", "no reads for 16.4 s and n3 for 8.97 s."},
		{"etcd simple lock", 13921, "", "90.9 % failed or timed out, most of them through n2"},
		{"gossip wan set", 13927, "number-clients=3 link-latency=5ms", "under the faults bit-rot and bad-sector"},
		{"gossip simple sessions", 14028, "", "by n2, 17.4 to 18.4 s into the load, under fault 9 (lost the packets of n2"},
		{"etcd simple lock", 14306, "number-clients=3 link-latency=1ms", "the next answer came at 27.8 s"},
		{"etcd simple sessions", 14310, "", "10.0 s from 4.6 s on, with breaks of less than half a second"},
		{"etcd simple lease", 14305, "number-clients=3 link-latency=1ms", "n3 exited at 19.9 s, under the fault full-disk"},
		{"etcd wan watch", 14314, "number-clients=2 link-latency=1ms", "n3 for 14.5 s. Watch events"}, // nobody is down by chance,
		{"gossip wan set", 14812, "link-latency=5ms", "under faults 3 (lost the packets to n2 from n1 and n3) and 4"},
		{"gossip simple sessions", 14028, "", "Then came fault 13 (bit-rot on n2, with a restart)"},
		{"gossip wan set", 13927, "number-clients=3 link-latency=5ms", "from 4.8 s on, likewise through n2"},
		{"etcd simple uniform", 13930, "number-nodes=5 link-latency=5ms", "(n1 and the leader n4 partitioned from the rest)"},
	} {
		h, info, s := simulated(t, c.words+" random", c.seed, strings.Fields("duration=24s "+c.flags)...)
		if wrong := resultstest.Recount(h, info, s); !strings.Contains(s.Answer, c.want) || len(wrong) > 0 {
			t.Errorf("seed %d: %q: %s", c.seed, wrong, s.Answer)
		}
	}
}

// Two writes hang in n1, which gets no other for five seconds.
func TestWritesThatWereNotSent(t *testing.T) {
	h, info, s := simulated(t, "etcd simple sessions random", 14410, "duration=24s", "link-latency=1ms")
	i := slices.IndexFunc(s.Findings.Outages, func(d results.Downtime) bool { return d.Of == "n1" && d.Unsent > 5000 })
	if wrong := resultstest.Recount(h, info, s); i < 0 || len(wrong) > 0 {
		t.Fatalf("%q: %+v", wrong, s.Findings.Outages)
	}
	if s.Findings.Outages[i].Unsent += 500; len(resultstest.Recount(h, info, s)) == 0 {
		t.Error("half a second too much is not found")
	}
}

// A panic ends the load. The operations that were under way then did not fail by the store's fault.
func TestCancelledOperationsMissNoSLO(t *testing.T) {
	h, info, s := simulated(t, "etcd simple append twin-identity", 1001, "duration=12s")
	if wrong := resultstest.Recount(h, info, s); s.LoadEnd > 11 || len(wrong) > 0 {
		t.Fatalf("%q: %s", wrong, s.Answer)
	}
	if all := s.Degradation.Good.All; all.Offered == s.Ops.Offered {
		t.Errorf("all %d operations count: %s", all.Offered, s.Answer)
	}
}

// The fault that had just ended is the last one that kept n3 away, though it cut only one direction.
func TestLastFaultOfAMemberLingers(t *testing.T) {
	_, _, s := simulated(t, "etcd simple sessions random", 13610, "duration=24s", "number-nodes=5", "number-clients=2")
	if !strings.Contains(s.Answer, "5 (lost the packets of n3") || strings.Contains(s.Answer, "7 (n1 partitioned") {
		t.Error(s.Answer)
	}
}

// Requests for locks that failed name no member, and may have gone to any.
func TestFailedLocksMayHaveAsked(t *testing.T) {
	h, info, s := simulated(t, "etcd simple lock random", 7806, "duration=24s")
	unasked := slices.ContainsFunc(s.Findings.Outages, func(d results.Downtime) bool { return d.Unasked > 0 })
	if wrong := resultstest.Recount(h, info, s); unasked || len(wrong) > 0 {
		t.Errorf("%q: %+v", wrong, s.Findings.Outages)
	}
}

// TestClaimsThatTheRecordDoesNotBear has runs whose answer easily says too much, or too little.
func TestClaimsThatTheRecordDoesNotBear(t *testing.T) {
	for _, c := range []struct {
		words     string
		seed      int
		want, not string
	}{
		{"etcd simple lease", 8020, "Down 3 times", "against their clients' will"},                       // two expire after the load
		{"etcd wan lease", 8115, "and times without a leader or majority", "data centre"},                // all fare alike, and ask seldom
		{"gossip wan set", 9227, "n1 for 5.95 s (possibly 9.12 s); n3 answered no reads", "n3 was down"}, // n1 answers reads meanwhile
		{"gossip wan set", 9227, "Reads and writes were down together for 4.08 s from 16.7 s on", "Never"},
		{"gossip wan set", 9112, "For 11.4 s from", "together"},
		{"gossip wan set", 9212, "7 (bit-rot on n3), 8 (bit-rot on n2, with a restart) and 9", "came faults 3"},
		{"etcd wan lease", 9230, "(fault 1 of 12), overlapping 8 other faults", "no operation became due in 8.50 s"},
		{"etcd wan kubernetes", 9619, "time to live by up to 7.56 s", "still there"},          // four keys are due just before the end
		{"etcd simple lease", 9520, "5 of the keep-alives were told", "2 of the keep-alives"}, // three of leases without keys
		{"etcd wan append", 9623, "n2 had answered again by 24.0 s", "next answer"},
		{"gossip simple uniform", 9626, "n2 had already stopped taking writes", "stopped serving"}, // its disk is full
		{"gossip simple uniform", 9611, "together twice", "clients sent"},                          // while all were dead
		{"etcd simple lease", 9605, "Only at 18.2 s did n2 serve again, 7.34 s after", "Never"},    // while n3 is cut off
		{"gossip wan set", 9727, "Reads were down", "6.63 s after the fault had ended"},            // which is another's end
		{"etcd wan lease", 9715, "(possibly 8.27 s)", "n1 for 8.27 s"},                             // a keep-alive for n2 is never sent
		{"etcd wan append", 9723, "n1 answered none of the remaining operations", "n1 had answered"},
		{"etcd simple lock", 9906, "93.3 % failed or timed out, most of them through n1", "Never"},
		{"etcd simple lock", 9906, "service was still degraded when the load ended", "Never"}, // 0.7 s after its last outage
		{"gossip simple uniform", 9926, "n2 for 5.12 s (", "µs"},
		{"gossip wan set", 10027, "clients sent nearly all reads to n2, which was down, while another member was up, and n3 had no outage", "Never"},
		{"etcd simple lock", 11121, "If waits for other clients' locks count, operations under locks were down", "Never"},
		{"etcd simple lease", 10420, "Writes were down for 2.59 s", "11.8 s in all"},         // which is less than all operations
		{"etcd wan lease", 10515, "n1 had already stopped serving", "n1 and n2 had already"}, // n2 leads, and is seldom asked
		{"gossip wan set", 10512, "For 4.84 s from 5.4 s on", "the longest gap of all"},
		{"gossip wan set", 10727, "c1 sent nearly all writes to n2, which took none, while another member was up", "4.49 s for data centre 2"},
		{"etcd simple sessions", 10710, "In the outage from 6.1 s on, clients sent nearly all writes to n3", "Never"},
		{"etcd simple lease", 10005, "No write was acknowledged for 6.47 s from 6.1 s on", "Never"},        // the leader's disk stalls
		{"etcd simple lock", 11121, "down for 16.8 s from 2.8 s on", "Never"},                              // free locks are the store's to hand out
		{"etcd simple lock", 11306, "began at 3.1 s.", "was healed"},                                       // another fault keeps the link cut
		{"etcd wan lease", 11315, "Down", "No write was acknowledged"},                                     // the first three go to one member that is down
		{"etcd simple lease", 11520, "n1 and n2 had already stopped serving", "Never"},                     // n2 is seldom asked, and always fails
		{"etcd simple uniform", 12013, "for 17.7 s in all, including 9.56 s from 14.4 s on", "at least 7"}, // no read names n2 until 17 s
		{"etcd simple lock", 12121, "n2 had already stopped serving", "Never"},                             // it grants no lease, so no operation reaches it
		{"gossip wan set", 12212, "all writes to n2, which took none,", "by chance"},
		{"etcd simple lock", 12321, "after the leader (n3) was partitioned", "n2 and n3 had already"},  // n2 has just been elected
		{"etcd simple lock", 12321, "Clients waited", "degraded until"},                                // by one that waits for a paused holder
		{"etcd simple lock", 12521, "on at least 2 of the keys the older write was the last", "Never"}, // of holders without a fence
		{"etcd wan lease", 13130, "(4.75 s of that is certain). The longest (4.45 s; no operation", "Never"},
		{"etcd wan lease", 13130, "The longest that is certain lasted 1.99 s from 15.9 s on", "Never"},
		{"etcd wan lease", 13130, "n2 at 14.5 s while starting, after reckon had restarted it for the fault bit-rot", "Never"},
		{"etcd simple lock", 13321, "began at 8.0 s.", "after the fault slow-disk"}, // service was back for a moment
		{"etcd wan uniform", 13317, "from 5.8 s on, and through n1 for 17.0 s in all", "reads were down for"},
		{"etcd simple set", 13309, "n1 exited at 11.7 s, under the fault full-disk", "Never"},
		{"gossip simple uniform", 8011, "at least 1 acknowledged write lost", ": 1 acknowledged write lost"},
	} {
		_, _, s := simulated(t, c.words+" random", c.seed, "duration=24s")
		if say := s.Answer + s.Reason; !strings.Contains(say, c.want) || strings.Contains(say, c.not) {
			t.Errorf("seed %d: %s", c.seed, say)
		}
	}
}

// A deposed leader that is resumed does not know the leases that its successor has granted.
func TestWronglyRefusedKeepAlives(t *testing.T) {
	h, _, s := simulated(t, "etcd simple lease random", 7205, "duration=24s")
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
	if n == 0 || s.Findings.Leases.Denied != n || !strings.Contains(s.Answer, "were told that their lease was gone, though it lived on") {
		t.Errorf("%d were refused: %s", n, s.Answer)
	}
}

// A member of gossip acknowledges writes while it is cut off, and then loses its log.
func TestWhoAcknowledgedLostWrites(t *testing.T) {
	_, _, s := simulated(t, "gossip wan set random", 6712, "duration=24s")
	l, cut, rot := s.Findings.Lost, s.Strikes[1], s.Strikes[3]
	if l == nil || l.At == nil || !slices.Equal(l.By, rot.Troubled) || l.At[0] < *cut.Acted || l.At[1] > *rot.Struck ||
		!slices.Contains(l.Then, 3) {
		t.Errorf("%+v: %s", l, s.Answer)
	}
}
