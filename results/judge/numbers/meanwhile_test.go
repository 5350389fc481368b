package numbers

import (
	"fmt"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func memberDownIn(name string, outages ...[2]float64) results.Part {
	return results.Part{Name: name, Outages: outages}
}

// Fault 0 causes an outage from 10 to 12 s. The load had paused for 2 s.
func TestConcurrentFaults(t *testing.T) {
	tookLeader := results.Injection{TookLeader: true}
	tookMajority := results.Injection{TookMajority: true}
	for _, tc := range []struct {
		name, of string
		heal     bool
		other    results.Injection
		want     bool
	}{
		{"it acts in the outage", "", false, lastingFrom(11), true},
		{"it acts at its end", "", false, lastingFrom(12), false},
		{"it has no effect", "", false, faultAt(11, unhealed, results.Injection{Nothing: true}), false},
		{"it outlasts the cause's injection", "", false, activeIn(5, 10.125), true},
		{"it ends with the cause's injection", "", false, activeIn(5, 10), false},
		{"it ends just after a heal", "", true, activeIn(5, 10.25), false},
		{"it ends just after a member fails", "n1", false, activeIn(5, 10.25), false},
		{"it ends later", "n1", false, activeIn(5, 10.5), true},
		{"it took the leader until the pause", "", false, faultAt(5, 8, tookLeader), false},
		{"it took the leader in the pause", "", false, faultAt(5, 8.25, tookLeader), true},
		{"it took the majority in the pause", "", false, faultAt(5, 8.25, tookMajority), true},
		{"a member has no pause", "n1", false, faultAt(5, 10.125, tookLeader), false},
	} {
		d := downtime(tc.of, 10, 12)
		d.Injection = new(0)
		d.Heal = tc.heal
		d.Unseen = 2000
		addConcurrentFaults(results.Summary{Injections: faultList{lastingFrom(10), tc.other}}, &d)
		expect(t, tc.name, len(d.Others) == 1, tc.want)
	}
}

// A fault on n1 acts at 5 s, and an outage of all clients begins at 10 s.
func TestEffectLingersUntilTheMemberIsBack(t *testing.T) {
	n1 := []string{"n1"}
	kill := results.Injection{Action: killOf("n1")}
	links := results.Injection{LinksOf: n1}
	for _, tc := range []struct {
		name       string
		injections faultList
		down       [2]float64
		want       bool
	}{
		{"healed two seconds before", faultList{faultAt(5, 8, kill)}, [2]float64{4, 11}, true},
		{"healed earlier", faultList{faultAt(5, 7.75, kill)}, [2]float64{5, 11}, false},
		{"down long before the fault", faultList{faultAt(5, 8, kill)}, [2]float64{3.75, 11}, false},
		{"down only from the heal", faultList{faultAt(5, 8, kill)}, [2]float64{8, 11}, false},
		{"back as the outage begins", faultList{faultAt(5, 8, kill)}, [2]float64{5, 10.25}, false},
		{"another member", faultList{faultAt(5, 8, results.Injection{Action: killOf("n2")})}, [2]float64{5, 11}, false},
		{"a clock", faultList{faultAt(5, 8, results.Injection{Impaired: n1, Clock: true})}, [2]float64{5, 11}, false},
		{"a disk", faultList{faultAt(5, 8, results.Injection{Impaired: n1})}, [2]float64{5, 5.5}, false},
		{"a disk, briefly", faultList{faultAt(7.5, 8, results.Injection{Impaired: n1})}, [2]float64{7, 11}, true},
		{"links, and again", faultList{faultAt(5, 8, links), faultAt(9, 10, links)}, [2]float64{5, 11}, false},
		{"links, twice at once", faultList{faultAt(5, 8, links), faultAt(5, 8.5, links)}, [2]float64{5, 11}, true},
		{"links, and in the outage", faultList{faultAt(5, 8, links), faultAt(9, 11, links)}, [2]float64{5, 11},
			true},
		{"links, and elsewhere", faultList{faultAt(5, 8, links), activeIn(9, 10)}, [2]float64{5, 11}, true},
		{"a kill, and links", faultList{faultAt(5, 8, kill), faultAt(9, 10, links)}, [2]float64{5, 11}, true},
	} {
		s := results.Summary{Injections: tc.injections}
		s.Outages.Members = []results.Part{memberDownIn("n1", tc.down)}
		expect(t, tc.name, effectLingers(s, tc.injections[0], downtime("", 10, 12)), tc.want)
		expect(t, tc.name+", for a member", effectLingers(s, tc.injections[0], downtime("n2", 10, 12)), false)
	}
}

func TestSparedMembers(t *testing.T) {
	during := spanList{{10, 11}}
	served := results.Ops{OK: 1}
	s := results.Summary{Outages: results.Outages{LocalReads: true, Members: []results.Part{
		{Name: "n1", Ops: served, Unable: spanList{{1, 2}}},
		{Name: "n2"},
		{Name: "n3", Ops: served, Outages: during, Possible: during},
		{Name: "n4", Ops: served, Outages: during, Unable: during},
	}}}
	d := downtime("", 10, 12)
	expect(t, "both kinds", sparedMembers(s, d), nil)
	d.Kind = "reads"
	expect(t, "reads", sparedMembers(s, d), []string{"n1"})
	s.Outages.LocalReads = false
	expect(t, "reads that need a majority", sparedMembers(s, d), nil)
}

// The outage begins at 10 s. Fault 0 is its cause, and fault 1 is active too.
func TestAmbiguousCause(t *testing.T) {
	type (
		kind   = results.Injection
		change = func(*results.Summary, *results.Downtime)
	)
	leader := kind{TookLeader: true}
	killsLeader := kind{TookLeader: true, Action: killOf("n1")}
	at := func(acted float64, k kind) kind { return faultAt(acted, unhealed, k) }
	old := lastingFrom(2)
	rival := lastingFrom(9.5)
	after := func(end float64) change {
		return func(s *results.Summary, _ *results.Downtime) {
			s.Unavailability.Outages = []results.Outage{{At: [2]float64{5, end}}}
		}
	}
	for _, tc := range []struct {
		name         string
		cause, other kind
		change       change
		want         bool
	}{
		{"a mild cause", at(10, kind{}), old, nil, true},
		{"a heal", at(10, kind{}), old, func(_ *results.Summary, d *results.Downtime) { d.Heal = true }, false},
		{"a command", at(10, kind{}), old, func(_ *results.Summary, d *results.Downtime) { d.Typed = new(0) }, false},
		{"no other fault", at(10, kind{}), old, func(_ *results.Summary, d *results.Downtime) { d.Others = nil },
			false},
		{"a lost leader", at(10.5, leader), old, nil, false},
		{"a leader lost later", at(10.75, leader), old, nil, true},
		{"a late outage", at(10, leader), old, func(_ *results.Summary, d *results.Downtime) { d.Late = 1 }, true},
		{"a rival", at(10, leader), rival, nil, true},
		{"a clock is no rival", at(10, leader), at(10, kind{Clock: true}), nil, false},
		{"a redundant fault is no rival", at(10, leader), at(10, kind{Redundant: true}), nil, false},
		{"a stopped majority", at(10.25, kind{Action: killOf("n1", "n2", "n3")}), rival, nil, false},
		{"a majority stopped later", at(10.5, kind{Action: killOf("n1", "n2", "n3")}), rival, nil, true},
		{"half of the members", at(10, kind{Action: killOf("n1", "n2")}), rival, nil, true},
		{"the only member", at(10, kind{Action: killOf("n1")}), rival,
			func(s *results.Summary, _ *results.Downtime) { s.Outages.Members = s.Outages.Members[:1] }, true},
		{"a killed leader after a rival", at(10, killsLeader), rival, nil, true},
		{"a killed leader together with a rival", at(10, killsLeader), lastingFrom(9.995), nil, false},
		{"a killed leader after an old fault", at(10, killsLeader), old, nil, false},
		{"a lost leader together with a rival", at(10, leader), lastingFrom(10), nil, true},
		{"a killed follower", at(10, kind{Action: killOf("n1")}), old, nil, true},
		{"a lost majority", at(10, kind{TookMajority: true}), old, after(10), false},
		{"a majority lost by a near exit", at(10, kind{Felled: new(10.5)}), old, nil, false},
		{"a majority lost by a later exit", at(10, kind{TookMajority: true, Felled: new(11.0)}), old, nil, true},
		{"a hit leader", at(10, kind{ImpairedLeader: true}), old, after(9.5), false},
		{"a hit leader after an outage", at(10, kind{ImpairedLeader: true}), old, after(10), true},
		{"a hit leader during an outage", at(10, kind{ImpairedLeader: true}), old, after(11), false},
	} {
		s := results.Summary{Injections: faultList{tc.cause, tc.other}}
		d := downtime("", 10, 12)
		s.Outages.Members = make([]results.Part, 4)
		d.Injection = new(0)
		d.Others = []int{1}
		if tc.change != nil {
			tc.change(&s, &d)
		}
		expect(t, tc.name, hasAmbiguousCause(s, d), tc.want)
	}
}

// withoutQuorum has no leader from 1 to 6 s, and no majority from 5 to 12 s.
func withoutQuorum() results.Summary {
	return results.Summary{
		LoadEnd: 20, Outages: results.Outages{NoMajority: spanList{{5, 12}}},
		Leaders: results.Leaders{List: []results.Leadership{{At: 1}, {At: 6, Node: "n1"}}},
	}
}

func TestUnfeltLossOfQuorum(t *testing.T) {
	s := withoutQuorum()
	s.Warmup = 2
	s.Unavailability.Outages = []results.Outage{{At: [2]float64{4, 7}}, {At: [2]float64{7.25, 9}},
		{At: [2]float64{12, 13}}}
	expect(t, "unfelt", LeaderlessWithoutOutage(s), spanList{{2, 4}, {9, 12}})
}

func TestQuorumLossUnderSeveralFaults(t *testing.T) {
	for _, tc := range []struct {
		of     string
		others []int
		want   [2]float64
	}{{"", []int{1}, [2]float64{3000, 2000}}, {"", nil, [2]float64{}}, {"n1", []int{1}, [2]float64{}}} {
		d := downtime(tc.of, 4, 8)
		d.Others = tc.others
		addQuorumLoss(withoutQuorum(), &d)
		expect(t, fmt.Sprintf("%+v", tc), [2]float64{d.NoMajority, d.NoLeader}, tc.want)
	}
}

func TestPauseWithoutAQuorumIsDowntime(t *testing.T) {
	for to, want := range map[float64]float64{12.5: 0, 13: 1000, 19: 3000} {
		d := downtime("", 8, to)
		addLoadPause(withoutQuorum(), results.Pause{In: 3000, Before: 1500}, &d)
		expect(t, fmt.Sprint("until ", to), [2]float64{d.Idle, d.Unseen}, [2]float64{want, 1500})
	}
}

// A fault at 9 s causes an outage of all clients from 10 s on.
func TestMembersThatWereAlreadyDown(t *testing.T) {
	type change = func(*results.Part, *results.Downtime)
	unasked := func(from, length float64) change {
		return func(m *results.Part, _ *results.Downtime) {
			m.Absences[0].UnaskedFrom = from
			m.Absences[0].Unasked = length
		}
	}
	for _, tc := range []struct {
		name   string
		change change
		want   bool
	}{
		{"down from 5 to 15 s", func(*results.Part, *results.Downtime) {}, true},
		{"back as it begins", func(m *results.Part, _ *results.Downtime) { m.Outages[0][1] = 10.25 }, false},
		{"down just before the fault", func(m *results.Part, _ *results.Downtime) { m.Outages[0][0] = 8.5 }, false},
		{"down before a heal", func(m *results.Part, d *results.Downtime) {
			m.Outages[0][0] = 9
			d.Heal = true
		}, true},
		{"failed at the fault", func(m *results.Part, _ *results.Downtime) { m.Absences[0].Failed = 9 }, false},
		{"an older summary", func(m *results.Part, _ *results.Downtime) { m.Absences = nil }, false},
		{"it served reads", func(m *results.Part, d *results.Downtime) {
			m.Reads = &results.Gap{}
			d.Kind = "reads"
		},
			false},
		{"it served no reads", func(m *results.Part, d *results.Downtime) {
			m.Reads = &m.Gap
			d.Kind = "reads"
		}, true},
		{"not asked from then on", unasked(10, 1000), false},
		{"not asked later", unasked(10.25, 1000), true},
		{"asked just after", unasked(9, 1250), true},
		{"not asked, but unable", func(m *results.Part, d *results.Downtime) {
			unasked(10, 1000)(m, d)
			m.Unable = m.Outages
		}, true},
	} {
		m := memberDownIn("n1", [2]float64{5, 15})
		d := downtime("", 10, 12)
		m.Absences = []results.Absence{{Failed: 5}}
		d.Injection = new(0)
		tc.change(&m, &d)
		s := results.Summary{
			Injections: faultList{lastingFrom(9)}, Outages: results.Outages{Members: []results.Part{m}},
		}
		expect(t, tc.name, len(alreadyDown(s, d)) == 1, tc.want)
	}
}

// Fault 0 causes an outage from 10 to 15 s, and is healed at 12 s.
func TestReturnAfterTheLastRelevantFault(t *testing.T) {
	until14 := func(k results.Injection) results.Injection { return faultAt(11, 14, k) }
	for _, tc := range []struct {
		name, of string
		other    results.Injection
		want     float64
	}{
		{"an earlier heal", "n1", activeIn(10, 11), 3000},
		{"a later heal", "n1", activeIn(11, 14), 1000},
		{"no heal", "n1", lastingFrom(11), 0},
		{"its own kill", "n1", until14(results.Injection{Action: killOf("n1")}), 1000},
		{"a kill elsewhere", "n1", until14(results.Injection{Action: killOf("n2")}), 3000},
		{"a kill, for clients", "", until14(results.Injection{Action: killOf("n2")}), 1000},
		{"an isolated follower", "n1", until14(results.Injection{Action: isolationOf("n2")}), 3000},
		{"an isolated leader", "n1", until14(results.Injection{Action: isolationOf("n2"), TookLeader: true}), 1000},
	} {
		d := downtime(tc.of, 10, 15)
		d.Injection = new(0)
		d.Others = []int{1}
		s := results.Summary{Injections: faultList{faultAt(10, 12, results.Injection{Action: killOf("n3")}), tc.other}}
		expect(t, tc.name, afterFaults(s, d), tc.want)
		d.Others = nil
		expect(t, "a single fault", afterFaults(s, d), 0)
	}
}
