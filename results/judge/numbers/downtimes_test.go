package numbers

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// TestDowntimes: one event is one outage, however many parts of the load it met.
func TestDowntimes(t *testing.T) {
	gap := func(spans ...[2]float64) results.Gap {
		g := results.Gap{Usual: new(500.0), Outages: spans}
		for _, at := range spans {
			if ms := 1e3 * (at[1] - at[0]); ms > g.Length {
				g.Length = ms
				g.At = at
			}
		}
		return g
	}
	part := func(name string, g results.Gap) results.Part {
		return results.Part{Name: name, Gap: g, Reads: &g, Writes: &g}
	}
	killed := results.Injection{Acted: new(10.0), InEffect: new(10.0), Healed: new(15.0), TookLeader: true}
	s := results.Summary{LoadEnd: 30, Injections: []results.Injection{killed}}
	s.Unavailability = results.Unavailability{Usual: new(500.0), Outages: []results.Outage{{At: [2]float64{10, 12}}}}
	s.Outages = results.Outages{
		Reads:   &results.Gap{Usual: new(500.0), Possible: [][2]float64{{10.5, 11.5}, {20, 21}}},                 // the second is a matter of its own
		Writes:  new(gap([2]float64{9.9, 12.1})),                                                                 // the same outage
		Clients: []results.Part{part("c1", gap([2]float64{10, 12})), part("c2", gap([2]float64{10, 16.5}))},      // c2 had a longer one
		Members: []results.Part{part("n1", gap([2]float64{10, 12})), part("n2", gap([2]float64{28, 30}))},        // still going on
		Regions: []results.Part{part("paris", gap([2]float64{10, 12})), part("lima", gap([2]float64{10, 16.5}))}, // each has one client
	}
	want := []results.Downtime{
		{Scope: results.OfClient, Of: "c2", From: 10, Length: 6500, Injection: new(0)},
		{Scope: results.OfAll, From: 10, Length: 2000, Injection: new(0)},
		{Scope: results.OfAll, Kind: "reads", From: 20, Length: 1000, Possibly: true, Injection: new(0), Heal: true, Late: 5000},
		{Scope: results.OfMember, Of: "n2", From: 28, Length: 2000, Lasted: true, Injection: new(0), Heal: true, Late: 13000},
	}
	if got := Downtimes(s); !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %+v\nwant %+v", got, want)
	}
}

func TestAnOutageThatIsHalfASecondLongerIsListed(t *testing.T) {
	for name, tc := range map[string]struct {
		to, idle float64 // of the client's outage from 10 s on
		possibly bool
		want     int
	}{
		"just within":              {to: 12.4, want: 1},
		"just beyond":              {to: 12.6, want: 2},
		"with a pause of the load": {to: 14, idle: 2000, want: 2},
		"only a possible one":      {to: 14, possibly: true, want: 1},
	} {
		g := results.Gap{Usual: new(2200.0), Outages: [][2]float64{{10, tc.to}}}
		g.Pauses = []results.Pause{{From: 10, In: tc.idle}}
		if tc.possibly {
			g.Outages, g.Possible = nil, g.Outages
		}
		s := results.Summary{LoadEnd: 30, Outages: results.Outages{Clients: []results.Part{{Name: "c1", Gap: g}}}}
		s.Leaders.List = []results.Leadership{{Node: "n1"}}
		s.Unavailability = results.Unavailability{Usual: new(500.0), Outages: []results.Outage{{At: [2]float64{10, 12}}}}
		if got := Downtimes(s); len(got) != tc.want {
			t.Errorf("%s: got %+v, want %d outages", name, got, tc.want)
		}
	}
}

