package numbers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func TestActionOfAFault(t *testing.T) {
	type (
		action = results.Action
		list   = []history.Event
	)
	names := strings.Fields
	partition := func(hosts, from, rest string) *action {
		return &action{Kind: results.Partitioned, Hosts: names(hosts), From: names(from), Rest: rest}
	}
	seen := history.NewVerified(0, history.EndInjected, "n1", "")
	seenHealed := history.NewVerified(0, history.EndHealed,
		"", "")
	for _, tc := range []struct {
		name    string
		effects list
		want    *action
	}{
		{"a kill", list{killing("n3"), seen, seenHealed}, killOf("n3")},
		{"a kill, repeated", list{killing("n3"), killing("n3"), seen, seen},
			&action{Kind: results.Killed, Hosts: names("n3"), More: true}},
		{"a shutdown, repeated", list{history.NewTerminated(0, "n3"), seen, seen},
			&action{Kind: results.Terminated, Hosts: names("n3"), More: true}},
		{"a pause", list{pausing("n3"), seen, seen}, &action{Kind: results.Paused, Hosts: names("n3")}},
		{"a region", list{killing("n2"), killing("n1")},
			&action{Kind: results.Killed, Hosts: names("n1 n2"), Region: "eu"}},
		{"two regions", list{killing("n1"), killing("n3")}, killOf("n1", "n3")},
		{"a kill and a pause", list{killing("n1"), pausing("n2")}, nil},
		{"a kill and a cut", list{killing("n1"), cutting("n2-n3")}, nil},
		{"a kill and a disk fault", list{killing("n1"), diskFault("n1")}, nil},
		{"a power cut", list{history.NewUnpowered(0, "n1"), diskFault("n1")},
			&action{Kind: results.PoweredOff, Hosts: names("n1")}},
		{"a delay", list{impairing("5ms", "n1-n2")}, nil},
		{"one direction", list{cutting("n1>n2")}, nil},
		{"one link", list{cutting("n1-n2")}, partition("n1", "n2", "")},
		{"a node from the nodes", list{cutting("n3-n1 n3-n2")}, partition("n3", "n1 n2", "the other nodes")},
		{"a node from all", list{cutting("n3-n1 n3-n2 n3-c1 n3-c2")}, partition("n3", "c1 c2 n1 n2", "all others")},
		{"a node from most", list{cutting("n3-n1 n3-n2 n3-c1")}, partition("n3", "c1 n1 n2", "")},
		{"a node from the clients", list{cutting("n3-c1 n3-c2")}, partition("n3", "c1 c2", "")},
		{"two pairs", list{cutting("n1-n2 n1-n3 c1-n2 c1-n3")}, partition("c1 n1", "n2 n3", "")},
		{"a triangle", list{cutting("n1-n2 n2-n3 n1-n3")}, nil},
	} {
		info := Info{Clients: names("c1 c2"), Regions: map[string]string{"n1": "eu", "n2": "eu", "n3": "us"}}
		expect(t, tc.name,
			readingOf(info, nil, faultEvents(0, 5, unhealed, tc.effects...)...).injections[0].Action, tc.want)
	}
}

