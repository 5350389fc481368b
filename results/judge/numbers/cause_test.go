package numbers

import (
	"fmt"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

type faultList = []results.Injection

func lastingFrom(acted float64) results.Injection {
	return faultAt(acted, unhealed, results.Injection{})
}

func activeIn(acted, healed float64) results.Injection {
	return faultAt(acted, healed, results.Injection{})
}

func TestCauseWindow(t *testing.T) {
	for _, tc := range []struct {
		of, kind    string
		localReads  bool
		floor, want float64
	}{
		{"n1", "", false, 500, 2000},
		{"c1", "", false, 500, 500},
		{"c1", "", false, 3000, 2000},
		{"", "", false, 3000, 3000},
		{"", "writes", false, 3000, 2000},
		{"", "writes", true, 3000, 3000},
	} {
		d := downtime(tc.of, 0, 1)
		d.Kind = tc.kind
		s := results.Summary{Outages: results.Outages{LocalReads: tc.localReads}}
		expect(t, fmt.Sprintf("%+v", tc), causeWindow(s, d, tc.floor), tc.want)
	}
}

// The outage is from 10 to 12 s, and the floor is 1 s.
func TestCauseOfADowntime(t *testing.T) {
	type cause = results.Downtime
	restart := func(done float64) faultList { return faultList{{Acted: new(9.75), InEffect: &done, Restarted: "n1"}} }
	kill := func(at float64) faultList {
		return faultList{faultAt(at, unhealed, results.Injection{Action: killOf("n1")}), lastingFrom(10)}
	}
	for _, tc := range []struct {
		name, of   string
		injections faultList
		typed      float64 // when a command ran, or 0
		want       cause
	}{
		{"no fault", "", nil, 0, cause{}},
		{"a fault one floor before", "", faultList{lastingFrom(9)}, 0, cause{Injection: new(0)}},
		{"an earlier fault", "", faultList{lastingFrom(8.5)}, 0, cause{Injection: new(0), Late: 1500}},
		{"an earlier heal", "", faultList{activeIn(5, 8)}, 0, cause{Injection: new(0), Heal: true, Late: 2000}},
		{"a heal in flight", "", faultList{activeIn(5, 10.25)}, 0, cause{Injection: new(0), Heal: true}},
		{"a later heal", "", faultList{activeIn(5, 10.5)}, 0, cause{Injection: new(0), Late: 5000}},
		{"during a restart", "", restart(10.25), 0, cause{Injection: new(0), Restarted: "n1"}},
		{"after a restart", "", restart(10), 0, cause{Injection: new(0)}},
		{"a command", "", nil, 10, cause{Typed: new(0)}},
		{"a command nearer than the fault", "", faultList{lastingFrom(9.5)}, 9.75, cause{Typed: new(0)}},
		{"a command as near as the fault", "", faultList{lastingFrom(9.5)}, 10.5, cause{Injection: new(0)}},
		{"a fault nearer than the command", "", faultList{lastingFrom(10.25)}, 9.5, cause{Injection: new(0)}},
		{"a command and a heal", "", faultList{activeIn(9.25, 9.75)}, 9, cause{Typed: new(0)}},
		{"a near kill of the member", "n1", kill(9), 0, cause{Injection: new(0)}},
		{"an earlier kill of the member", "n1", kill(8.75), 0, cause{Injection: new(1)}},
	} {
		s := results.Summary{Injections: tc.injections}
		d := downtime(tc.of, 10, 12)
		if tc.typed > 0 {
			s.Typed = []results.Typed{{At: tc.typed}}
		}
		attributeCause(s, &d, 10, 1000)
		d.Scope = tc.want.Scope
		d.Of = ""
		d.From = 0
		d.Length = 0
		expect(t, tc.name, d, tc.want)
	}
}

func TestOnsetOfAnOutageAfterAPause(t *testing.T) {
	for _, tc := range []struct {
		of           string
		unseen, want float64
	}{{"", 2000, 9}, {"", 500, 10}, {"", 0, 10}, {"n1", 2000, 10}} {
		s := results.Summary{Injections: faultList{faultAt(9, unhealed, results.Injection{TookLeader: true})}}
		d := downtime(tc.of, 10, 12)
		d.Unseen = tc.unseen
		expect(t, fmt.Sprintf("%+v", tc), outageOnset(s, d), tc.want)
	}
}

// An operation through n1 that was due at 10 s has failed.
func TestFaultsAfterTheFirstFailureAreNoCause(t *testing.T) {
	for _, tc := range []struct {
		acted, end float64
		hit        string
		kept       bool
	}{
		{10, 12, "n2", true}, {10.125, 12, "n2", false}, {10.125, 12, "n1", true},
		{10.25, 12, "n1", false}, {10.125, 10.125, "n1", false},
	} {
		injections := faultList{faultAt(tc.acted, unhealed, results.Injection{Impaired: []string{tc.hit}}), {}}
		expect(t, fmt.Sprintf("%+v", tc), faultsUntil(injections, "n1", 10, tc.end)[0].Acted != nil, tc.kept)
	}
}

// n1 is down from 10 to 15 s, and n2 leads. Faults within 1 s are near.
func TestFaultOnTheMemberItself(t *testing.T) {
	did := func(at float64, d *results.Action) results.Injection {
		return faultAt(at, unhealed, results.Injection{Action: d})
	}
	disk := func(at, healed float64) results.Injection {
		return faultAt(at, healed, results.Injection{Impaired: []string{"n1"}})
	}
	cut := func(host, from, rest string) faultList {
		d := &results.Action{Kind: results.Partitioned, Hosts: []string{host}, From: []string{from}, Rest: rest}
		return faultList{did(10, d)}
	}
	election := func(at, isolated float64) faultList {
		return faultList{did(isolated, isolationOf("n1")), faultAt(at, unhealed, results.Injection{TookLeader: true})}
	}
	isolation := did(10, isolationOf("n1"))
	for _, tc := range []struct {
		name       string
		injections faultList
		exit       float64 // when n1 exited, or 0
		want       int
	}{
		{"a kill of another member", faultList{did(10, killOf("n2"))}, 0, -1},
		{"a kill before a partition", faultList{isolation, did(11, killOf("n1"))}, 0, 1},
		{"a redundant kill",
			faultList{faultAt(10, 11, results.Injection{Action: killOf("n1"), Redundant: true})}, 0, -1},
		{"the first partition", faultList{isolation, isolation}, 0, 0},
		{"a partition before a disk fault", faultList{isolation, disk(10, unhealed)}, 0, 0},
		{"an exit at the disk fault", faultList{isolation, disk(10, unhealed)}, 10, 1},
		{"an exit just after it", faultList{isolation, disk(10, unhealed)}, 10.125, 1},
		{"an exit before it", faultList{isolation, disk(10, unhealed)}, 9.875, 0},
		{"a later exit", faultList{isolation, disk(10, unhealed)}, 10.25, 0},
		{"a disk fault that lasts", faultList{disk(2, unhealed)}, 0, 0},
		{"a disk fault until its return", faultList{disk(2, 14.5)}, 0, 0},
		{"a disk fault that ended sooner", faultList{disk(2, 14)}, 0, -1},
		{"a cut from the leader", cut("n2", "n1", ""), 0, 0},
		{"a cut from a follower", cut("n3", "n1", ""), 0, -1},
		{"a cut between others", cut("n2", "n3", ""), 0, -1},
		{"an isolated leader", cut("n2", "n1", "all others"), 0, -1},
		{"an election before the partition", election(10.25, 10.75), 0, 1},
		{"an election just before it", election(10.25, 10.5), 0, 0},
		{"an earlier election", election(9.5, 10.5), 0, 0},
	} {
		s := results.Summary{
			Injections: tc.injections, Leaders: results.Leaders{List: []results.Leadership{{Node: "n2"}}},
		}
		s.Outages.Exits = []results.Exit{{Member: "n1", At: tc.exit}, {Member: "n3", At: 10}}
		expect(t, tc.name, faultOnMember(s, downtime("n1", 10, 15), 1), tc.want)
	}
	s := results.Summary{Injections: faultList{disk(2, 10)}}
	expect(t, "a disk fault that ended as it began", faultOnMember(s, downtime("n1", 10, 10.5), 1), -1)
}

// The outage begins at 10 s, and the floor is 1 s.
func TestCommandNearAnOutage(t *testing.T) {
	type list = []results.Typed
	for _, tc := range []struct {
		name  string
		typed list
		want  int
	}{
		{"one floor before", list{{At: 9}}, 0},
		{"earlier", list{{At: 8.75}}, -1},
		{"half a floor after", list{{At: 10.5, Took: 5}}, 0},
		{"later", list{{At: 10.75}}, -1},
		{"it ends then", list{{At: 5, Took: 5}}, 0},
		{"the last one", list{{At: 9, Host: "c1"}, {At: 10, Host: "c1"}}, 1},
		{"one on a member", list{{At: 9, Host: "n1"}, {At: 10, Host: "c1"}}, 0},
		{"the last one on a member", list{{At: 9, Host: "n1"}, {At: 10, Host: "n1"}}, 1},
	} {
		s := results.Summary{Typed: tc.typed, Outages: results.Outages{Members: []results.Part{{Name: "n1"}}}}
		expect(t, tc.name, commandNear(s, 10, 1000), tc.want)
	}
}

// The outage is from 10 to 12 s. Fault 0 is long over, so the index leaves it out.
func TestExplanationNamesFaultsByTheirNumbers(t *testing.T) {
	for tried, want := range map[float64]*int{8.75: nil, 9: new(4), 10.25: new(4), 10.5: nil} {
		s := results.Summary{Injections: faultList{
			activeIn(0, 1), activeIn(1, 2), activeIn(10, 11), activeIn(11.5, 19), {Tried: &tried},
		}}
		d := downtime("", 10, 12)
		newInjectionIndex(s.Injections).explain(s, &d, 10, 500)
		expect(t, fmt.Sprint("tried at ", tried), []any{d.Injection, d.Others, d.Tried}, []any{2, []int{3}, want})
	}
}

// n2 is defragmented throughout the outage from 10 to 12 s.
func TestDefragmentationIsTheCauseOfLastResort(t *testing.T) {
	for _, tc := range []struct {
		name, of   string
		injections faultList
		typed      []results.Typed
		want       string
	}{
		{"no fault", "", nil, nil, "n2"},
		{"an old fault", "", faultList{lastingFrom(2)}, nil, "n2"},
		{"a near fault", "", faultList{lastingFrom(10)}, nil, ""},
		{"a command", "", nil, []results.Typed{{At: 10}}, ""},
		{"another member", "n1", nil, nil, ""},
	} {
		s := results.Summary{Injections: tc.injections, Typed: tc.typed}
		d := downtime(tc.of, 10, 12)
		s.Defragmentations = []results.Defragmentation{{Member: "n2", At: 10, Took: 2000}}
		explain(s, &d, 10, 500)
		expect(t, tc.name, d.Defragmenting, tc.want)
	}
}

// The outage begins at 30 s, after a pause of 10 s in which a fault took the leader.
func TestExplanationLooksBackOverAPause(t *testing.T) {
	s := results.Summary{Injections: faultList{
		faultAt(19, 21, results.Injection{TookLeader: true}), activeIn(22, 23), lastingFrom(30),
	}}
	d := downtime("", 30, 32)
	d.Unseen = 10000
	newInjectionIndex(s.Injections).explain(s, &d, 30, 500)
	expect(t, "faults", []any{d.Injection, d.Others}, []any{2, []int{0}})
}

func TestIndexKeepsUnfinishedFaults(t *testing.T) {
	x := newInjectionIndex(faultList{activeIn(1, 2), lastingFrom(1), {}, {Tried: new(1.0)}})
	expect(t, "unfinished", x.unfinished, []int{1, 3})
}
