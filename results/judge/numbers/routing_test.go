package numbers

import (
	"fmt"
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func TestSharesOfAnOutageByMember(t *testing.T) {
	r := readingOf(Info{Regions: map[string]string{"c1": "eu"}}, slices.Concat(
		okWrite(9, 12), okWrite(10, 12),
		sentVia("n2", okRead(10.5, 12), okWrite(11, 12), sentBy("c2", okWrite(11, 12))),
		sentVia("n3", okWrite(12, 13), inStage(history.Probing, okRead(11, 12)), okWrite(15, 16)),
	))
	writes := downtime("c1", 10, 12)
	writes.Kind = "writes"
	got := sharesByMember(r.record, []results.Downtime{
		downtime("", 15, 16), downtime("", 10, 12), writes, downtime("eu", 10.75, 12), downtime("n1", 10, 12),
	})
	expect(t, "shares", got, []map[string]float64{
		{"n3": 1}, {"n1": 0.25, "n2": 0.75}, {"n1": 0.5, "n2": 0.5}, {"n2": 1}, nil,
	})
}

// The outage is from 10 to 14 s.
func TestDownMembersThatGotNearlyAllOperations(t *testing.T) {
	type byMember = map[string]float64
	for _, tc := range []struct {
		name         string
		shares, down byMember // down is in seconds
		want         []string
	}{
		{"one member", byMember{"n1": 0.8, "n2": 0.2}, byMember{"n1": 1, "n2": 4}, []string{"n1"}},
		{"it got less", byMember{"n1": 0.75}, byMember{"n1": 4}, nil},
		{"it was up", byMember{"n1": 1}, nil, nil},
		{"two members", byMember{"n1": 0.4, "n2": 0.4}, byMember{"n1": 2, "n2": 2}, []string{"n1", "n2"}},
		{"one of them got nothing", byMember{"n1": 0.4, "n2": 0.4}, byMember{"n1": 2, "n2": 2, "n4": 4},
			[]string{"n1", "n2"}},
		{"one of them was mostly up", byMember{"n1": 0.4, "n2": 0.4}, byMember{"n1": 2, "n2": 1}, nil},
		{"no other was up", byMember{"n1": 1}, byMember{"n1": 1, "n2": 2, "n3": 2, "n4": 2}, nil},
	} {
		s := results.Summary{}
		unavailable := map[string]spanList{}
		for _, m := range []string{"n1", "n2", "n3", "n4"} {
			s.Outages.Members = append(s.Outages.Members,
				memberDownIn(m))
			unavailable[m] = spanList{{10, 10 + tc.down[m]}}
		}
		expect(t, tc.name, downRecipients(s, downtime("", 10, 14), tc.shares, unavailable), tc.want)
	}
}

func TestOutageExplainedByItsFault(t *testing.T) {
	for _, tc := range []struct {
		name     string
		inFlight int
		fault    results.Injection
		d        results.Downtime
		want     bool
	}{
		{"an open loop", 0, results.Injection{}, results.Downtime{}, true},
		{"a late outage", 0, results.Injection{}, results.Downtime{Late: 1}, false},
		{"several faults", 0, results.Injection{}, results.Downtime{Others: []int{1}}, false},
		{"a closed loop", 1, results.Injection{}, results.Downtime{}, false},
		{"a lost leader", 1, results.Injection{TookLeader: true}, results.Downtime{}, true},
		{"a lost majority", 1, results.Injection{TookMajority: true}, results.Downtime{}, true},
	} {
		tc.d.Injection = new(0)
		s := results.Summary{Injections: faultList{tc.fault}, Load: results.Load{InFlight: tc.inFlight}}
		expect(t, tc.name, explainedByFault(s, tc.d), tc.want)
	}
}

// c1 is down from 10 to 14 s.
func TestMemberThatExplainsAClientsOutage(t *testing.T) {
	type list = []results.Downtime
	n1 := downtime("n1", 5, 14)
	for _, tc := range []struct {
		name            string
		fault           results.Injection
		others          list
		answered, ofAll float64 // ofAll is how many seconds all clients were down
		want            string
	}{
		{"it was down before", results.Injection{},
			list{n1, downtime("n2", 14, 15), downtime("c2", 5, 14)}, 0, 1, "n1"},
		{"it failed at about that time", results.Injection{}, list{downtime("n1", 9.5, 14)}, 0, 0, ""},
		{"the client got some answers", results.Injection{},
			list{downtime("n1", 10, 12), downtime("n1", 12, 14)}, 0.2, 0,
			"n1"},
		{"it was back sooner", results.Injection{}, list{downtime("n1", 5, 13.5)}, 0, 0, ""},
		{"two members", results.Injection{}, list{n1, downtime("n2", 5, 14)}, 0, 0, ""},
		{"no member", results.Injection{}, nil, 0, 0, ""},
		{"all clients", results.Injection{}, list{n1}, 0, 2, ""},
		{"a fault on clients' links", results.Injection{Clients: true}, list{n1}, 0, 0, ""},
		{"an isolated client", results.Injection{Action: isolationOf("c1")}, list{n1}, 0, 0, ""},
		{"a killed member", results.Injection{Action: killOf("n1")}, list{n1}, 0, 0, "n1"},
	} {
		s := results.Summary{Injections: faultList{tc.fault}}
		d := downtime("c1", 10, 14)
		s.Outages.Clients = []results.Part{{Name: "c1"}}
		s.Unavailability.Outages = []results.Outage{{At: [2]float64{10, 10 + tc.ofAll}}}
		d.Injection = new(0)
		d.Answered = tc.answered
		expect(t, tc.name, explainingMember(s, d, newDowntimeIndex(tc.others)), tc.want)
		d.Scope = results.OfAll
		expect(t, tc.name+", for all clients", explainingMember(s, d, newDowntimeIndex(tc.others)), "")
	}
}

// c1 is down from 10 to 14 s, long after the fault.
func TestMisdirectedOutages(t *testing.T) {
	for _, tc := range []struct {
		via             string // the members that got its operations
		from            float64
		chance, through string
		too             []string
	}{
		{"11111", 6, "n1", "n1", nil},
		{"11111", 7, "", "n1", nil},
		{"11333", 6, "", "", nil},
		{"11222", 6, "", "n1", []string{"n2"}},
	} {
		var ops []history.Op
		for _, n := range tc.via {
			ops = append(ops, sentVia("n"+string(n), lostWrite(11, 14))...)
		}
		s := results.Summary{LoadEnd: 20, Injections: faultList{lastingFrom(2)}}
		s.Outages.Members = []results.Part{
			memberDownIn("n1", [2]float64{tc.from, 14}), {Name: "n2", Unable: spanList{{10, 14}}}, {Name: "n3"},
		}
		all := []results.Downtime{downtime("c1", 10, 14), downtime("n1", tc.from, 14)}
		all[0].Injection = new(0)
		all[0].Late = 8000
		readingOf(Info{}, ops).Misdirected(s, all)
		d := all[0]
		expect(t, fmt.Sprintf("%+v", tc), []any{d.Chance, d.Through, d.ThroughToo},
			[]any{tc.chance, tc.through, tc.too})
	}
}
