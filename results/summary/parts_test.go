package summary_test

import (
	"math"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/summary"
)

// TestSentencesOnParts has a plain expectation for each sentence on some operations, some members, or the end of the load.
func TestSentencesOnParts(t *testing.T) {
	type outage = results.Downtime
	of := func(scope results.Scope, name, kind string, from, ms float64) outage {
		return outage{Scope: scope, Of: name, Kind: kind, From: from, Length: ms, Strike: new(2)}
	}
	all := func(kind string, from, ms float64) outage { return of(results.OfAll, "", kind, from, ms) }
	stale := &results.StaleReads{N: 43, Of: 450, Oldest: 3430}

	for want, given := range map[string]func(s *results.Summary){
		"43 of 450 reads missed a write that had been acknowledged up to 3.43 s before, " +
			"which this store does not exclude. ": func(s *results.Summary) {
			s.Outages.LocalReads, s.Findings.Stale = true, stale
		},
		"up to 3.43 s before (the oldest through n2); 7 of them came before any fault, up to 90.0 ms behind. ": func(s *results.Summary) {
			s.Findings.Stale = &results.StaleReads{N: 43, Of: 450, Oldest: 3430, Member: "n2", Before: 7, OldestBefore: 90}
		},
		"up to 90.0 ms before; no read was stale once a fault had begun. ": func(s *results.Summary) {
			s.Findings.Stale = &results.StaleReads{N: 7, Of: 450, Oldest: 90, Before: 7, OldestBefore: 90}
		},
		"The new cluster lacks 2 of the acknowledged revocations of leases, so keys that those had deleted may have " +
			"come back. ": func(s *results.Summary) { s.Findings.Lost = &results.LostWrites{Of: 40, Revocations: 2} },
		" Through n2 writes were down for 6.15 s from 20.0 s on (no write was sent to it for 5.04 s of that).": func(s *results.Summary) {
			s.Findings.Outages = append(s.Findings.Outages, of(results.OfMember, "n2", "writes", 20, 6150))
			s.Findings.Outages[1].Unsent = 5040
		},
		" Some members served reads sooner than the load shows: in the outage from 10.0 to 19.0 s, n2 answered the " +
			"prober in time, the first at 11.0 s, and n1 left it unanswered.": func(s *results.Summary) {
			s.Findings.Outages[0].Probed = &results.Answering{Members: []string{"n2"}, Failed: []string{"n1"}, From: 11}
		},
		"the first at 11.0 s, and a%d left it unanswered.": func(s *results.Summary) { // a name is no format
			s.Findings.Outages[0].Probed = &results.Answering{Members: []string{"n2"}, Failed: []string{"a%d"}, From: 11}
		},
		"(operations only waited for locks in the 1.80 s before)": func(s *results.Summary) {
			s.Findings.LockWait, s.Findings.Outages[0].Unseen = 4000, 1800
		},
		"up to 3.43 s before. ": func(s *results.Summary) {
			s.Outages.LocalReads, s.Findings.Stale, s.Findings.Violated = true, stale, []string{"set"}
		},
		"They were acknowledged by n2, 7.3 to 8.0 s into the load. " +
			"Then came fault 2 (full-disk on n2). ": func(s *results.Summary) {
			s.Findings.Lost = &results.LostWrites{
				N: 2, Of: 9, Keys: []string{"a", "b"}, By: []string{"n2"}, At: &[2]float64{7.3, 8}, Then: []int{1},
			}
		},
		" Reads and writes were down together for 4.00 s from 12.0 s on.": func(s *results.Summary) {
			s.Outages.LocalReads, s.Findings.Outages = true, []outage{all("reads", 10, 6000), all("writes", 12, 5000)}
		},
		" If waits for other clients' locks count, operations under locks were down twice, for 14.0 s in all, " +
			"13.0 s at the longest, from 10.0 s on (after fault 3).": func(s *results.Summary) {
			s.Findings.LockWait, s.Findings.WithWaits = 4900, []outage{all("", 10, 13000), all("", 25, 1000)}
		},
		" If waits for other clients' locks count, operations under locks were down twice, for 11.0 s in all.": func(s *results.Summary) {
			s.Unavailability.LongestGap = 9000
			s.Findings.LockWait, s.Findings.WithWaits = 4900, []outage{all("", 10, 9000), all("", 25, 2000)}
		},
		" Through n2 reads were down for 5.07 s from 20.0 s on.": func(s *results.Summary) {
			s.Findings.Outages = append(s.Findings.Outages, of(results.OfMember, "n2", "reads", 20, 5070))
		},
		" Through n2 writes were down for 9.00 s in all, including 3.00 s from 20.0 s on.": func(s *results.Summary) {
			writes := of(results.OfMember, "n2", "writes", 20, 3000)
			writes.UnlistedFor = 6000
			s.Findings.Outages = append(s.Findings.Outages, of(results.OfMember, "n3", "reads", 20, 5070), writes)
		},
		"Down for 9.00 s from 10.0 s on, while the fault lossy (fault 1 of 7) was tried in vain, and after": func(s *results.Summary) {
			s.Findings.Outages[0].Tried = new(0)
		},
		"Down for 9.00 s from 9.6 s on, with operations that were due just before the leader (n1) was killed": func(s *results.Summary) {
			s.Findings.Outages[0].From = 9.6
		},
		" after fault 3 of 7, leader (killed n1, and erased its data)": func(s *results.Summary) {
			s.Strikes[2].Did.More, s.Strikes[2].TookLeader, s.Strikes[2].Detail = true, false, "killed n1, and erased its data"
		},
		" Through n2 reads were down or slow for 6.80 s in all.": func(s *results.Summary) {
			for _, at := range []float64{20, 21, 22} {
				reads := of(results.OfMember, "n2", "reads", at, 800)
				reads.UnlistedFor = 4400
				s.Findings.Outages = append(s.Findings.Outages, reads)
			}
		},
		"; 2 of them ran out in the last renewal, after which the workload lets a lease expire. ": func(s *results.Summary) {
			s.Findings.Leases = &results.EndedLeases{N: 3, Of: 40, Leaving: 2}
		},
		" Member n2 was not back 4.00 s after its last fault had ended.": func(s *results.Summary) {
			late := of(results.OfMember, "n2", "", 20, 10000)
			late.Lasted, late.After = true, 4000
			s.Findings.Outages = append(s.Findings.Outages, late)
		},
		" Through n2 reads were down for at least 5.07 s from 20.0 s on (only the prober read,": func(s *results.Summary) {
			s.Outages.Writes = &results.Gap{}
			s.Findings.Outages = append(s.Findings.Outages, of(results.OfMember, "n2", "reads", 20, 5070))
		},
		"For callers that wait for each answer, it was down for 9.00 s": func(s *results.Summary) {
			s.Load.InFlight, s.Findings.Outages[0].Probed = 1, &results.Answering{Members: []string{"n2"}, From: 11.5}
		},
		" The store served reads sooner than the load shows: in the outage from 10.0 to 19.0 s, n2 and n3 answered the " +
			"prober in time, the first at 11.5 s; the callers waited for requests that hung.": func(s *results.Summary) {
			s.Load.InFlight, s.Findings.Outages[0].Probed = 1, &results.Answering{Members: []string{"n2", "n3"}, From: 11.5}
		},
		" from 10.0 s on. The store served reads while the load was stuck: in the outage from 10.0 to 19.0 s, n2 answered the " +
			"prober whenever it asked, first at 11.0 s; the callers waited for requests that hung, and n1 was down. " +
			"In all, n1 was down for 9.00 s.": func(s *results.Summary) {
			d := &s.Findings.Outages[0]
			s.Load.InFlight, d.Heal, d.Probed = 10, true, &results.Answering{Members: []string{"n2"}, From: 11, Always: true}
			s.Outages.Members = []results.Part{{Name: "n1", Gap: results.Gap{Outages: [][2]float64{{10, 19}}}}}
			s.Findings.Members = []results.MemberDown{{Member: "n1", Length: 9000}, {Member: "n2", Possibly: 1250}}
		},
		" 82 % of the operations were within SLO (3.70 s, not counting waits for locks).": func(s *results.Summary) {
			s.Findings.LockWait, s.Findings.Degraded = 4900, &results.DegradedService{Limit: 3700, During: new(0.82)}
		},
		" No write was acknowledged for 10.1 s from 8.9 s on; keep-alives, which need no log, were answered for a part of that.": func(s *results.Summary) {
			s.Findings.Outages[0].Unwritten = &[2]float64{8.9, 19}
		},
		" The load ended at 30.0 s, 4.20 s after the last fault; n3 had answered reads again by 31.5 s, " +
			"n1 answered none of the remaining operations, and the cluster had settled by 36.0 s.": func(s *results.Summary) {
			back := []results.MemberBack{{Member: "n3", Kind: "reads", At: 31.5}, {Member: "n1"}}
			s.FaultTo, s.Findings.End = new(25.8), &results.LoadEnd{Back: back, Settled: 36}
		},
	} {
		s := overlapping(all("", 10, 9000))
		if given(&s); !strings.Contains(summary.Sentences(s), want) {
			t.Errorf("\n got %s\nwant %s", summary.Sentences(s), want)
		}
	}

	late := all("", 14, 1440)
	late.Late, late.Already, late.Through = 4000, []string{"n2"}, "n3"
	const want = "during fault 3, when n2 was down already; clients sent nearly all operations to n3, which was down, while another member was up"
	if got := summary.Faults(overlapping(late), late); got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
}

