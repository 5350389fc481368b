package summary_test

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/summary"
)

// told returns a run of which nothing is said but how long its longest gap was.
func told() results.Summary {
	s := results.Summary{Ops: results.Ops{Offered: 1000, OK: 990}, LoadEnd: 30, FaultFrom: new(10.0)}
	s.Strikes = []results.Strike{{Fault: "leader", Detail: "killed n1", Acted: new(10.0), Struck: new(10.0), Healed: new(20.0),
		Did: &results.Deed{Did: results.Killed, Hosts: []string{"n1"}}}}
	s.Leaders.List = []results.Leadership{{At: -1, Node: "n1", Term: 2}}
	s.Outages.Clients = []results.Part{{Name: "c1"}, {Name: "c2", Region: "london"}}
	return s
}

// TestSentences has a plain expectation for each sentence that findings can become.
func TestSentences(t *testing.T) {
	const quiet = "Never down after the leader (n1) was killed: the longest gap was 130 ms."
	of := func(scope results.Scope, name, kind string, from, ms float64) results.Downtime {
		return results.Downtime{Scope: scope, Of: name, Kind: kind, From: from, Length: ms, Strike: new(0)}
	}
	all := func(from, ms float64) results.Downtime { return of(results.OfAll, "", "", from, ms) }
	down := func(d ...results.Downtime) func(s *results.Summary) {
		return func(s *results.Summary) { s.Findings.Outages, s.Findings.Gap = d, nil }
	}
	lasted, late, healed, alone := all(10, 20000), all(14, 2000), all(20.1, 900), all(4, 800)
	lasted.Lasted, late.Late, healed.Heal, alone.Strike = true, 4000, true, nil
	maybe, typed := all(12, 1600), all(5, 700)
	maybe.Possibly, typed.Typed = true, new(0)
	restarted := all(10, 1500)
	restarted.Restarted = "n1"
	member, kept := of(results.OfMember, "n2", "", 10, 6000), of(results.OfMember, "n1", "", 10, 9000)
	kept.Kept = true

	for want, given := range map[string]func(s *results.Summary){
		quiet:                            func(*results.Summary) {},
		quiet + " No leader change.":     func(s *results.Summary) { s.Findings.Changes = new(0) },
		quiet + " One leader change.":    func(s *results.Summary) { s.Findings.Changes = new(1) },
		quiet + " 2 leader changes.":     func(s *results.Summary) { s.Findings.Changes = new(2) },
		quiet + " Not decided: durable.": func(s *results.Summary) { s.Findings.Undecided = []string{"durable"} },
		quiet + " Whether an acknowledged write was lost is not known.": func(s *results.Summary) { s.Stages.Load.Writes = 500 },
		quiet + " No acknowledged write lost (500 of 500).": func(s *results.Summary) {
			s.Stages.Load.Writes, s.Findings.Lost = 500, &results.LostWrites{Of: 500}
		},
		quiet + " No acknowledged write lost, of the 80 that could be followed (of 500).": func(s *results.Summary) {
			s.Stages.Load.Writes, s.Findings.Lost = 500, &results.LostWrites{Of: 80, Partly: true}
		},
		"3 of 500 acknowledged writes were overwritten by writes that had not seen them, which this store does not exclude. " +
			quiet + " None of the writes that could be followed was undone by an earlier one, or vanished.": func(s *results.Summary) {
			s.Stages.Load.Writes, s.Findings.Lost = 500, &results.LostWrites{Of: 500, Unseen: 3}
		},
		quiet + " No acknowledged write lost (500 of 500). 3 were overwritten by simultaneous writes, " +
			"as in any linearizable store.": func(s *results.Summary) {
			s.Stages.Load.Writes, s.Findings.Lost = 500, &results.LostWrites{Of: 500, Unseen: 3, Raced: true}
		},
		quiet + " Linearizable.": func(s *results.Summary) { s.Checks = []check.Result{{Name: "linearizable", Verdict: check.Valid}} },
		quiet + " Not linearizable, which this system does not promise: c1 read 7.": func(s *results.Summary) {
			s.Checks = []check.Result{{Name: "linearizable", Verdict: check.Invalid, NotGuaranteed: true, Detail: "c1 read 7"}}
		},
		quiet + " Fault 1 (leader) stopped, as an operator would have: n2 does not serve.": func(s *results.Summary) {
			s.Strikes[0].Missed, s.Findings.Stopped = "n2 does not serve", []int{0}
		},
		quiet + " While the fault lasted, 66 % of the operations were within SLO (1.00 s), against 100 % before.": func(s *results.Summary) {
			s.Findings.Degraded = &results.DegradedService{Limit: 1000, Before: new(1.0), During: new(0.66)}
		},
		quiet + " While the fault lasted, 66 % of the operations were within SLO (1.00 s). After the fault had ended, 52 % were within SLO; service was still degraded when the load ended.": func(s *results.Summary) {
			s.Findings.Degraded = &results.DegradedService{Limit: 1000, During: new(0.66), After: new(0.52), Until: 30, Lasted: true}
		},
		quiet + " After the fault had ended, 80 % of the operations were within SLO (1.00 s), against 100 % before; service was degraded until 24.0 s.": func(s *results.Summary) {
			s.Findings.Degraded = &results.DegradedService{Limit: 1000, Before: new(1.0), After: new(0.8), Until: 24}
		},
		quiet + " After the fault had ended, 56 % of the operations were within SLO (1.00 s), and 44 % failed or timed out, most of them through n1; service was still degraded when the load ended.": func(s *results.Summary) {
			s.Findings.Degraded = &results.DegradedService{Limit: 1000, After: new(0.56), Lasted: true, Failed: 0.44, Through: "n1"}
		},
		"Down for 1.80 s after the leader (n1) was killed; through n2 it was down for 6.00 s (or up to 3.50 s less, in which nobody asked it).": down(
			all(10, 1800), results.Downtime{Scope: results.OfMember, Of: "n2", From: 10, Length: 6000, Strike: new(0), Unasked: 3500}),
		"Down for 1.80 s after the leader (n1) was killed; through n2 it was down for 6.00 s, and for 3.10 s more when a fault kept it away.": down(
			all(10, 1800), member, results.Downtime{Scope: results.OfMember, Of: "n2", From: 20, Length: 3100, Kept: true}),
		"Down twice, for 2.70 s in all: for 1.80 s after the leader (n1) was killed, and for 900 ms after n1 was restarted.": down(
			all(10, 1800), healed),
		"Down for 5.43 s (no operation became due in the 1.50 s before, nor in 2.00 s of it, so only 3.43 s is certain) after the leader (n1) was killed.": down(
			results.Downtime{Scope: results.OfAll, From: 10, Length: 5430, Strike: new(0), Idle: 2000, Unseen: 1500}),
		"Down for 1.80 s after n2 was partitioned from the leader (n1).": func(s *results.Summary) {
			s.Strikes[0].Did = &results.Deed{Did: results.Partitioned, Hosts: []string{"n2"}, From: []string{"n1"}}
			down(all(10, 1800))(s)
		},
		quiet + " Keys outlived their leases' time to live by up to 19.9 s.": func(s *results.Summary) {
			s.Findings.Leases = &results.EndedLeases{Of: 12, Outlived: 19900}
		},
		"Peak: 4,100 operations/s with 10 in flight. " + quiet: func(s *results.Summary) { s.Throughput.Peak, s.Load.InFlight = new(4100.0), 10 },

		"225 of 951 acknowledged writes were lost with the disks of a majority. 113 of 700 reads missed a write that had been acknowledged up to 3.40 s before. " + quiet: func(s *results.Summary) {
			s.Findings.Lost = &results.LostWrites{N: 225, Of: 951, Allowed: results.QuorumLost}
			s.Findings.Stale = &results.StaleReads{N: 113, Of: 700, Oldest: 3400}
		},
		"1 of 9 acknowledged writes was lost, which this store does not exclude. " + quiet: func(s *results.Summary) {
			s.Findings.Lost = &results.LostWrites{N: 1, Of: 9, Allowed: results.NotPromised}
		},
		"4 of 9 acknowledged writes were overwritten by writes that had not seen them, which this store does not exclude. " + quiet: func(s *results.Summary) {
			s.Findings.Lost = &results.LostWrites{Of: 9, Unseen: 4}
		},
		"7 of the 9 acknowledged writes that could be followed were lost: keys 1, 2, 3, 4, 5 and 2 more. Later writes may hide more losses. " + quiet: func(s *results.Summary) {
			s.Findings.Lost = &results.LostWrites{N: 7, Of: 9, Partly: true, Keys: []string{"1", "2", "3", "4", "5", "6", "7"}}
		},
		"2 of 40 leases ended against their clients' will, as renewals did not get through. 3 watch events never came. Watch events came up to 4.90 s late. " + quiet: func(s *results.Summary) {
			s.Findings.Leases, s.Findings.Events = &results.EndedLeases{N: 2, Of: 40}, &results.LateEvents{Latest: 4900, Missing: 3}
		},
		"2 of 40 leases ended against their clients' will, as renewals did not get through, 3.00 s to 4.50 s after the start of the preceding fault. " + quiet: func(s *results.Summary) {
			s.Findings.Leases = &results.EndedLeases{N: 2, Of: 40, First: 3000, Last: 4500}
		},
		"7 of 10 watch streams were not told that revisions were lost, and missed 1,200 of the later events. 2 of 10 watch streams were told to start anew. " + quiet: func(s *results.Summary) {
			s.Findings.Watchers = &check.Watchers{Open: 10, Told: 2, Unaware: 7, Missed: 1200}
		},
		"Linearizability violated: c1 read 7. Agreement of replicas violated. " + quiet: func(s *results.Summary) {
			s.Findings.Violated = []string{"linearizable", "replicas"}
			s.Checks = []check.Result{{Name: "linearizable", Verdict: check.Invalid, Detail: "c1 read 7."}, {Name: "replicas", Verdict: check.Invalid}}
		},
		"Not certain, as the record ends early and may lack operations: never down after the leader (n1) was killed: the longest gap was 130 ms.": func(s *results.Summary) {
			s.Findings.Doubts = []results.Doubt{results.DoubtRecord}
		},
		"Inconclusive, so this says nothing about the store: 1 of 9 acknowledged writes was lost: key 4; never down after the leader (n1) was killed: the longest gap was 130 ms.": func(s *results.Summary) {
			s.Findings.Doubts, s.Findings.Lost = []results.Doubt{results.DoubtHarness}, &results.LostWrites{N: 1, Of: 9, Keys: []string{"4"}}
		},

		"Not clearly down: the longest gap was 600 ms, and gaps a third as long had occurred before any fault.": func(s *results.Summary) {
			s.Findings.Gap = &results.LongestGap{Length: 600, Unclear: results.UnclearUsual}
		},
		"Not clearly down: the longest gap was 60.0 ms, and operations were too rare to tell.": func(s *results.Summary) {
			s.Findings.Gap = &results.LongestGap{Length: 60, Unclear: results.UnclearRare}
		},
		"Not clearly down: the longest gap was 450 ms, and service had not come back when the load ended.": func(s *results.Summary) {
			s.Findings.Gap = &results.LongestGap{Length: 450, Unclear: results.UnclearEnd}
		},
		"Possibly down for 1.29 s after the leader (n1) was killed, which is too short for this load to be sure.": func(s *results.Summary) {
			s.Findings.Gap = &results.LongestGap{Length: 1290, Unclear: results.UnclearLeader, Strike: new(0)}
		},
		"3 watch events had not come when the run stopped. " + quiet + " Doubtful: the load ended at 30.0 s, earlier than planned.": func(s *results.Summary) {
			s.Findings.Events, s.Findings.Doubts = &results.LateEvents{Missing: 3}, []results.Doubt{results.DoubtShort}
		},
		"No operation was acknowledged.": func(s *results.Summary) { s.Findings.Gap = &results.LongestGap{Unclear: results.UnclearNone} },

		"Down for 1.80 s after the leader (n1) was killed.":                                                                                            down(all(10, 1800)),
		"Down for 20.0 s after the leader (n1) was killed, until the load ended.":                                                                      down(lasted),
		"Down for 2.00 s from 14.0 s on, 4.00 s after the leader (n1) was killed.":                                                                     down(late),
		"Down for 900 ms after n1 was restarted.":                                                                                                      down(healed),
		"Down for 800 ms from 4.0 s on, before any fault.":                                                                                             down(alone),
		"Possibly down for 1.60 s after the leader (n1) was killed.":                                                                                   down(maybe),
		"Down twice, for 2.70 s in all, 1.80 s at the longest, after the leader (n1) was killed.":                                                      down(all(10, 1800), all(15, 900)),
		"Down 3 times, for 3.30 s in all, 1.80 s at the longest, after the leader (n1) was killed.":                                                    down(all(10, 1800), all(15, 900), all(17, 600)),
		"Down for 1.80 s after the leader (n1) was killed; through n2 it was down for 6.00 s.":                                                         down(all(10, 1800), member, kept),
		"For london (c2) it was down for 6.00 s after the leader (n1) was killed; for all clients together it was down for 1.80 s.":                    down(of(results.OfClient, "c2", "", 10, 6000), all(10, 1800)),
		"Reads were down for 6.00 s after the leader (n1) was killed; writes were down for 700 ms.":                                                    down(of(results.OfAll, "", "reads", 10, 6000), of(results.OfAll, "", "writes", 10, 700)),
		"For c1 writes were down for 6.00 s after the leader (n1) was killed; for all clients together it was down for 900 ms after n1 was restarted.": down(of(results.OfClient, "c1", "writes", 10, 6000), healed),
		"Reads and writes were down for 6.00 s after the leader (n1) was killed.":                                                                      down(of(results.OfAll, "", "reads", 10, 6000), of(results.OfAll, "", "writes", 10, 5900)),
		"Down for 1.50 s after reckon restarted the leader (n1) to prepare the fault leader.":                                                          down(restarted),
		"Down for 1.80 s after the leader (n1) was killed; writes were too rare to tell.": func(s *results.Summary) {
			s.Findings.Rare = "writes"
			down(all(10, 1800))(s)
		},
		"Writes were down for 6.00 s after the leader (n1) was killed; reads were too rare to tell.": func(s *results.Summary) {
			s.Outages.Reads, s.Findings.Rare = &results.Gap{Length: 40}, "reads"
			down(of(results.OfAll, "", "writes", 10, 6000))(s)
		},
		quiet + " Doubtful: the machine was busy, the load generator lagged.": func(s *results.Summary) {
			s.Findings.Doubts = []results.Doubt{results.DoubtBusy, results.DoubtGenerator, results.DoubtRare}
		},
		"For c1 it was down for 6.00 s after the leader (n1) was killed; for all clients together it was down for 1.80 s; in all, it was down for 6.00 s at c1 and 5.00 s at london (c2).": func(s *results.Summary) {
			s.Outages.Clients[0].Down, s.Outages.Clients[1].Down = 6000, 5000
			down(of(results.OfClient, "c1", "", 10, 6000), of(results.OfClient, "c2", "", 10, 5000), all(10, 1800))(s)
		},
		"Down for 1.80 s after the leader (n1) was killed; through n2 it was down for 3.00 s from 2.0 s on, before any fault.": down(
			all(10, 1800), results.Downtime{Scope: results.OfMember, Of: "n2", From: 2, Length: 3000}),
		"Down for 1.80 s after the leader (n1) was killed; through n1 it was down for 14.0 s, until 4.00 s after its fault had ended.": down(
			all(10, 1800), results.Downtime{Scope: results.OfMember, Of: "n1", From: 10, Length: 14000, Kept: true, After: 4000}),
		"Down for 14.0 s after the leader (n1) was killed.": down( // which says it
			all(10, 14000), results.Downtime{Scope: results.OfMember, Of: "n1", From: 9, Length: 15100, Kept: true, After: 4100}),
		"Down for 1.80 s after the leader (n1) was killed; answers were slow while the fault lasted (median 4.20 s).": func(s *results.Summary) {
			s.Findings.Slow = 4200
			down(all(10, 1800))(s)
		},
		quiet + " Clients waited up to 7.00 s for a lock, which is no outage.": func(s *results.Summary) {
			s.Findings.LockWait = 7000
		},
		"Down for 1.80 s after n1 (the leader) and n2 in london were killed.": func(s *results.Summary) {
			s.Strikes[0].Did = &results.Deed{Did: results.Killed, Hosts: []string{"n1", "n2"}, Region: "london"}
			down(all(10, 1800))(s)
		},
		"Down for 900 ms from 19.8 s on, just before n1 was restarted.": down(
			results.Downtime{Scope: results.OfAll, From: 19.8, Length: 900, Strike: new(0), Heal: true}),
		"Down for 1.80 s after the fault full-disk hit the leader (n1).": func(s *results.Summary) {
			k := &s.Strikes[0]
			k.Fault, k.Detail, k.Did, k.Troubled = "full-disk", "full disk: n1", nil, []string{"n1"}
			down(all(10, 1800))(s)
		},
		quiet + " Not decided: linearizable.": func(s *results.Summary) {
			s.Checks, s.Findings.Undecided = []check.Result{{Name: "linearizable", Verdict: check.Unknown}}, []string{"linearizable"}
		},
		"Down for 1.80 s after n2 was killed.": func(s *results.Summary) { // a follower
			s.Strikes[0].Did.Hosts = []string{"n2"}
			down(all(10, 1800))(s)
		},
		"Down for 5.00 s after the leader (n1) was killed; reads had no outage.": func(s *results.Summary) { // most are writes
			s.Findings.Served = "reads"
			down(all(10, 5000))(s)
		},
		"Reads and writes were down twice, for 9.00 s in all, 6.00 s at the longest, after the leader (n1) was killed.": down(
			of(results.OfAll, "", "reads", 10, 6000), of(results.OfAll, "", "writes", 10, 5900),
			of(results.OfAll, "", "writes", 18, 3000), of(results.OfAll, "", "reads", 18, 2950)),
		"Down for 1.80 s after the leader (n1) was killed; through n1 it was down for 20.0 s, until the load ended, 2.00 s after its fault had ended.": down(
			all(10, 1800), results.Downtime{Scope: results.OfMember, Of: "n1", From: 10, Length: 20000, Kept: true, After: 2000, Lasted: true}),
		quiet + " 14 of 127 serializable reads missed a write that had been acknowledged up to 4.20 s before, " +
			"which is allowed.": func(s *results.Summary) {
			s.Findings.Serializable = &results.StaleReads{N: 14, Of: 127, Oldest: 4200}
		},
		quiet + " At least 34 of the writes of unknown outcome took effect after the client had given up, over a newer " +
			"acknowledged write, which is allowed; on at least 25 of the keys the older write was the last.": func(s *results.Summary) {
			s.Findings.LateWrites = &results.LateWrites{N: 34, Remain: 25}
		},
		quiet + " While the fault lasted, 66 % of the operations were within SLO (1.00 s), and 12 % failed or timed out; " +
			"most that missed it went through n1, which was down for 9.00 s.": func(s *results.Summary) {
			s.Findings.Outages = []results.Downtime{kept}
			s.Findings.Degraded = &results.DegradedService{Limit: 1000, During: new(0.66), FailedDuring: 0.12, Missed: "n1"}
		},
		"Never down for all clients at once after the leader (n1) was killed: the longest gap was 130 ms; " +
			"for london (c2) writes were down for 1.32 s from 12.0 s on, as by chance many went through n1.": func(s *results.Summary) {
			s.Findings.Outages = []results.Downtime{of(results.OfClient, "c2", "writes", 12, 1320)}
			s.Findings.Outages[0].Chance = "n1"
		},
		quiet + " The process of n2 exited at 11.0 s while starting, after reckon had restarted it for the fault leader; leader ended at 20.0 s.": func(s *results.Summary) {
			s.Findings.Exits = []results.Exit{{Member: "n2", At: 11, Strike: new(0), AtStart: true}}
			s.Strikes[0].Restarted = "n2"
		},
		quiet + " The process of n2 exited twice, first at 11.0 s while starting, " +
			"after reckon had restarted it for the fault leader.": func(s *results.Summary) {
			s.Findings.Exits = []results.Exit{{Member: "n2", At: 11, Strike: new(0), AtStart: true}, {Member: "n2", At: 12, Strike: new(0)}}
			s.Strikes[0].Restarted = "n2"
		},
		quiet + " The process of n2 exited at 11.0 s, under the fault leader; leader ended at 20.0 s.": func(s *results.Summary) {
			s.Findings.Exits = []results.Exit{{Member: "n2", At: 11, Strike: new(0)}}
		},
		quiet + " Processes exited twice: n2 at 11.0 s; n2 at 12.0 s while starting.": func(s *results.Summary) {
			s.Findings.Exits = []results.Exit{{Member: "n2", At: 11}, {Member: "n2", At: 12, AtStart: true}}
		},
		quiet + " While the fault lasted, 66 % of the operations were within SLO (1.00 s). The share within SLO includes the 18 % that " +
			"were told in time that their lease did not exist.": func(s *results.Summary) {
			s.Findings.Degraded = &results.DegradedService{Limit: 1000, During: new(0.66), Refused: 0.18}
		},
		quiet + " The process of n2 exited at 11.0 s.": func(s *results.Summary) { s.Findings.Exits = []results.Exit{{Member: "n2", At: 11}} },
		quiet + " Processes exited 3 times: n2 at 11.0 s; n1 at 12.0 s; n2 at 13.0 s.": func(s *results.Summary) {
			s.Findings.Exits = []results.Exit{{Member: "n2", At: 11}, {Member: "n1", At: 12}, {Member: "n2", At: 13}}
		},
		quiet + " 3 of 52 acknowledged writes without a fencing token took effect after the client had lost its lock (the workload had paused 2 of these holders on purpose).": func(s *results.Summary) {
			s.Findings.Unfenced = &check.Unfenced{Writes: 52, Late: 3, Paused: 2}
		},
		"Not clearly down: the longest gap was 2.10 s, and operations were too rare to tell; for 1.90 s (from 10.0 s on) there was no leader or no majority.": func(s *results.Summary) {
			s.Findings.Gap = &results.LongestGap{Length: 2100, Unclear: results.UnclearRare}
			s.Findings.Unfelt = [][2]float64{{10, 11.9}}
		},
		"Down for 1.80 s after the leader (n1) was killed; it was possibly down for 1.60 s more (too few operations to be sure).": down(
			all(10, 1800), maybe),
		"Down for 1.80 s after the leader (n1) was killed; through n2 it was down for 6.00 s (or up to 2.00 s more, from its last answer to its next).": down(
			all(10, 1800), results.Downtime{Scope: results.OfMember, Of: "n2", From: 10, Length: 6000, Strike: new(0), Unseen: 2000}),
		"1 of the 9 acknowledged writes that could be followed (of 20) was lost: key 4. Later writes may hide more losses. " + quiet: func(s *results.Summary) {
			s.Stages.Load.Writes, s.Findings.Lost = 20, &results.LostWrites{N: 1, Of: 9, Partly: true, Keys: []string{"4"}}
		},
		"Down for 1.20 s (31 % were still answered in it) after the leader (n1) was killed.": down(
			results.Downtime{Scope: results.OfAll, From: 10, Length: 1200, Strike: new(0), Answered: 0.31}),
		"Not clearly down: the longest gap was 3.00 s; for 3.00 s from 15.0 s on, only 34 % of the writes were answered in that time, and 41 % never were; that is just short of an outage (4.50 s of such gaps in all).": func(s *results.Summary) {
			s.Findings.Gap = &results.LongestGap{Length: 3000, Unclear: results.UnclearLost}
			s.Findings.Short = []results.SlowGap{
				{Kind: "writes", At: [2]float64{15, 18}, Answered: 0.34, Lost: 0.41}, {Kind: "reads", At: [2]float64{15, 17}}, {Kind: "writes", At: [2]float64{20, 21.5}},
			}
		},
		"Keep-alives were down for 6.00 s after the leader (n1) was killed. Keys outlived their leases' time to live by up to 5.00 s (it starts anew with each leader). One leader change.": func(s *results.Summary) {
			s.Outages.KeepAlives, s.Findings.Changes, s.Findings.Leases = true, new(1), &results.EndedLeases{Of: 12, Outlived: 5000}
			down(of(results.OfAll, "", "reads", 10, 6000))(s)
		},
		"Down for 1.80 s after the leader (n1) was killed. Watch events came up to 900 ms late. Keys outlived their leases' time to live, one by at least 16.9 s, and at least 9 were still there when the run ended.": func(s *results.Summary) {
			s.Findings.Events, s.Findings.Leases = &results.LateEvents{Latest: 900}, &results.EndedLeases{Of: 12, Outlived: 16900, Remain: 9, Overdue: 16900}
			down(all(10, 1800))(s)
		},
		"Never down after the leader (n1) was killed: the longest gap was 130 ms; for 1.50 s from 15.0 s on, only 40 % of the operations were answered in that time; that counts as slow, not down.": func(s *results.Summary) {
			s.Findings.Short = []results.SlowGap{{At: [2]float64{15, 16.5}, Answered: 0.4}}
		},
		"Writes were down for 6.00 s after the leader (n1) was killed; for 1.00 s (from 20.0 s on) there was no leader or no majority.": func(s *results.Summary) {
			s.Findings.Unfelt, s.Unavailability.Down = [][2]float64{{12, 14}, {20, 21}}, 700
			down(of(results.OfAll, "", "writes", 10, 6000))(s)
		},
		"Down for 1.80 s after the leader (n1) was killed; for 6.00 s from 14.0 s on, only 33 % of the operations were answered in that time; that counts as slow, not down.": func(s *results.Summary) {
			s.Findings.Short = []results.SlowGap{{At: [2]float64{14, 20}, Answered: 0.33}}
			down(all(10, 1800))(s)
		},
		"Down for 1.80 s after the leader (n1) was killed; for 6.00 s from 14.0 s on, only 33 % of the operations were answered " +
			"in that time; for c1 it was down for 1.50 s from 14.2 s on.": func(s *results.Summary) {
			s.Findings.Short = []results.SlowGap{{At: [2]float64{14, 20}, Answered: 0.33}}
			down(all(10, 1800), of(results.OfClient, "c1", "", 14.2, 1500))(s)
		},
		"2 of 9 acknowledged writes were lost: keys a and b. They were acknowledged by n3, 4.4 to 7.9 s into the load. " + quiet: func(s *results.Summary) {
			s.Findings.Lost = &results.LostWrites{N: 2, Of: 9, Keys: []string{"a", "b"}, By: []string{"n3"}, At: &[2]float64{4.4, 7.94}}
		},
		"Nothing was measured.": func(s *results.Summary) {
			s.Ops, s.Findings = results.Ops{}, results.Findings{Doubts: []results.Doubt{results.DoubtHarness}}
		},
		"Down twice, for 2.60 s in all: for 1.80 s after the leader (n1) was killed, and for 800 ms from 4.0 s on, before any fault.": down(
			all(10, 1800), alone),
		"Down for 1.80 s after the leader (n1) was killed; through n2 it was down twice, for 7.00 s in all, 6.00 s at the longest.": down(
			all(10, 1800), member, of(results.OfMember, "n2", "", 18, 1000)),
		"Down for 700 ms after `iptables -F` was run on n3.": func(s *results.Summary) {
			s.Typed = []results.Typed{{Host: "n3", Command: "iptables -F"}}
			down(typed)(s)
		},
		"Writes were down for 6.00 s after the leader (n1) was killed; reads had no outage.": func(s *results.Summary) {
			s.Findings.Served = "reads"
			down(of(results.OfAll, "", "writes", 10, 6000))(s)
		},
		"Down for 6.00 s after the leader (n1) was killed; writes were down for 6.20 s, and reads had no outage.": func(s *results.Summary) {
			s.Findings.Served = "reads"
			s.Outages.Writes = &results.Gap{Length: 6200, Down: 6200, Usual: new(500.0), Outages: [][2]float64{{10, 16.2}}}
			down(all(10, 6000))(s)
		},
		"For c1 it was down for 6.00 s after the leader (n1) was killed; never down for all clients at once.": func(s *results.Summary) {
			s.Findings.Outages = []results.Downtime{of(results.OfClient, "c1", "", 10, 6000)}
		},
		"Down for 10.8 s after the leader (n1) was killed, until 800 ms after the fault had ended.": func(s *results.Summary) {
			s.Unavailability.Recoveries = []results.Recovery{{Kind: results.RecoveredAfterHeal, Gap: &[2]float64{10, 20.8}, AfterHeal: new(800.0)}}
			down(all(10, 10800))(s)
		},
		"For 9.00 s only 45 % of the operations were answered, after the leader (n1) was killed.": func(s *results.Summary) {
			s.Unavailability.Answered, s.Unavailability.Outages = new(0.45), []results.Outage{{At: [2]float64{10, 12}}, {At: [2]float64{15, 19}}}
			down(all(15, 4000), all(10, 2000))(s)
		},
		"Down twice, for 6.00 s in all, 4.00 s at the longest, after the leader (n1) was killed.": func(s *results.Summary) { // hardly any was answered
			s.Unavailability.Answered, s.Unavailability.Outages = new(0.1), []results.Outage{{At: [2]float64{10, 12}}, {At: [2]float64{15, 19}}}
			down(all(15, 4000), all(10, 2000))(s)
		},
	} {
		s := told()
		s.Findings.Gap = &results.LongestGap{Length: 130, Strike: new(0)}
		given(&s)
		if got := summary.Sentences(s); got != want {
			t.Errorf("\n got %s\nwant %s", got, want)
		}
	}
}