// n1 leads. The table has the effects of the last fault.
func TestEffectsOfAFault(t *testing.T) {
	type (
		effects = results.Injection
		list    = []history.Event
	)
	names := strings.Fields
	one := func(e ...history.Event) list { return faultEvents(0, 5, 10, e...) }
	two := func(first history.Event, healed float64, second history.Event) list {
		return slices.Concat(faultEvents(0, 2, healed, first), faultEvents(1, 5, 10, second))
	}
	exit := func(at float64, node string) history.Event { return eventAt(at, history.NewExited(node, errSilent)) }
	down := func(at float64) history.Event { return eventAt(at, history.NewDown("n1", errSilent)) }
	for _, tc := range []struct {
		name   string
		events list
		want   effects
	}{
		{"a follower", one(killing("n2")), effects{}},
		{"the leader", one(pausing("n1")), effects{TookLeader: true}},
		{"both followers", one(killing("n2"), killing("n3")), effects{TookLeader: true, TookMajority: true}},
		{"a second follower", two(killing("n2"), 12, killing("n3")), effects{TookLeader: true, TookMajority: true}},
		{"one after the other", two(killing("n2"), 4, killing("n3")), effects{}},
		{"packets to the leader", one(cutting("n2>n1 n3>n1")), effects{TookLeader: true, LinksOf: names("n1")}},
		{"packets from the leader", one(cutting("n1>n2 n1>n3")), effects{TookLeader: true, LinksOf: names("n1")}},
		{"a delay", one(impairing("5ms", "n1-n2 n1-n3 n2-n3")), effects{}},
		{"a client's link", one(cutting("c1>n2")), effects{Clients: true, LinksOf: names("c1 n2")}},
		{"no path", one(cutting("")), effects{Nothing: true}},
		{"no path, and a kill", one(cutting(""), killing("n2")), effects{}},
		{"a cut path", two(cutting("n2-n3"), 12, cutting("n2-n3")), effects{Redundant: true, LinksOf: names("n2 n3")}},
		{"a path that is healed sooner", two(cutting("n2-n3"), 7, cutting("n2-n3")), effects{LinksOf: names("n2 n3")}},
		{"a dead member's path", two(killing("n2"), 12, cutting("n2-n3")),
			effects{Redundant: true, LinksOf: names("n2 n3")}},
		{"a member that returns", two(killing("n2"), 7, cutting("n2-n3")), effects{LinksOf: names("n2 n3")}},
		{"the leader's disk", one(diskFault("n1"), diskFault("n1"), diskFault("n2")),
			effects{ImpairedLeader: true, Impaired: names("n1 n2")}},
		{"the leader's clock", one(history.NewHeld(0, "n1", "clock +1s")), effects{Clock: true, Impaired: names("n1")}},
		{"the leader exits", append(one(diskFault("n1")), exit(6, "n1")),
			effects{ImpairedLeader: true, Impaired: names("n1"), Felled: new(6.0)}},
		{"a follower exits", append(one(diskFault("n2")), exit(6, "n2")), effects{Impaired: names("n2")}},
		{"a second follower exits", append(two(killing("n3"), 12, diskFault("n2")), exit(6, "n2")),
			effects{Impaired: names("n2"), Felled: new(6.0), TookMajority: true}},
		{"one follower exits after the other",
			append(one(diskFault("n2")), exit(1, "n3"), eventAt(2, history.NewUp("n3")), exit(6, "n2")),
			effects{Impaired: names("n2")}},
		{"the leader is restarted", append(list{down(5)}, one(diskFault("n1"))...),
			effects{ImpairedLeader: true, Impaired: names("n1"), Restarted: "n1", TookLeader: true}},
		{"the leader was silent before", append(list{down(4)}, one(diskFault("n1"))...),
			effects{ImpairedLeader: true, Impaired: names("n1")}},
	} {
		r := readingOf(Info{Clients: names("c1")}, nil, append(leading(0, "n1", 2), tc.events...)...)
		got := r.injections[len(r.injections)-1]
		got.Acted = nil
		got.InEffect = nil
		got.Healed = nil
		got.Action = nil
		expect(t, tc.name, got, tc.want)
	}
}