// TestOutageOfReadsAndOfWrites: all operations together just miss their floor, and reads and writes do not. What clients
// and members had at that time is still a part of these, but for the member that stays away.
func TestOutageOfReadsAndOfWrites(t *testing.T) {
	gap := func(from, to float64) *results.Gap {
		return &results.Gap{Usual: new(500.0), Outages: [][2]float64{{from, to}}}
	}
	s := results.Summary{LoadEnd: 30, Injections: []results.Injection{{Acted: new(10.0), InEffect: new(10.0)}}}
	s.Outages = results.Outages{
		Writes: gap(10, 12), Reads: gap(10, 11.75), Clients: []results.Part{{Name: "c1", Gap: *gap(10, 11.9)}},
		Members: []results.Part{{Name: "n1", Gap: *gap(9.5, 16)}, {Name: "n2", Gap: *gap(10, 12)}},
	}
	want := []results.Downtime{
		{Scope: results.OfAll, Kind: "writes", From: 10, Length: 2000, Injection: new(0)},
		{Scope: results.OfAll, Kind: "reads", From: 10, Length: 1750, Injection: new(0)},
		{Scope: results.OfMember, Of: "n1", From: 9.5, Length: 6500, Injection: new(0)}, // from its last answer
	}
	if got := Downtimes(s); !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %+v\nwant %+v", got, want)
	}
}

// TestNamedCause: no outage is said to follow what came later, or what was done to another member.
func TestNamedCause(t *testing.T) {
	s := results.Summary{Injections: []results.Injection{
		{Acted: new(3.0), InEffect: new(6.0), Healed: new(10.0)},
		{Acted: new(20.0), InEffect: new(20.0), Healed: new(25.0)},
		{Acted: new(20.3), InEffect: new(20.3), Healed: new(25.0), Action: &results.Action{Hosts: []string{"n1"}}},
	}}
	for _, want := range []results.Downtime{
		{From: 5.9, Injection: new(0)}, // as it came into effect
		{From: 9.2, Injection: new(0), Late: 3200},
		{From: 9.9, Injection: new(0), Heal: true},
		{From: 19.8, Scope: results.OfMember, Of: "n1", Injection: new(2)},
	} {
		got := results.Downtime{From: want.From, Scope: want.Scope, Of: want.Of}
		attributeCause(s, &got, got.From, 2000)
		if got.Late = math.Round(got.Late); !reflect.DeepEqual(got, want) {
			t.Errorf("fault %d, %+v; want %d, %+v", *got.Injection, got, *want.Injection, want)
		}
	}
}

// TestFaultOfAMember: of faults that act at almost the same time, a member's outage belongs to the one that stopped it.
func TestFaultOfAMember(t *testing.T) {
	did := func(at float64, did results.ActionKind, hosts ...string) results.Injection {
		return results.Injection{Acted: &at, InEffect: &at, Action: &results.Action{Kind: did, Hosts: hosts}}
	}
	s := results.Summary{Injections: []results.Injection{
		did(3.3, results.Partitioned, "n1", "n2"), did(3.4, results.PoweredOff, "n2"), did(3.5, results.Killed, "n3"),
	}}
	s.Injections[2].TookLeader = true
	for member, want := range map[string]int{"n1": 0, "n2": 1, "n3": 2, "n4": 2} {
		d := results.Downtime{Scope: results.OfMember, Of: member, From: 2.8}
		attributeCause(s, &d, d.From, 500)
		if *d.Injection != want {
			t.Errorf("%s: fault %d, want %d", member, *d.Injection, want)
		}
	}

	s.Leaders.List = []results.Leadership{{Node: "n1"}}
	s.Injections[0].Action.From = []string{"n4"}
	d := results.Downtime{Scope: results.OfMember, Of: "n4", From: 2.8}
	attributeCause(s, &d, d.From, 500)
	if *d.Injection != 0 {
		t.Errorf("n4: fault %d, want the one that cut it from the leader", *d.Injection)
	}

	s.Injections = []results.Injection{did(4.86, results.Partitioned, "n2"), did(5.31, results.Partitioned, "n1", "n2")}
	s.Injections[0].TookLeader = true
	d = results.Downtime{Scope: results.OfMember, Of: "n1", From: 4.87}
	attributeCause(s, &d, 5.38, 500)
	if *d.Injection != 0 {
		t.Errorf("n1: fault %d, want the one that took the leader as the outage began, and not the later cut", *d.Injection)
	}
}

