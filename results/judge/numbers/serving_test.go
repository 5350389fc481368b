package numbers

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// n1 does not answer status requests in the span. A fault lasts from 10 to 12 s, and the election timeout is 1 s.
func TestUnexplainedSilences(t *testing.T) {
	for at, want := range map[[2]float64]bool{
		{0, 2}: true, {-1, 2}: false, {1, 2}: false, {4, 6}: false, {8, 10}: true, {8, 10.5}: false,
		{12.5, 15}: false, {13, 15}: true, {20, 25}: false, {19, 30}: false,
	} {
		r := readingOf(Info{ElectionTimeout: time.Second}, nil, append(faultEvents(0, 10, 12),
			eventAt(6, history.NewDefragmented("n1", seconds(2), nil)), eventAt(-5, history.NewUp("n1")),
			eventAt(at[0], history.NewDown("n1", errSilent)), eventAt(at[0]+0.5, history.NewDown("n1", errSilent)),
			eventAt(at[1], history.NewUp("n1")))...)
		expect(t, fmt.Sprint("unanswered in ", at), r.Unanswered()["n1"], []Span{{From: instant(at[0]), To: instant(at[1])}})
		expect(t, fmt.Sprint("unexplained in ", at), len(r.Silences()["n1"]) == 1, want)
	}
}

// The member answers at 5 s, and again at the given time.
func TestSilencesOfAMemberThatIsAsked(t *testing.T) {
	for _, tc := range []struct {
		lost, next float64
		want       []Silence
	}{
		{5, 7, []Silence{{Span{From: instant(5), To: instant(7)}, 0}}},
		{5, 6, nil},
		{2, 7, []Silence{{Span{From: instant(5), To: instant(7)}, 3}}},
		{1, 7, nil},
	} {
		ops := slices.Concat(okWrite(0, 0.01), okWrite(4.99, 5), steady(lostWrite, 5.1, 5.1+tc.lost/10, 0.1, 0.1),
			okWrite(tc.next-0.01, tc.next))
		expect(t, fmt.Sprintf("%+v", tc), readingOf(Info{ElectionTimeout: time.Second}, ops).Silences()["n1"], tc.want)
	}
}

