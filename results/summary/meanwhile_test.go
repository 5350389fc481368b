package summary_test

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/summary"
)

// overlapping returns a run with seven faults, of which the third kills the leader at 10 s.
func overlapping(outages ...results.Downtime) results.Summary {
	s := told()
	strike := func(fault string, at float64, did *results.Deed, troubled ...string) results.Strike {
		return results.Strike{Fault: fault, Acted: &at, Struck: &at, Healed: new(at + 5), Did: did, Troubled: troubled}
	}
	s.Strikes = []results.Strike{
		strike("lossy", 7, nil), strike("full-disk", 8, nil, "n2"), s.Strikes[0],
		strike("pause", 12, &results.Deed{Did: results.Paused, Hosts: []string{"n3"}}),
		strike("chained", 13, &results.Deed{Did: results.Partitioned, Hosts: []string{"n2"}, From: []string{"n3"}}),
		strike("one-way", 14, nil), strike("slow-link", 15, nil),
	}
	s.Strikes[5].TookLeader, s.Strikes[5].Healed = true, new(15.7)
	s.Strikes[5].Detail = "lost the packets of n3"
	s.Leaders.List = append(s.Leaders.List, results.Leadership{At: 11.5, Node: "n3", Term: 3})
	s.Findings.Outages = outages
	return s
}