// Of two faults at almost the same time, the outage belongs to the one that impaired the leader, unless the other took it.
func TestImpairedLeader(t *testing.T) {
	at := func(t float64) results.Injection { return results.Injection{Acted: &t, InEffect: &t} }
	injections := []results.Injection{at(7.051), at(7.055)}
	injections[0].ImpairedLeader = true
	impaired, _ := causeOf(injections, 7.06, 500)
	injections[1].TookLeader = true
	took, _ := causeOf(injections, 7.06, 500)
	assert.Zero(t, impaired)
	assert.Equal(t, 1, took)
	injections = []results.Injection{at(1.21), at(1.51)}
	injections[0].ImpairedLeader = true
	injections[1].ImpairedLeader = true
	if got, _ := causeOf(injections, 1.3, 500); got != 0 {
		t.Errorf("fault %d, want the one that had acted when the outage began", got)
	}
	injections = []results.Injection{at(2), at(7.055)}
	injections[1].Clock = true
	beside, _ := causeOf(injections, 7.06, 500)
	alone, _ := causeOf(injections[1:], 7.06, 500)
	assert.Zero(t, beside, "want a clock to be the cause only where it is alone")
	assert.Zero(t, alone, "want a clock to be the cause only where it is alone")
}

// The disks of n2 and n3 are full from 5 s on, and the second exits at 10 s. A cut of the leader just after that, and a second
// cut of the same paths, cause nothing.
func TestCutsThatCauseNothing(t *testing.T) {
	const s, ms, end = time.Second, time.Millisecond, 30 * time.Second
	cut := []history.Layer{{From: "n1", To: "n2", Cut: true}, {From: "n1", To: "n3", Cut: true}}
	h := &history.History{Events: []history.Event{history.NewPhase("load"), history.NewLeads("n1", 2)}}
	add := func(at time.Duration, events ...history.Event) {
		for _, e := range events {
			h.Events = append(h.Events, e.When(at))
		}
	}
	injected := func(i int) history.Event { return history.NewInjected(history.Injection{Number: i}) }
	add(5*s, history.NewHeld(0, "n2", "full disk"), injected(0), history.NewHeld(1, "n3", "full disk"), injected(1))
	add(6*s, history.NewExited("n2", errors.New("no space left")))
	add(10*s, history.NewExited("n3", errors.New("no space left")))
	add(10*s+90*ms, history.NewDegraded(2, cut, ""), injected(2))
	add(12*s, history.NewDegraded(3, cut, ""), injected(3))
	add(16*s, history.NewUp("n2"), history.NewUp("n3"))
	add(end, history.NewPhase("drain"))
	for due := time.Duration(0); due < end; due += 10 * ms {
		o := history.Op{Client: "c1", Outcome: history.OK, Due: due, Call: due, Return: due + ms}
		if due >= 10*s && due < 16*s || due >= 20*s && due < 22*s {
			o.Outcome = history.Failed
		}
		h.Ops = append(h.Ops, o)
	}
	got := Downtimes(NewReading(h, Info{Duration: end, Nodes: []string{"n1", "n2", "n3"}, Clients: []string{"c1"}}).Numbers())
	if assert.Len(t, got, 2, "want an outage of the second full disk, and one of the first cut") {
		assert.Equal(t, 1, *got[0].Injection, "want an outage of the second full disk, and one of the first cut")
		assert.Equal(t, 2, *got[1].Injection, "want an outage of the second full disk, and one of the first cut")
	}
}