// The fault lasts from 5 to 10 s. n1 does not answer status requests until 12 s.
func TestWhenAMemberIsUnableToServe(t *testing.T) {
	during := spanList{{5, 10}}
	untilUp := spanList{{5, 12}}
	for _, tc := range []struct {
		name       string
		info       Info
		effect     history.Event
		want       spanList
		couldServe string
	}{
		{"killed", Info{}, killing("n1"), untilUp, "n2 n3"},
		{"killed behind a front", Info{Fronted: true}, killing("n1"), during, "n2 n3"},
		{"paused", Info{}, pausing("n1"), during, "n2 n3"},
		{"paused, with local reads", Info{LocalReads: true}, pausing("n1"), during, "n2 n3"},
		{"cut from the nodes", Info{}, cutting("n1-n2 n1-n3"), during, "n2 n3"},
		{"cut from the nodes, with local reads", Info{LocalReads: true}, cutting("n1-n2 n1-n3"), nil, "n2 n3"},
		{"silent, without a leader", Info{LocalReads: true, Leaderless: true}, diskFault("n1"), untilUp, "n1 n2 n3"},
		{"a delayed minority", Info{}, impairing("1s", "n1-n2 n1-n3"), nil, "n2 n3"},
		{"cut from one node", Info{}, cutting("n1-n2"), nil, "n1 n2 n3"},
		{"cut from the client", Info{}, cutting("n1>c1"), during, "n2 n3"},
		{"delayed from the client", Info{}, impairing("1s", "c1>n1"), nil, "n2 n3"},
		{"half of four nodes", Info{Nodes: []string{"n1", "n2", "n3", "n4"}}, cutting("n1-n3 n1-n4 n2-n3 n2-n4"),
			during, ""},
	} {
		tc.info.Clients = []string{"c1"}
		r := readingOf(tc.info, nil, append(faultEvents(0, 5, 10, tc.effect),
			eventAt(5, history.NewDown("n1", errSilent)), eventAt(12, history.NewUp("n1")))...)
		expect(t, tc.name, r.unable["n1"], tc.want)
		expect(t, tc.name+": could serve", strings.Join(r.state.effects[0].couldServe, " "), tc.couldServe)
	}
	for kill, want := range map[float64]bool{4.8: false, 4.9: true, 7: true, 8: false} {
		got := killedIn([]time.Duration{seconds(kill)}, Span{From: seconds(5), To: seconds(8)})
		expect(t, fmt.Sprint("silent from 5 to 8 s, and killed at ", kill), got, want)
	}
}

func TestTimelineOfAMember(t *testing.T) {
	f := &faultState{noMajority: memberSpans{"n1": {{From: 10, To: 20}, {From: 30, To: 40}}}}
	expect(t, "between", f.noMajority.overlapping("n1", 20, 30), nil)
	expect(t, "total", f.noMajority.totalWithin("n1", 15, 32), 7)
	expect(t, "since the last span", f.timeSinceRejoin("n1", 15, 45), 5)
}

func TestFaultImpairsThePathsToPeers(t *testing.T) {
	r := readingOf(Info{}, nil, slices.Concat(
		faultEvents(0, 5, 10, cutting("n1>n2 n3>c1")), faultEvents(1, 5, 10, cutting("n2>n1")))...)
	for member, want := range map[string]bool{"n1": true, "n2": false, "n3": false} {
		expect(t, member, r.Impairs(0, member), want)
	}
}

func TestTargetsOfFaultsOnRegionsAndFronts(t *testing.T) {
	info := Info{Fronted: true, Regions: map[string]string{"n1": "eu"}, Planned: []Planned{{Fault: "lose-region"}}}
	r := readingOf(info, nil, slices.Concat(
		faultEvents(0, 1, 2, killing("n1")), faultEvents(1, 3, 4, killing("api1")),
		faultEvents(2, 5, 6, cutting("c1-c2")),
		faultEvents(3, 7, 8, cutting("n1-n2"))[:1], // it acted, but was not recorded as injected
	)...)
	var got []string
	for _, k := range r.injections {
		got = append(got, k.Action.Region+"/"+k.Detail)
	}
	expect(t, "regions and details", got, []string{"eu/", "/" + string(results.Killed) + " api1", "/"})
}