// TestSentencesOnOverlappingFaults has a plain expectation for each sentence on what else was wrong.
func TestSentencesOnOverlappingFaults(t *testing.T) {
	const killed = "Down for 9.00 s from 10.0 s on, after the leader (n1) was killed (fault 3 of 7)."
	type outage = results.Downtime
	with := func(d outage) outage {
		d.Scope, d.From, d.Length, d.Strike = results.OfAll, 10, 9000, new(2)
		return d
	}
	one, early := with(outage{Others: []int{0}}), outage{Scope: results.OfAll, From: 7, Length: 1000, Strike: new(0)}
	last := outage{Scope: results.OfAll, From: 29, Length: 1000, Strike: new(6), Lasted: true}
	reads := outage{Scope: results.OfAll, Kind: "reads", From: 22, Length: 2800, Strike: new(6), Unlisted: 1, UnlistedFor: 9000}
	longer := reads
	longer.From, longer.Length, longer.Strike = 12, 2000, new(3)
	const lossy = " When it began, fault 1 (lossy) was in force."

	for want, given := range map[string][]outage{
		killed + lossy: {one},
		"Down for 9.00 s after the leader (n1) was killed (fault 3 of 7). When it began, n2 had already stopped serving.": {with(outage{Already: []string{"n2"}})},
		killed + " When it began, n2 and n3 had already stopped serving, and faults 1 (lossy) and 2 (full-disk on n2) were in force.": {
			with(outage{Already: []string{"n2", "n3"}, Others: []int{0, 1}})},
		killed + " During it, faults 4 (the leader n3 paused) and 5 (n2 partitioned from the leader n3) began, and there was no majority for 7.00 s.": {
			with(outage{Others: []int{3, 4}, NoMajority: 7000})},
		killed + " During it, fault 6 (lost the packets of n3; n3 led) began.": {with(outage{Others: []int{5}, NoMajority: 400})},

		"Down for 3.00 s from 14.6 s on. Around its beginning, faults 3 (n1 killed) and 4 (the leader n3 paused) were " +
			"in force, and fault 7 (slow-link) began.": {
			{Scope: results.OfAll, From: 14.6, Length: 3000, Strike: new(6), Amid: true, Others: []int{2, 3}}},
		"Down for 3.00 s from 15.6 s on. Around its beginning, faults 3 (n1 killed), 4 (the leader n3 paused), " +
			"5 (n2 partitioned from the leader n3), 6 (lost the packets of n3; n3 led) and 7 (slow-link) were in force.": {
			{Scope: results.OfAll, From: 15.6, Length: 3000, Strike: new(6), Amid: true, Others: []int{2, 3, 4, 5}}},
		"Down twice, for 10.0 s in all. The longest (9.00 s) began at 9.8 s, with operations that were due just before " +
			"the leader (n1) was killed (fault 3 of 7). Around its beginning, fault 1 (lossy) was in force.": {
			{Scope: results.OfAll, From: 9.8, Length: 9000, Strike: new(2), Others: []int{0}}, early},
		"Writes were down twice, for 9.90 s in all: for 8.90 s after the leader (n1) was killed (fault 3 of 7), and for 1.00 s after " +
			"fault 1 of 7, lossy. Reads were down for 9.00 s.": {
			with(outage{Kind: "reads"}), {Scope: results.OfAll, Kind: "writes", From: 10, Length: 8900, Strike: new(2)},
			{Scope: results.OfAll, Kind: "writes", From: 7, Length: 1000, Strike: new(0)}},
		killed + lossy + " During it, there was no majority for 2.00 s and no leader seen for 8.00 s.": {
			with(outage{Others: []int{0}, NoMajority: 2000, NoLeader: 8000})},
		killed + lossy + " It went on for 4.00 s after the last of these faults had ended.": {with(outage{Others: []int{0}, After: 4000})},
		killed + lossy + " During it, fault 7 (slow-link) began.": { // and nothing of the short one
			with(outage{Others: []int{0, 6}}), {Scope: results.OfClient, Of: "c1", From: 22, Length: 800, Strike: new(6)}},
		"Down for 1.00 s (no operation became due in the 2.00 s before) from 15.0 s on, after fault 7 of 7, slow-link. " +
			"Around its beginning, fault 2 (full-disk on n2) had just ended.": {
			{Scope: results.OfAll, From: 15, Length: 1000, Strike: new(6), Unseen: 2000, Others: []int{1}}},
		"Down twice, for 12.0 s in all. The longest (9.00 s) began at 10.0 s, after the leader (n1) was killed (fault 3 of 7)." + lossy +
			" In the outage of 3.00 s from 22.0 s on, clients sent nearly all operations to n3, which was down, while another member was up.": {
			one, {Scope: results.OfAll, From: 22, Length: 3000, Strike: new(6), Others: []int{0}, Through: "n3"}},
		"Down twice, for 2.80 s in all, 1.56 s at the longest, after the leader (n1) was killed (fault 3 of 7). " +
			"In the outage of 1.24 s from 12.3 s on, clients sent nearly all operations to n1, which was down, while another member was up.": {
			{Scope: results.OfAll, From: 10, Length: 1560, Strike: new(2)},
			{Scope: results.OfAll, From: 12.3, Length: 1240, Strike: new(2), Through: "n1"}},
		killed + lossy + " During it, clients sent nearly all operations to n3, which was down, while another member was up.": {with(outage{Others: []int{0}, Through: "n3"})},
		"Down for 9.00 s from 10.0 s on, after the leader (n1) was killed (fault 3 of 7), until the load ended." + lossy +
			" It went on for at least 4.00 s after the last of these faults had ended.": {with(outage{Others: []int{0}, After: 4000, Lasted: true})},
		"Down for 9.00 s after n1 was restarted (fault 3 of 7). When it began, n1 did not serve yet.": {
			{Scope: results.OfAll, From: 20, Length: 9000, Strike: new(2), Heal: true, Already: []string{"n1"}}},
		"Down 3 times, for 11.0 s in all, and still down when the load ended. " +
			"The longest (9.00 s) began at 10.0 s, after the leader (n1) was killed (fault 3 of 7)." + lossy: {one, early, last},
		killed + lossy + " Reads were also down for 2.80 s from 22.0 s on, and for 12.4 s in all.": { // with one that is too short to name
			one, reads, {Scope: results.OfAll, Kind: "reads", From: 27, Length: 600, Strike: new(6), Unlisted: 1, UnlistedFor: 9000}},
		killed + lossy + " Reads were also down for 2.80 s from 22.0 s on, and for 11.8 s in all.": {one, reads},
		"Down twice, for 10.0 s in all. The longest (9.00 s) began at 10.0 s, after the leader (n1) was killed (fault 3 of 7)." +
			lossy + " Reads were down for 2.00 s from 12.0 s on, after the leader (n3) was paused (fault 4 of 7), and for 11.0 s in all.": {one, longer, early},
		"Reads were down twice, for 9.50 s in all. The longest (9.00 s) began at 10.0 s, after the leader (n1) was killed (fault 3 of 7).": {
			with(outage{Kind: "reads", Unlisted: 1, UnlistedFor: 500})},
		killed + lossy + " Only at 24.0 s did n1 serve again, 4.00 s after its last fault had ended.": {
			one, {Scope: results.OfMember, Of: "n1", From: 10, Length: 14000, Strike: new(2), Others: []int{0}, Kept: true, After: 4000}},
	} {
		if got := summary.Sentences(overlapping(given...)); got != want {
			t.Errorf("\n got %s\nwant %s", got, want)
		}
	}

	mild := overlapping(outage{Scope: results.OfAll, From: 12.9, Length: 2000, Strike: new(3), Amid: true, Others: []int{4}})
	mild.Strikes[4].Redundant = true
	if got := summary.Sentences(mild); !strings.HasSuffix(got, "was in force, and fault 5 (n2 partitioned from the leader n3) began.") {
		t.Errorf("a fault that came later was not in force: %s", got)
	}

	part := outage{Scope: results.OfClient, Of: "c1", From: 7, Length: 12000, Strike: new(0)}
	early.Length = 2900
	s := overlapping(part, one, early)
	s.Findings.Exits = []results.Exit{{Member: "n2", At: 9.9}}
	if got, want := summary.Sentences(s), "Down twice, for 11.9 s in all. The longest (9.00 s) began at 10.0 s, after the leader (n1) was "+
		"killed (fault 3 of 7). Around its beginning, fault 1 (lossy) was in force, and n2 exited. For 12.0 s from 7.0 s on, outages followed each other within half a second. For c1 it was down "+
		"for 12.0 s in one outage, from 7.0 s on. The process of n2 exited at 9.9 s."; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}

	s = overlapping(one, outage{Scope: results.OfAll, Kind: "reads", From: 10, Length: 9700, Strike: new(2)})
	s.Unavailability.Outages, s.Unavailability.Down = []results.Outage{{At: one.Span()}}, one.Length
	if got := summary.Sentences(s); got != killed+lossy {
		t.Errorf("reads that were down hardly longer: %s", got)
	}

	s = overlapping(outage{Scope: results.OfAll, From: 15.6, Length: 3000, Strike: new(6), Amid: true, Others: []int{0, 2, 3, 4, 5}})
	s.Strikes[0].Healed = nil
	if got, want := summary.Sentences(s), "Down for 3.00 s from 15.6 s on. Around its beginning, 6 faults were in force, among them "+
		"faults 3 (n1 killed), 4 (the leader n3 paused), 5 (n2 partitioned from the leader n3) and 7 (slow-link)."; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}

	s = overlapping(one)
	s.Findings.Members = []results.MemberDown{
		{Member: "n2", Length: 21000, Lasted: true, Brief: 4000}, {Member: "n1", Length: 12000, Possibly: 3000, Unasked: 2000}, {Member: "n3", Possibly: 900},
	}
	const each = " for 21.0 s (4.00 s of that in waits of less than a second), n1 for 12.0 s (nobody asked it for 2.00 s of that; possibly 15.0 s) and n3 for possibly 900 ms; "
	if got, want := summary.Sentences(s), killed+lossy+" In all, n2 was down"+each+"n2 was still down when the load ended."; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	s.Findings.LockWait, s.Outages.LockWait, s.Links.Backend = 4000, 4000, results.Simulated
	if got, want := summary.Sentences(s), "Operations under locks were d"+killed[1:]+lossy+" A load of locks shows too little of single "+
		"members to say how long each was down in all; n2 was still down when the load ended. Clients waited up to 4.00 s for a lock. Requests that need no lock were not "+
		"measured, and may have been served."; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	s.Findings.LockWait, s.Outages.LockWait = 0, 0
	s.Findings.Members[1].Lacked, s.Findings.Unfelt = "reads", [][2]float64{{2, 2.5}, {22, 23}}
	s.Unavailability.Down, s.Findings.Members[2].PossiblyLasted = 9000, true
	if got, want := summary.Sentences(s), killed+lossy+" Outside the outages there was no leader or no majority for 1.50 s "+
		"(the longest part from 22.0 s on); with them that makes 10.5 s. In all, n2 was down"+each+"n2 was still down, n1 still answered no reads, and n3 was possibly still down when the load ended "+
		"(a member that answers some operations, or is not asked, may count as down for less than the service)."; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	s.Outages.LocalReads, s.Findings.Members[0].Lasted, s.Findings.Members[1].Lacked, s.Findings.Unfelt = true, false, "", nil
	s.Unavailability.Down, s.Findings.Members[2].PossiblyLasted = 0, false
	s.Findings.Members[0].Reads, s.Findings.Members[1].Reads = 20000, 1000
	want := killed + lossy + " In all, n2 took no writes" + each + "n2 answered no reads for 20.0 s and n1 for at least 1.00 s."
	if got := summary.Sentences(s); got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	s.Findings.Members = []results.MemberDown{{Member: "n2", Length: 21000, Reads: 20900}, {Member: "n3", Length: 2970, Brief: 2970, Reads: 2970}}
	if got, want := summary.Sentences(s), killed+lossy+" In all, n2 was down for 21.0 s; n3 was slow, with 2.97 s in waits of less than a second."; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
}