// Among others, a fault stands out only if it took the leader or the majority as the outage began.
func TestAmidFaults(t *testing.T) {
	killed := &results.Action{Kind: results.Killed, Hosts: []string{"n1"}}
	for name, c := range map[string]struct {
		own   results.Injection
		other float64 // when it acted
		amid  bool
	}{
		"it took the leader":       {results.Injection{TookLeader: true}, 5, false},
		"it took the majority":     {results.Injection{TookMajority: true}, 5, false},
		"a member exited under it": {results.Injection{TookMajority: true, Felled: new(7.1)}, 5, false},
		"that was much later": {
			results.Injection{TookMajority: true, Felled: new(9.0)}, 5, true,
		},
		"it slowed the leader's disk":                    {results.Injection{ImpairedLeader: true}, 5, false},
		"it impaired a follower, and another came later": {results.Injection{}, 9, true},
		"it impaired a follower":                         {results.Injection{}, 5, true},
		"another came a moment after it":                 {results.Injection{ImpairedLeader: true}, 7.3, true},
		"it took the leader just after another": {
			results.Injection{TookLeader: true, Action: killed}, 6.9, true,
		},
		"it took the leader just before another": {
			results.Injection{TookLeader: true, Action: killed}, 7.1, false,
		},
		"another came long after it": {results.Injection{ImpairedLeader: true}, 9, false},
	} {
		c.own.Acted = new(7.0)
		c.own.InEffect = new(7.0)
		s := results.Summary{Injections: []results.Injection{c.own, {Acted: &c.other, InEffect: &c.other}}}
		d := results.Downtime{Scope: results.OfAll, From: 7.01, Length: 16_000, Injection: new(0)}
		addConcurrentFaults(s, &d)
		if hasAmbiguousCause(s, d) != c.amid {
			t.Errorf("%s: amid is not %v", name, c.amid)
		}
	}
}

// A deposed leader that is heard again is no change of leader; a cluster that is made again counts its terms again.
func TestDeposedLeaderIsNoChange(t *testing.T) {
	const s = time.Second
	got := served(func(*history.Op) {},
		history.NewLeads("n3", 4).When(s), history.NewLeads("n1", 5).When(2*s), history.NewLeads("n3", 4).When(3*s),
		history.NewLeads("n1", 6).When(4*s), history.NewSalvaged("n2", 9).When(5*s), history.NewLeads("n2", 2).When(6*s),
	).Leaders
	assert.Equal(t, 3, got.Changes, "want three changes, and no leader at 3.5 s")
	assert.Empty(t, got.Leading(3.5), "want three changes, and no leader at 3.5 s")
}

// n3 fails from 10 s to 12 s, and is asked again at 16 s.
func TestUnaskedMember(t *testing.T) {
	got := Downtimes(served(func(o *history.Op) {
		switch {
		case o.Due < 10*time.Second || o.Due >= 16*time.Second:
		case o.Due < 12*time.Second:
			o.Outcome = history.Failed
		default:
			o.Via = "n1"
		}
	}))
	if assert.Len(t, got, 1, "want 6 s, of which it was not asked for 4 s") {
		assert.InDelta(t, 6000.0, got[0].Length, 50, "want 6 s, of which it was not asked for 4 s")
		assert.InDelta(t, 4000.0, got[0].Unasked, 50, "want 6 s, of which it was not asked for 4 s")
	}
}

// TestOutageOfARestart: reckon starts the leader again at 10 s, so as to limit its memory, which is in force at 11 s.
func TestOutageOfARestart(t *testing.T) {
	const began, effect, end = 10 * time.Second, 11 * time.Second, 30 * time.Second
	h := &history.History{Events: []history.Event{
		history.NewLeads("n1", 2), history.NewPhase("load"),
		history.NewDown("n1", fmt.Errorf("killed")).When(began + 1), history.NewLeads("", 0).When(began + 1),
		history.NewHeld(0, "n1", "starved: 40MiB of memory").When(effect),
		history.NewInjected(history.Injection{Fault: "starve", Took: effect - began}).When(effect),
		history.NewPhase("drain").When(end),
	}}
	for due := time.Duration(0); due < end; due += 10 * time.Millisecond {
		o := history.Op{Client: "c1", Via: "n1", Outcome: history.OK, Due: due, Call: due, Return: due + time.Millisecond}
		if due >= began && due < began+1500*time.Millisecond {
			o.Return = began + 1500*time.Millisecond
		}
		h.Ops = append(h.Ops, o)
	}
	s := NewReading(h, Info{Duration: end, ElectionTimeout: time.Second, Nodes: []string{"n1", "n2", "n3"}, Clients: []string{"c1"}}).Numbers()
	k := s.Injections[0]
	assert.Equal(t, "n1", k.Restarted, "it ended the leader's process")
	assert.True(t, k.TookLeader, "it ended the leader's process")
	want := results.Downtime{Scope: results.OfAll, From: 10, Length: 1500, Injection: new(0), Restarted: "n1"}
	got := Downtimes(s)
	if assert.Len(t, got, 1) {
		assert.Equal(t, want, got[0])
	}
}