func TestAnswersAroundTheEnd(t *testing.T) {
	ops := slices.Concat(
		okWrite(17, 18), lostWrite(18, 19), opsOf(19, 19.5, history.Op{Outcome: history.OK, Serializable: true}),
		okWrite(19, 22), refusal(19, 20), sentVia("n2", lostWrite(19, 21)),
		sentVia("n3", inStage(history.Probing, okRead(19, 19.5), okRead(21, 23)),
			inStage(history.Final, okRead(21, 22))),
	)
	want := Ending{Last: 18, Next: 20, Due: 4, Through: map[[2]string]float64{
		{"n1", ""}: 22, {"n1", "writes"}: 22, {"n2", ""}: 0, {"n2", "writes"}: 0,
		{"n3", ""}: 23, {"n3", "reads"}: 23,
	}}
	if got := readingOf(Info{}, ops).AroundEnd(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// The outage is from 10 to 15 s.
func TestMembersThatAnsweredTheProber(t *testing.T) {
	type answering = results.Answering
	n1 := []string{"n1"}
	failed := func(at float64) []history.Op { return opsOf(at, at+0.1, history.Op{Outcome: history.Failed}) }
	for _, tc := range []struct {
		name   string
		probes []history.Op
		want   *answering
	}{
		{"throughout", slices.Concat(failed(9), okRead(10, 10.25), okRead(12, 12.25), failed(15)),
			&answering{Members: n1, From: 10.25, Always: true}},
		{"after a failure", slices.Concat(okRead(10, 10.25), failed(11), okRead(14.25, 14.5)),
			&answering{Members: n1, From: 14.5}},
		{"too late", okRead(14.5, 14.75), nil},
		{"slowly", okRead(11, 11.5), nil},
		{"one of three", slices.Concat(okRead(11, 11.25), sentVia("n2", failed(11)), sentVia("n3", okRead(11, 12)),
			sentVia("", failed(11))), &answering{Members: n1, From: 11.25, Always: true, Failed: []string{"n2"}}},
	} {
		probes := inStage(history.Probing, tc.probes)
		expect(t, tc.name, readingOf(Info{}, probes).Probed(downtime("", 10, 15)), tc.want)
		expect(t, tc.name+", with local reads", readingOf(Info{LocalReads: true}, probes).Probed(downtime("", 10, 15)),
			nil)
	}
}

// The outage is from 10 to 12 s. A write is acknowledged at 5 s, and the next one at the given time.
func TestWritesThatWereDownLonger(t *testing.T) {
	both := func(due float64) []history.Op {
		return append(lostWrite(due, 19), sentVia("n2", lostWrite(due, 19))...)
	}
	for _, tc := range []struct {
		name string
		lost []history.Op
		next float64
		want *[2]float64
	}{
		{"half a second sooner", slices.Concat(both(5), both(9.5), okRead(6, 7)), 12, &[2]float64{9.5, 12}},
		{"less", both(9.75), 12, nil},
		{"at one member", slices.Concat(lostWrite(9, 19), sentVia("", lostWrite(9, 19)), both(10)), 12, nil},
		{"for an isolated client", sentBy("c2", both(9)), 12, nil},
		{"a probe is no answer", slices.Concat(both(9), inStage(history.Probing, okWrite(9, 9.75))), 12,
			&[2]float64{9, 12}},
		{"answers at its start", slices.Concat(okWrite(9, 10), both(10.5), both(13)), 14, &[2]float64{10.5, 14}},
		{"an answer late in the outage", slices.Concat(both(8), okWrite(9, 11)), 12, &[2]float64{8, 11}},
		{"a read is no answer", slices.Concat(both(9), okRead(9, 9.75)), 12, &[2]float64{9, 12}},
		{"a second later", slices.Concat(both(10), both(12.5)), 13, &[2]float64{10, 13}},
		{"asked only just before the answer", slices.Concat(both(10), both(12), both(12.75)), 13, nil},
		{"less than a second later", slices.Concat(both(9.75), both(12.25)), 12.75, nil},
		{"later, but not longer", slices.Concat(both(10.25), both(12.5)), 13, nil},
		{"later at one member", slices.Concat(both(10), lostWrite(12.5, 19)), 13, nil},
	} {
		r := readingOf(Info{}, slices.Concat(okWrite(4, 5), tc.lost, okWrite(tc.next-0.1, tc.next)))
		r.injections = faultList{
			faultAt(1, unhealed, results.Injection{Action: isolationOf("c2")}),
			faultAt(1, 2, results.Injection{Action: isolationOf("c1")}),
		}
		expect(t, tc.name, r.Unwritten(downtime("", 10, 12)), tc.want)
	}
}

func TestOperationsAnsweredInAnOutage(t *testing.T) {
	r := readingOf(Info{},
		slices.Concat(okRead(9, 11), okRead(10, 11), refusal(11, 11.5), okRead(11, 12), okWrite(11, 11.5),
			lostWrite(11, 11.5), inStage(history.Probing, okRead(11, 11.5))))
	d := downtime("", 10, 12)
	expect(t, "reads and writes", [2]int{r.Answered(d, "reads"), r.Answered(d, "writes")}, [2]int{2, 1})
}

// The writes of n1 are down from 10 to 15 s. It is sent one at 12 s.
func TestLongestTimeWithoutAWrite(t *testing.T) {
	r := readingOf(Info{}, slices.Concat(lostWrite(12, 15), okRead(13, 14), sentVia("n2", okWrite(13, 14))))
	for _, tc := range []struct {
		of, kind string
		unable   spanList
		want     float64
	}{
		{"n1", "writes", nil, 3000}, {"n1", "writes", spanList{{12, 14}}, 3000},
		{"n1", "writes", spanList{{12, 14.5}}, 2000},
		{"n1", "reads", nil, 0}, {"n2", "writes", nil, 0},
	} {
		d := downtime(tc.of, 10, 15)
		d.Kind = tc.kind
		s := results.Summary{Outages: results.Outages{Members: []results.Part{{Name: "n1", Unable: tc.unable}}}}
		expect(t, fmt.Sprintf("%+v", tc), r.Unsent(s, d), tc.want)
	}
}

// An outage begins at 10 s, when n1 already has one.
func TestMembersShownToBeDown(t *testing.T) {
	two := slices.Concat(lostWrite(7, 8), okWrite(9, 10.5), okWrite(9, 10), okWrite(8, 9), lostWrite(6.75, 8),
		lostWrite(10, 11))
	for _, tc := range []struct {
		name, leader string
		member       results.Part
		ops          []history.Op
		want         bool
	}{
		{"asked often", "n1", results.Part{Ops: results.Ops{Offered: 200}}, nil, true},
		{"unable", "n1", results.Part{Unable: spanList{{9, 11}}}, nil, true},
		{"unable until then", "n1", results.Part{Unable: spanList{{9, 10}}}, nil, false},
		{"unable from then on", "n1", results.Part{Unable: spanList{{10, 11}}}, nil, false},
		{"three answered", "n2", results.Part{}, steady(okWrite, 7, 10, 1, 0.5), false},
		{"two unanswered", "n2", results.Part{}, two, false},
		{"three unanswered", "n2", results.Part{}, slices.Concat(two, lostWrite(8, 9)), true},
		{"the leader", "n1", results.Part{}, slices.Concat(two, lostWrite(8, 9)), false},
	} {
		s := results.Summary{LoadEnd: 20, Leaders: results.Leaders{List: []results.Leadership{{Node: tc.leader}}}}
		tc.member.Name = "n1"
		s.Outages.Members = []results.Part{tc.member}
		got := readingOf(Info{}, tc.ops).Failing(s, results.Downtime{From: 10, Already: []string{"n1"}})
		expect(t, tc.name, len(got) == 1, tc.want)
	}
}

// n1 answers three waiting writes after 2 s. The links explain five round trips.
func TestSilenceThatTheLinksExplainIsOmitted(t *testing.T) {
	for delay, want := range map[float64]int{0.4: 1, 0.5: 0} {
		info := Info{ElectionTimeout: time.Second, Links: link.Matrix{{From: "n1", To: "n2"}: {Delay: seconds(delay)}}}
		r := readingOf(info,
			slices.Concat(okWrite(0, 0.01), okWrite(4, 5), okWrite(5, 7), okWrite(6.75, 7), okWrite(6.875, 7)))
		expect(t, fmt.Sprint("a round trip of ", delay, " s"), len(r.Silences()["n1"]), want)
	}
}