func TestSentencesOnTheEndOfTheLoad(t *testing.T) {
	for want, end := range map[string]results.LoadEnd{
		" The load ended at 30.0 s; the cluster had settled by 33.5 s.": {Settled: 33.5},
		" Nothing was acknowledged in the last 1.20 s of the load. The load ended at 30.0 s; the next answer came at 30.3 s, " +
			"and the cluster had settled by 33.5 s.": {Silent: 1200, Answered: 30.3, Settled: 33.5},
	} {
		s := overlapping(results.Downtime{Scope: results.OfAll, From: 10, Length: 9000, Strike: new(2)})
		s.LoadEnd = 30
		without := summary.Sentences(s)
		if s.Findings.End = &end; summary.Sentences(s) != without+want {
			t.Errorf("\n got %s\nwant %s", summary.Sentences(s), without+want)
		}
	}
}

func TestFaultsOfAListedOutage(t *testing.T) {
	for want, d := range map[string]results.Downtime{
		"":                                  {},
		"after fault 3":                     {From: 10, Strike: new(2)},
		"during fault 3":                    {From: 12, Strike: new(2), Late: 2000},
		"after the end of fault 3":          {From: 20, Strike: new(2), Heal: true},
		"overlaps fault 3":                  {From: 19, Strike: new(2), Heal: true},
		"overlaps faults 3 and 5":           {Strike: new(2), Heal: true, Others: []int{4}},
		"overlaps fault 3; follows fault 1": {From: 12.5, Strike: new(2), Others: []int{0}},
		"overlaps faults 2 and 3":           {Strike: new(2), Others: []int{1}},
		"overlaps faults 1, 3 to 5 and 7; no majority for 2.00 s": {Strike: new(2), Others: []int{0, 3, 4, 6}, NoMajority: 2000},
	} {
		if got := summary.Faults(overlapping(), d); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// A fault is said to have kept a member from serving only for as long as it did.
func TestWhenAMemberWasKeptAway(t *testing.T) {
	for want, kept := range map[string][2]float64{
		"; a fault kept it from serving":                                                               {9900, 100},
		"; a fault kept it from serving until 18.00 s":                                                 {8000, 2000},
		"; not running or still starting, cut off, or without a majority or leader for 7.00 s of that": {6000, 2000}, // with a wait between two faults
	} {
		d := results.Downtime{Scope: results.OfMember, From: 10, Length: 10000, Kept: true, KeptFor: kept[0], After: kept[1], Unable: kept[0] + 1000}
		if got := summary.When(told(), d); got != "from 10.00 to 20.00 s"+want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestRecoveryAmongOtherFaults(t *testing.T) {
	first := results.Downtime{Scope: results.OfAll, From: 10, Length: 2000, Strike: new(2), Others: []int{0}}
	next := results.Downtime{Scope: results.OfAll, From: 12.1, Length: 1900, Strike: new(3)}
	s := overlapping(first, next, results.Downtime{Scope: results.OfAll, From: 29, Length: 1000, Strike: new(5)})
	s.Findings.Unfelt, s.Unavailability.Usual = [][2]float64{{15.2, 17}}, new(500.0)
	back := func(kind results.RecoveryKind, from, to, took float64) results.Recovery {
		return results.Recovery{Kind: kind, Gap: &[2]float64{from, to}, Took: &took}
	}
	s.Unavailability.Recoveries = []results.Recovery{
		0: back(results.RecoveredNoOutage, 7, 7.1, 100), 2: back(results.RecoveredInFault, 10, 12, 2000),
		3: back(results.RecoveredInFault, 12.1, 14, 2000), 5: back(results.NotRecovered, 29, 30, 3000),
		4: back(results.RecoveredNoOutage, 13, 13.05, 50), 1: back(results.RecoveredInFault, 29, 30, 1000), 6: back(results.RecoveredNoOutage, 15, 15.4, 400),
	}
	for i, want := range map[int]string{
		0: "not measured alone; it shares the outage from 10.00 s on with other faults",
		1: "not measured; it had ended before the outage from 29.00 s on",
		4: "no outage until the next fault, 1.00 s later; the longest gap was 50.0 ms",
		2: "2.00 s, to the end of the outage from 10.00 to 12.00 s, shared with other faults; down again within half a second, until 14.00 s",
		3: "2.00 s",
		5: "3.00 s at first, and down again from 29.00 s until the load ended",
		6: "not measured; there was no leader or no majority from 15.20 to 17.00 s",
	} {
		if got := summary.RecoveryWords(s, i); got != want {
			t.Errorf("fault %d: %q, want %q", i+1, got, want)
		}
	}
	s.Unavailability.Recoveries[0] = back(results.RecoveredInFault, 10, 12, 2000)
	s.Unavailability.Recoveries[0].Prolonged = true
	const want = "not measured alone; it came 5.00 s before the end of the outage from 10.00 to 12.00 s"
	if got := summary.RecoveryWords(s, 0); !strings.HasPrefix(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