// TestBadBeginning: the store is down from 0.5 s on, and the fault acts at 6 s. What was before it is no yardstick.
func TestBadBeginning(t *testing.T) {
	const end = 20 * time.Second
	h := &history.History{Events: []history.Event{
		history.NewPhase("load"), history.NewInjected(history.Injection{Fault: "leader"}).When(6 * time.Second), history.NewPhase("drain").When(end),
	}}
	for due := time.Duration(0); due < end; due += 10 * time.Millisecond {
		o := history.Op{Client: "c1", Outcome: history.OK, Due: due, Call: due, Return: due + 3*time.Millisecond}
		if due >= 500*time.Millisecond && due < 5500*time.Millisecond {
			o.Return = 5500 * time.Millisecond
		} else if due > 6*time.Second && due < 8*time.Second {
			o.Outcome = history.Failed
		}
		h.Ops = append(h.Ops, o)
	}
	d := NewReading(h, Info{Duration: end, ElectionTimeout: time.Second, OpTimeout: 5 * time.Second}).Numbers().Degradation
	assert.Equal(t, 1000.0, d.Limit)
	assert.Equal(t, "election timeout", d.Basis)
	assert.Equal(t, 1.0, *d.Lowest)
	assert.Equal(t, 2490.0, *d.Degraded,
		"good is within %v ms (%s); below %v, for %v ms", d.Limit, d.Basis, *d.Lowest, *d.Degraded)
}

// TestDeadMember: clients leave a member that was killed at 3.26 s, and a prober asks it from 4.4 s on. It answers again
// at 8.9 s.
func TestDeadMember(t *testing.T) {
	const ms, end = time.Millisecond, 9200 * time.Millisecond
	h := &history.History{Events: []history.Event{history.NewPhase("load"), history.NewPhase("drain").When(end)}}
	ask := func(stage history.Stage, via string, due, took time.Duration, o history.Outcome) {
		h.Ops = append(h.Ops, history.Op{Stage: stage, Client: "c1", Via: via, Due: due, Call: due, Return: due + took, Outcome: o})
	}
	for due := time.Duration(0); due < end; due += 15 * ms {
		if due < 3*time.Second {
			ask(history.Load, "n3", due, 5*ms, history.OK)
		}
		ask(history.Load, "n1", due, 5*ms, history.OK)
	}
	for due := 4400 * ms; due < 8900*ms; due += 500 * ms {
		ask(history.Probing, "n3", due, 500*ms, history.Failed)
	}
	ask(history.Probing, "n3", 8895*ms, 5*ms, history.OK)
	h.Events = append(h.Events, history.NewDown("n3", fmt.Errorf("killed")).When(3260*ms), history.NewUp("n3").When(8700*ms))
	s := NewReading(h, Info{Duration: end, ElectionTimeout: time.Second, Used: []string{"n1", "n3"}}).Numbers()
	n3 := s.Outages.Members[1]
	assert.Equal(t, "n3", n3.Name, "want one outage of 5.9 s")
	assert.Equal(t, [][2]float64{{2.99, 8.9}}, n3.Outages, "want one outage of 5.9 s")
}