// n1 exits at 10 s.
func TestFaultBehindAnExit(t *testing.T) {
	hit := func(acted float64, k results.Injection) results.Injection {
		k.Impaired = []string{"n1"}
		return faultAt(acted, unhealed, k)
	}
	plain := results.Injection{}
	full := results.Injection{Fault: "full-disk"}
	for _, tc := range []struct {
		name       string
		injections faultList
		want       results.Exit
	}{
		{"the only one",
			faultList{lastingFrom(2), hit(2, results.Injection{Clock: true}), hit(11, plain), hit(2, plain)},
			results.Exit{Injection: new(3)}},
		{"two old ones", faultList{hit(2, plain), hit(9.5, plain)}, results.Exit{}},
		{"a recent one", faultList{hit(2, plain), hit(9.75, plain)}, results.Exit{Injection: new(1)}},
		{"a restart", faultList{hit(9.75, results.Injection{Restarted: "n1"}), hit(9.75, plain)},
			results.Exit{Injection: new(0)}},
		{"a full disk among old ones", faultList{hit(2, full), hit(2, plain)}, results.Exit{Injection: new(0)}},
		{"a full disk alone", faultList{hit(2, full)}, results.Exit{Injection: new(0)}},
		{"another full disk", faultList{faultAt(2, unhealed, full), hit(11, full)}, results.Exit{}},
		{"a full disk too", faultList{hit(2, full), hit(10, plain)}, results.Exit{Injection: new(1), Others: []int{0}}},
	} {
		r := readingOf(Info{}, nil, eventAt(10, history.NewExited("n1", errSilent)))
		r.injections = tc.injections
		tc.want.Member = "n1"
		tc.want.At = 10
		tc.want.Why = errSilent.Error()
		expect(t, tc.name, findExits(r.record, r.injections), []results.Exit{tc.want})
	}
	exit := func(at float64) history.Event { return eventAt(at, history.NewExited("n1", errSilent)) }
	var atStart []bool
	reading := readingOf(Info{}, nil, slices.Concat(
		faultEvents(0, 1, 2, killing("n1")), faultEvents(1, 5, 6, pausing("n1")),
		[]history.Event{exit(3), eventAt(4, history.NewUp("n1")), exit(7), exit(8)},
	)...)
	for _, e := range findExits(reading.record, reading.injections) {
		atStart = append(atStart, e.AtStart)
	}
	expect(t, "exits at start", atStart, []bool{true, false, true})
}

func TestHostsThatAPartitionSinglesOut(t *testing.T) {
	for rest, want := range map[string]bool{"": true, "all others": false} {
		expect(t, "the rest is "+rest, singlesOut(&results.Action{From: []string{"n2"}, Rest: rest}, "n2"), want)
	}
}

func TestLastingFaultImpairsItsPaths(t *testing.T) {
	r := readingOf(Info{}, nil, faultEvents(0, 5, unhealed, cutting("n1>n2 n1>n3"))...)
	expect(t, "impaired", []any{r.Impairs(0, "n1"), r.injections[0].LinksOf}, []any{true, []string{"n1"}})
}

// n1 is killed at 5 s, exits when it is started again, and does not answer until 12 s.
func TestKilledMemberIsUnableUntilItAnswers(t *testing.T) {
	r := readingOf(Info{}, nil, append(faultEvents(0, 5, 10, killing("n1")),
		eventAt(11, history.NewExited("n1", errSilent)), eventAt(12, history.NewUp("n1")))...)
	expect(t, "kills", killTimes(r.record), map[string][]time.Duration{"n1": {instant(5)}})
	r = readingOf(Info{}, nil,
		append(faultEvents(0, 5, unhealed, killing("n1")), eventAt(6, history.NewExited("n1", errSilent)))...)
	expect(t, "a dead member that exits", r.state.withExits().hasMajority("n1"), false)
	expect(t, "an exit at its start", findExits(r.record, r.injections)[0].AtStart, true)
}
