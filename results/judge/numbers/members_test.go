package numbers

import (
	"fmt"
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// n1 has no majority from 9 to 13 s. Its outage is from 10 to 14 s, and may have lasted from 8 to 16 s.
func TestAbsenceIncludesAdjoiningInability(t *testing.T) {
	r := readingOf(Info{}, nil, faultEvents(0, 9, 13, killing("n1"))...)
	down := outage.Stretch{
		From: instant(10), To: instant(14), Failed: instant(10.5), Sooner: seconds(2), Later: seconds(2),
		Unasked: seconds(1), UnaskedFrom: instant(11), Outage: true,
	}
	member := outage.Part{Name: "n1", Outages: []outage.Stretch{down}}
	type absence = results.Absence
	for _, tc := range []struct {
		name             string
		unable, readGaps spanList
		want             absence
	}{
		{"able", nil, nil, absence{From: 10, To: 14, Kept: 3000}},
		{"unable until it begins", spanList{{7, 10}}, nil, absence{From: 8, To: 14, Kept: 4000, Unable: 2000}},
		{"unable from its end", spanList{{14, 15}}, nil, absence{From: 10, To: 15, Kept: 3000, Unable: 1000}},
		{"unable at other times", spanList{{8, 9}, {15, 16}}, nil, absence{From: 10, To: 14, Kept: 3000}},
		{"no reads while unable", spanList{{9, 11}}, spanList{{9, 12}, {13, 14}},
			absence{From: 9, To: 14, Kept: 4000, Unable: 2000, NoReads: 3000}},
	} {
		want := tc.want
		want.Widest = [2]float64{8, 16}
		want.Failed = 10.5
		want.Unasked = 1000
		want.UnaskedFrom = 11
		want.After = 1e3 * (want.To - 13)
		expect(t, tc.name, memberAbsences(r.record, r.state, member, tc.unable, tc.readGaps), []absence{want})
	}
}

func TestGapsBetweenLocalReads(t *testing.T) {
	r := readingOf(Info{LocalReads: true}, slices.Concat(
		okRead(0, 1), okRead(0, 1.25), inStage(history.Probing, okRead(0, 1.75)),
		okWrite(0, 5), inStage(history.Final, okRead(0, 6)), opsOf(0, 7, history.Op{Outcome: history.Failed}),
		sentVia("n2", okRead(0, 8)),
	))
	one := make([]outage.Stretch, 1)
	asked := outage.Service{Asked: 1}
	got := findReadGaps(r.record, []outage.Part{
		{Name: "n1", Reads: asked, Outages: one, Possible: one},
		{Name: "n2", Reads: asked},
		{Name: "n3", Outages: one},
	})
	expect(t, "gaps", got, map[string]spanList{"n1": {{-100, 1}, {1.25, 1.75}, {1.75, 30}}})
}

func TestDetailsOfAnAbsence(t *testing.T) {
	s := results.Summary{LoadEnd: 20}
	a := results.Absence{From: 16, To: 20, Widest: [2]float64{15, 20}, Failed: 17, Kept: 2000, After: 700}
	a.Unasked = 1500
	a.UnaskedFrom = 18
	m := &results.Part{Absences: []results.Absence{a}, Unable: spanList{{19, 20}}}
	var d results.Downtime
	expect(t, "first failure", addAbsence(s, m, 0, &d), 17)
	want := results.Downtime{From: 16, Length: 4000, Lasted: true, KeptFor: 2000, Unasked: 1000, Unseen: 1000}
	expect(t, "kept for half of it", d, want)

	m.Absences[0].Kept = 2001
	m.Unable = spanList{{18.75, 20}}
	want.Kept = true
	want.KeptFor = 2001
	want.After = 700
	want.Unasked = 0
	addAbsence(s, m, 0, &d)
	expect(t, "kept for longer", d, want)

	for _, tc := range []struct {
		from, kept float64
		want       bool
	}{{5, 1001, true}, {5, 1000, false}, {6, 1001, false}} {
		old := &results.Part{At: [2]float64{5, 7}, Length: 2000, Kept: tc.kept}
		d := downtime("n1",
			tc.from, 7)
		addAbsence(s, old, 0, &d)
		expect(t, fmt.Sprintf("older summary, %+v", tc), d.Kept, tc.want)
	}
}

func TestMemberThatServedLocalReadsLackedOnlyWrites(t *testing.T) {
	for _, tc := range []struct {
		length, noReads float64
		local           bool
		want            string
	}{
		{4, 3499, true, "writes"}, {4, 3500, true, ""}, {4, 0, false, ""},
		{10, 9199, true, "writes"}, {10, 9201, true, ""}, {20, 18999, true, "writes"}, {20, 19000, true, ""},
	} {
		var d results.Downtime
		m := &results.Part{Reads: &results.Gap{}, Absences: []results.Absence{{To: tc.length, NoReads: tc.noReads}}}
		addAbsence(results.Summary{Outages: results.Outages{LocalReads: tc.local}}, m, 0, &d)
		expect(t, fmt.Sprintf("%+v", tc), d.Kind, tc.want)
	}
}

func TestOutagesOfOneKindOfAMember(t *testing.T) {
	type listed struct {
		At       [2]float64
		Lasted   bool
		Unlisted float64
	}
	for _, tc := range []struct {
		name                string
		offered             int
		writes, both, ofAll spanList
		want                []listed
	}{
		{"a second", 200, spanList{{19, 20}}, nil, nil, []listed{{[2]float64{19, 20}, true, 0}}},
		{"less", 200, spanList{{19.25, 20}}, nil, nil, nil},
		{"seldom asked", 199, spanList{{19, 20}}, nil, nil, nil},
		{"part of an outage of all", 200, spanList{{5, 8}}, nil, spanList{{5, 7.5}}, nil},
		{"longer than its outage", 200, spanList{{5, 8}}, spanList{{4, 6}}, nil,
			[]listed{{[2]float64{4, 8}, false, 0}}},
		{"half of it is its own", 200, spanList{{1, 1.5}, {5, 6}}, nil, spanList{{1, 1.25}},
			[]listed{{[2]float64{1, 1.5}, false, 0}, {[2]float64{5, 6}, false, 0}}},
		{"half a second is its own", 200, spanList{{1, 3}, {5, 7}, {9, 11}}, nil,
			spanList{{1, 2.5}, {5, 6.5}, {9, 10.75}},
			[]listed{{[2]float64{1, 3}, false, 2000}, {[2]float64{5, 7}, false, 2000}}},
	} {
		m := memberDownIn("n1", tc.both...)
		m.Ops.Offered = tc.offered
		m.Writes = &results.Gap{Usual: new(500.0), Outages: tc.writes}
		s := results.Summary{LoadEnd: 20, Outages: results.Outages{Writes: &results.Gap{Outages: tc.ofAll}}}
		var got []listed
		for _, d := range singleKindOutages(s, &m) {
			got = append(got, listed{d.Span(), d.Lasted, d.UnlistedFor})
		}
		expect(t, tc.name, got, tc.want)
	}
}

func TestTotalDowntimeOfAMember(t *testing.T) {
	type (
		total  = results.MemberDown
		member = results.Part
	)
	down := func(outages ...[2]float64) results.Gap { return results.Gap{Outages: outages} }
	atEnd := down([2]float64{18, 20})
	possibleAtEnd := results.Gap{Possible: spanList{{18, 20}}}
	local := member{Gap: down([2]float64{2, 5}), Unable: spanList{{8, 9}}, Reads: &results.Gap{}}
	local.Absences = []results.Absence{
		{From: 2, To: 5, Widest: [2]float64{1, 5}, NoReads: 700, Unasked: 1500}, {NoReads: 9000, Unasked: 9000},
	}
	for _, tc := range []struct {
		name   string
		member member
		want   []total
	}{
		{"never down", member{Unable: spanList{{1, 1.25}}}, nil},
		{"down at the end", member{Gap: atEnd, Writes: &atEnd}, []total{{Length: 2000, Lasted: true}}},
		{"possibly down at the end", member{Gap: possibleAtEnd}, []total{{Possibly: 2000, PossiblyLasted: true}}},
		{"no writes at the end", member{Writes: &atEnd}, []total{{Lacked: "writes"}}},
		{"no reads at the end", member{Reads: &atEnd}, []total{{Lacked: "reads"}}},
		{"brief outages", member{Gap: down([2]float64{1, 1.5}, [2]float64{2, 2.5}, [2]float64{4, 5})},
			[]total{{Length: 2000, Brief: 1000}}},
		{"local reads", local, []total{{Length: 4000, Possibly: 1000, Unasked: 1500, Reads: 1700}}},
	} {
		s := results.Summary{LoadEnd: 20, Outages: results.Outages{LocalReads: true, Members: []member{tc.member}}}
		expect(t, tc.name, MembersDown(s), tc.want)
	}
	for _, tc := range []struct {
		backend  string
		lockWait float64
		unable   spanList
		lasted   bool
	}{
		{results.Simulated, 500, nil, false}, {results.Simulated, 499, nil, true}, {"netem", 500, nil, true},
		{results.Simulated, 500, spanList{{18, 20}}, true},
	} {
		s := results.Summary{LoadEnd: 20}
		s.Links.Backend = tc.backend
		s.Outages.LockWait = tc.lockWait
		expect(t, fmt.Sprintf("%+v", tc), memberDown(s, member{Gap: atEnd, Unable: tc.unable}),
			total{Length: 2000, Lasted: tc.lasted, PossiblyLasted: !tc.lasted})
	}
}