// served returns a record of 30 s in which n1 always answers, and n3 does where the function leaves an operation alone.
func served(spoil func(o *history.Op), events ...history.Event) results.Summary {
	const end = 30 * time.Second
	h := &history.History{Events: slices.Concat(
		[]history.Event{history.NewPhase("load")}, events, []history.Event{history.NewPhase("drain").When(end)})}
	for due := time.Duration(0); due < end; due += 10 * time.Millisecond {
		via := []string{"n1", "n2", "n3"}[due/(10*time.Millisecond)%3]
		o := history.Op{Client: "c1", Via: via, Outcome: history.OK, Due: due, Call: due, Return: due + time.Millisecond}
		if via == "n3" {
			spoil(&o)
		}
		h.Ops = append(h.Ops, o)
	}
	info := Info{Duration: end, ElectionTimeout: time.Second, Nodes: []string{"n1", "n2", "n3"}, Clients: []string{"c1"}}
	return NewReading(h, info).Numbers()
}

// TestMemberAroundItsFault: n3 is killed at 10 s and restarted at 20 s.
func TestMemberAroundItsFault(t *testing.T) {
	const killed, restarted = 10 * time.Second, 20 * time.Second
	for name, c := range map[string]struct {
		from, to  time.Duration // when it fails
		injection *int
		after     float64
	}{
		"it is slow to return":   {killed, restarted + 6*time.Second, new(0), 6000},
		"it had failed already":  {killed - 800*time.Millisecond, restarted, nil, 0},
		"a request was underway": {killed - 100*time.Millisecond, restarted, new(0), 0}, // and timed out
	} {
		got := Downtimes(served(func(o *history.Op) {
			if o.Due >= c.from && o.Due < c.to {
				o.Outcome = history.Failed
				o.Return = o.Due + time.Second
			}
		},
			history.NewHeld(0, "n3", history.Dead).When(killed), history.NewInjected(history.Injection{Fault: "kill-n"}).When(killed),
			history.NewReleased(0, "n3", history.Dead).When(restarted), history.NewHealed(0, "kill-n").When(restarted),
		))
		if assert.Len(t, got, 1, name) {
			assert.True(t, got[0].Kept, name)
			assert.Equal(t, c.injection, got[0].Injection, name)
			assert.InDelta(t, c.after, got[0].After, 50, name)
		}
	}
}

// TestImpairedNode: n3 refuses everything from 12 s on, until its disk has room again. Other faults act at that time.
func TestImpairedNode(t *testing.T) {
	const s = time.Second
	got := Downtimes(served(func(o *history.Op) {
		if o.Due >= 12*s && o.Due < 20*s {
			o.Outcome = history.Failed
		}
	},
		history.NewHeld(0, "n3", "full disk").When(10*s), history.NewInjected(history.Injection{Fault: "full-disk"}).When(10*s),
		history.NewHeld(1, "n1", "slow disk").When(12*s), history.NewInjected(history.Injection{Number: 1, Fault: "slow-disk"}).When(12*s),
		history.NewHealed(0, "full-disk").When(20*s),
	))
	if assert.Len(t, got, 1, "want one outage, of the full disk") {
		if assert.NotNil(t, got[0].Injection, "want one outage, of the full disk") {
			assert.Zero(t, *got[0].Injection, "want one outage, of the full disk")
		}
	}
}

// TestFailuresThatNameNoMember: from 10 s on, a client program does not answer what it sent to n3, and so names no member.
// A prober fails there from 13 s on.
func TestFailuresThatNameNoMember(t *testing.T) {
	s := served(func(o *history.Op) {
		if at := o.Due.Seconds(); at >= 10 && at < 20 {
			if o.Outcome, o.Via = history.Failed, ""; at >= 13 {
				o.Stage = history.Probing
				o.Via = "n3"
			}
		}
	})
	n3 := s.Outages.Members[2]
	assert.InDelta(t, 10.0, n3.At[0], 0.05, "want from 10 to 20")
	assert.InDelta(t, 20.0, n3.At[1], 0.05, "want from 10 to 20")
}