// A paused leader answers one old request as it resumes, and then waits for an election like the others.
func TestStrayAnswerIsNoService(t *testing.T) {
	s := overlapping()
	s.Strikes[3].Served = []results.ServedAgain{{Member: "n3", At: 17.1, After: 0.1}}
	s.Outages.Members = []results.Part{{Name: "n3", Gap: results.Gap{Outages: [][2]float64{{12, 17.1}, {17.1, 19.25}}}}}
	if got := summary.ServedAgain(s, 3); len(got) != 1 || got[0].At != 19.25 || math.Abs(got[0].After-2.25) > 1e-9 {
		t.Errorf("%+v, want n3 at 19.25 s, 2.25 s after the heal", got)
	}
}

// The end of a fault restarts no member that another fault holds dead.
func TestStillHeld(t *testing.T) {
	s := overlapping()
	s.Strikes[3].Did, s.Strikes[3].Healed = s.Strikes[2].Did, new(13.0)
	s.Strikes[3].Served = []results.ServedAgain{{Member: "n1", At: 20.5, After: 7.5}}
	if by, held := summary.StillHeld(s, 3); !held || by != 2 || summary.ServedAgain(s, 3) != nil {
		t.Errorf("held: %v, by strike %d; served again: %v", held, by, summary.ServedAgain(s, 3))
	}
	if _, held := summary.StillHeld(s, 2); held {
		t.Error("the fault that ends last is said to restart nobody")
	}
}
