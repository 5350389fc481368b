package summary_test

import (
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
		"up to 3.43 s before. ": func(s *results.Summary) {
			s.Outages.LocalReads, s.Findings.Stale, s.Findings.Violated = true, stale, []string{"set"}
		},
		"They were acknowledged by n2, 7.3 to 8.0 s into the load. " +
			"Then, before n2 acknowledged another write, came fault 2 (full-disk on n2). ": func(s *results.Summary) {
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
		" The outage of 1.31 s from 21.0 s on need be no relapse of the store: most of its operations were due in the one " +
			"before, and had queued for locks since.": func(s *results.Summary) {
			s.Findings.Outages = append(s.Findings.Outages, all("", 21, 1310))
			s.Findings.Outages[1].Backlog = true
		},
		" 82 % of the operations were within SLO (3.70 s, not counting waits for locks).": func(s *results.Summary) {
			s.Findings.LockWait, s.Findings.Degraded = 4900, &results.DegradedService{Limit: 3700, During: new(0.82)}
		},
		" No write was acknowledged for 10.1 s from 8.9 s on; keep-alives, which need no log, were answered at first.": func(s *results.Summary) {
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
	const want = "during fault 3, when n2 was down already; clients sent nearly all operations to n3 while another member was up"
	if got := summary.Faults(overlapping(late), late); got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
}