// TestOutageWithoutAMajority: n1 has been dead since 5 s when n2 is killed at 10 s, and returns at 15 s.
func TestOutageWithoutAMajority(t *testing.T) {
	const s, end = time.Second, 30 * time.Second
	h := &history.History{Events: []history.Event{
		history.NewPhase("load"),
		history.NewHeld(0, "n1", history.Dead).When(5 * s), history.NewInjected(history.Injection{}).When(5 * s),
		history.NewHeld(1, "n2", history.Dead).When(10 * s), history.NewInjected(history.Injection{Number: 1}).When(10 * s),
		history.NewReleased(0, "n1", history.Dead).When(15 * s), history.NewHealed(0, "").When(15 * s),
		history.NewPhase("drain").When(end),
	}}
	for due := time.Duration(0); due < end; due += 10 * time.Millisecond {
		o := history.Op{Client: "c1", Outcome: history.OK, Due: due, Call: due, Return: due + time.Millisecond}
		switch {
		case due >= 10*s && due < 16*s:
			o.Outcome = history.Failed
		case due >= 16*s && due < 20*s: // which is an answer
			o.Outcome = history.Failed
			o.Error = "etcdserver: requested lease not found"
			if due%(100*time.Millisecond) == 0 {
				o.Outcome = history.OK
				o.Error = ""
			}
		}
		h.Ops = append(h.Ops, o)
	}
	got := Downtimes(NewReading(h, Info{Duration: end, Nodes: []string{"n1", "n2", "n3"}, Clients: []string{"c1"}}).Numbers())
	if assert.Len(t, got, 1, "want one outage until 16 s, with 5 s without a majority") {
		assert.Equal(t, 1, *got[0].Injection, "want one outage until 16 s, with 5 s without a majority")
		assert.Len(t, got[0].Others, 1, "want one outage until 16 s, with 5 s without a majority")
		assert.Equal(t, 5000.0, got[0].NoMajority, "want one outage until 16 s, with 5 s without a majority")
		assert.LessOrEqual(t, got[0].To(), 16.1, "want one outage until 16 s, with 5 s without a majority")
	}
}