// Where writes were down and reads served, the time to recover is that of writes, in lists too.
func TestRecoveryOfOneKind(t *testing.T) {
	s := told()
	s.Unavailability.Recoveries = []results.Recovery{{Kind: results.RecoveredInFault, Took: new(1600.0), Gap: &[2]float64{13, 14.6}}}
	s.Findings.Served = "reads"
	s.Findings.Outages = []results.Downtime{{Scope: results.OfAll, Kind: "writes", From: 10, Length: 10040, Strike: new(0)}}
	if got, want := summary.RecoveryWords(s, 0), "10.0 s for writes, which came back only with the fault's end"; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	if got := s.Findings.Listed(); got != "10.0 s (writes)" {
		t.Errorf("listed as %q", got)
	}
}

// An answer after a restart is no stray one if another fault takes the member right then.
func TestServedAgainBeforeTheNextFault(t *testing.T) {
	s := told()
	s.Strikes[0].Served = []results.ServedAgain{{Member: "n1", At: 21, After: 1}}
	s.Outages.Members = []results.Part{{Name: "n1", Gap: results.Gap{Outages: [][2]float64{{10, 21}, {21, 28}}}}}
	if got := summary.ServedAgain(s, 0); len(got) != 1 || got[0].After != 8 {
		t.Errorf("after a stray answer: %+v", got)
	}
	s.Strikes = append(s.Strikes, results.Strike{Acted: new(21.05), Struck: new(21.05)})
	if got := summary.ServedAgain(s, 0); len(got) != 1 || got[0].After != 1 {
		t.Errorf("before another fault: %+v", got)
	}
}

// Only a member that had not served is said to serve again.
func TestServedAgain(t *testing.T) {
	s := told()
	s.Strikes[0].Served = []results.ServedAgain{{Member: "n1", At: 20.4}, {Member: "n2", At: 20.2}, {Member: "n3", At: 21.5}}
	s.Outages.Members = []results.Part{
		{Name: "n1"}, {Name: "n2", Gap: results.Gap{Outages: [][2]float64{{10, 11.8}}}}, {Name: "n3", Gap: results.Gap{Outages: [][2]float64{{10, 21.5}}}},
	}
	if got := summary.ServedAgain(s, 0); len(got) != 2 || got[0].Member != "n1" || got[1].Member != "n3" {
		t.Errorf("%+v, want n1, which was killed, and n3", got)
	}
}