// TestWhatElseHappenedInAnOutage: service is down from a harmless fault at 10 s until 16 s, and n1 leads.
func TestWhatElseHappenedInAnOutage(t *testing.T) {
	const s, end = time.Second, 30 * time.Second
	injection := func(i int, member string, state history.State, at time.Duration) []history.Event {
		return []history.Event{history.NewHeld(i, member, state).When(at), history.NewInjected(history.Injection{Number: i}).When(at)}
	}
	exit := history.NewExited("n3", errors.New("no space left")).When(12 * s)
	back := []history.Event{history.NewUp("n3").When(15 * s)}
	for name, c := range map[string]struct {
		events []history.Event
		want   results.Downtime
	}{
		"the leader is paused": {
			append(injection(1, "n1", history.Paused, 11*s), history.NewLeaderless().When(12*s), history.NewLeads("n2", 3).When(15*s)),
			results.Downtime{NoLeader: 3000},
		},
		"one is dead, and one exits": {
			slices.Concat(injection(1, "n2", history.Dead, 11*s), []history.Event{exit}, back),
			results.Downtime{NoMajority: 3000},
		},
		"one exits, and one is killed": {
			slices.Concat([]history.Event{exit}, injection(1, "n2", history.Dead, 13*s), back),
			results.Downtime{NoMajority: 2000},
		},
	} {
		h := &history.History{Events: slices.Concat(
			[]history.Event{history.NewPhase("load"), history.NewLeads("n1", 2)}, injection(0, "n3", "full disk", 10*s),
			c.events, []history.Event{history.NewPhase("drain").When(end)},
		)}
		for due := time.Duration(0); due < end; due += 10 * time.Millisecond {
			o := history.Op{Client: "c1", Outcome: history.OK, Due: due, Call: due, Return: due + time.Millisecond}
			if due >= 10*s && due < 16*s {
				o.Outcome = history.Failed
			}
			h.Ops = append(h.Ops, o)
		}
		info := Info{Duration: end, Nodes: []string{"n1", "n2", "n3"}, Clients: []string{"c1"}}
		d := Downtimes(NewReading(h, info).Numbers())[0]
		got := results.Downtime{NoMajority: d.NoMajority, NoLeader: d.NoLeader}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

// TestMemberThatExits: an operation through n3 is under way when its disk is damaged, and it exits. Another fault is older.
func TestMemberThatExits(t *testing.T) {
	const s, at = time.Second, 12*time.Second + 50*time.Millisecond
	got := Downtimes(served(func(o *history.Op) {
		if o.Due >= 12*s && o.Due < 20*s {
			o.Outcome = history.Failed
		}
	},
		history.NewHeld(0, "n1", "slow disk").When(11*s+900*time.Millisecond), history.NewInjected(history.Injection{}).When(11*s+900*time.Millisecond),
		history.NewHeld(1, "n3", "bit rot").When(at), history.NewInjected(history.Injection{Number: 1}).When(at),
		history.NewExited("n3", errors.New("checksum mismatch")).When(at), history.NewHealed(1, "bit-rot").When(15*s),
	))
	if assert.Len(t, got, 1, "want one outage, of the damaged disk") {
		if assert.NotNil(t, got[0].Injection, "want one outage, of the damaged disk") {
			assert.Equal(t, 1, *got[0].Injection, "want one outage, of the damaged disk")
		}
	}
}

// TestReturnCountsFromTheLastFault: n3 is dead from 10 to 20 s and serves again at 26 s, and a disk stalls until 25 s.
func TestReturnCountsFromTheLastFault(t *testing.T) {
	const s = time.Second
	for disk, want := range map[string]float64{"n3": 1000, "n2": 6000} {
		got := Downtimes(served(func(o *history.Op) {
			if o.Due >= 10*s && o.Due < 26*s {
				o.Outcome = history.Failed
			}
		},
			history.NewHeld(0, "n3", history.Dead).When(10*s), history.NewInjected(history.Injection{}).When(10*s),
			history.NewHeld(1, disk, "stalled disk").When(15*s), history.NewInjected(history.Injection{Number: 1}).When(15*s),
			history.NewReleased(0, "n3", history.Dead).When(20*s), history.NewHealed(0, "").When(20*s),
			history.NewReleased(1, disk, "stalled disk").When(25*s), history.NewHealed(1, "").When(25*s),
		))
		if assert.Len(t, got, 1, "the disk of %s: want it back after %v ms", disk, want) {
			assert.GreaterOrEqual(t, got[0].After, want, "the disk of %s: want it back after %v ms", disk, want)
			assert.LessOrEqual(t, got[0].After, want+50, "the disk of %s: want it back after %v ms", disk, want)
		}
	}
}

// A lossy link to a member causes nothing as long as that is dead.
func TestLinkOfAStoppedMember(t *testing.T) {
	const s = time.Second
	lossy := []history.Layer{{From: "n1", To: "n3", Shape: "loss 30%"}}
	for restarted, want := range map[time.Duration]bool{20 * s: true, 13 * s: false} {
		events := []history.Event{
			history.NewHeld(0, "n3", history.Dead).When(10 * s), history.NewInjected(history.Injection{}).When(10 * s),
			history.NewDegraded(1, lossy, "").When(12 * s), history.NewInjected(history.Injection{Number: 1}).When(12 * s),
			history.NewRestored(1, lossy, "").When(15 * s), history.NewHealed(1, "").When(15 * s),
			history.NewReleased(0, "n3", history.Dead).When(restarted), history.NewHealed(0, "").When(restarted),
		}
		slices.SortStableFunc(events, func(a, b history.Event) int { return int(a.At - b.At) })
		if got := served(func(*history.Op) {}, events...).Injections[1].Redundant; got != want {
			t.Errorf("restarted at %v: redundant is %v", restarted, got)
		}
	}
}
