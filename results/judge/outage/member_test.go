package outage

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// memberWith returns a member whose links explain that much silence.
func memberWith(times opTimes, explained time.Duration, down ...history.Span) memberRequests {
	return memberRequests{opTimes: times, down: down,
		explainedSilence: func(Stretch) time.Duration { return explained }}
}

func spanMillis(from, to time.Duration) history.Span {
	return history.Span{From: from * ms, To: to * ms}
}

// The member answers at 10 s, and then 20 operations until 12 s. So ten operations take a second.
func TestKindsOfSilences(t *testing.T) {
	baseline := slices.Concat(answeredIn(10000, 0, 1, 0), answeredIn(10050, 100, 18, 1), answeredAt(11999, 0, 1, 12000))
	for _, tc := range []struct {
		name      string
		requests  []request
		next      time.Duration // the next answer
		explained time.Duration
		down      []history.Span
		want      string
	}{
		{"five failures", neverAnswered(12001, 10, 5), 12500, 0, nil, "outage"},
		{"five failures below the floor", neverAnswered(12001, 10, 5), 12499, 0, nil, "latency"},
		{"three failures in a second", neverAnswered(12001, 10, 3), 13000, 0, nil, "outage"},
		{"three failures in less", neverAnswered(12001, 10, 3), 12999, 0, nil, "possible"},
		{"two failures", neverAnswered(12001, 10, 2), 13000, 0, nil, "possible"},
		{"no answer to status requests", nil, 13000, 0, []history.Span{spanMillis(12100, 12900)}, "outage"},
		{"late answers", answeredAt(12001, 10, 5, 13000), 13000, 1000, nil, "outage"},
		{"late answers that the links explain", answeredAt(12001, 10, 5, 13000), 13000, 1001, nil, "latency"},
		{"the links explain no loss", neverAnswered(12001, 10, 5), 13000, 1001, nil, "outage"},
		{"nor a failed status request", nil, 13000, 1001, []history.Span{spanMillis(12100, 12900)}, "outage"},
		{"operations that wait for less than the floor", answeredAt(12800, 10, 5, 13000), 13000, 0, nil, "latency"},
		{"nobody asks", nil, 19000, 0, nil, "latency"},
	} {
		times := timesOf(baseline, tc.requests, answeredAt(tc.next-1, 0, 1, tc.next))
		w := Window{Begin: 10000 * ms, Fault: 12000 * ms, End: 40000 * ms}
		s, _ := memberWith(times, tc.explained*ms, tc.down...).service(w)
		got := kindOfStretch(s.Longest)
		assert.Equal(t, tc.want, got, "%s: want %s with ten in 1s", tc.name, tc.want)
		assert.Equal(t, time.Second, s.Ten, "%s: want %s with ten in 1s", tc.name, tc.want)
	}
}

func TestMemberWithoutABaselineHasTheRateOfTheLoad(t *testing.T) {
	w := Window{Begin: 10 * time.Second, Fault: 12 * time.Second, End: 40 * time.Second}
	if s, _ := memberWith(timesOf(answeredIn(10000, 100, 15, 1)), 0).service(w); s.Ten != 20*time.Second {
		t.Errorf("got ten operations in %v, want 20s", s.Ten)
	}
}

// The silence is from 1 to 2 s.
func TestStatusFailuresOfASilence(t *testing.T) {
	for _, tc := range []struct {
		down       history.Span
		open, want bool
	}{
		{spanMillis(0, 1000), false, false},
		{spanMillis(0, 1001), false, true},
		{spanMillis(1900, 2500), false, true},
		{spanMillis(1901, 2500), false, false},
		{spanMillis(1901, 2000), false, true},
		{spanMillis(1901, 2500), true, true},
		{spanMillis(2000, 2500), true, false},
	} {
		s := Stretch{From: 1000 * ms, To: 2000 * ms, Open: tc.open}
		if got := len(memberWith(opTimes{}, 0, tc.down).statusFailures(s)) > 0; got != tc.want {
			t.Errorf("%v, open %t: got %t, want %t", tc.down, tc.open, got, tc.want)
		}
	}
}

// The member answers at 10 s and at 20 s.
func TestSilenceIsNarrowedToItsEvidence(t *testing.T) {
	hangs := func(due, end time.Duration) []request { return []request{{due: due * ms, end: end * ms, lost: true}} }
	for _, tc := range []struct {
		name            string
		failed, unnamed []request
		others          []time.Duration // answers of the other kind
		down            []history.Span
		want            Stretch // in milliseconds
	}{
		{name: "asked within a second", failed: hangs(11000, 20000),
			want: Stretch{From: 10000, To: 20000, Failed: 11500}},
		{name: "asked later", failed: hangs(11001, 20000),
			want: Stretch{From: 11001, To: 20000, Failed: 11501, Sooner: 1001}},
		{name: "an earlier failure without a member", failed: hangs(15000, 20000), unnamed: hangs(11000, 20000),
			want: Stretch{From: 10000, To: 20000, Failed: 15500}},
		{name: "a later failure without a member", failed: hangs(15000, 20000), unnamed: hangs(12000, 20000),
			want: Stretch{From: 12000, To: 20000, Failed: 15500, Sooner: 2000}},
		{name: "answers of the other kind", failed: hangs(11500, 18500), others: []time.Duration{11000, 19000},
			want: Stretch{From: 11000, To: 19000, Failed: 12000, Sooner: 1000, Later: 1000}},
		{name: "answers near its ends", failed: hangs(11500, 18500), others: []time.Duration{10999, 19001},
			want: Stretch{From: 10999, To: 19001, Failed: 12000}},
		{name: "only its status shows its return", down: []history.Span{spanMillis(10100, 15000)},
			want: Stretch{From: 10000, To: 15000, Failed: 10100, Later: 5000}},
		{name: "its status returns after its answer", down: []history.Span{spanMillis(10100, 20500)},
			want: Stretch{From: 10000, To: 20000, Failed: 10100}},
		{name: "not asked for a second", failed: hangs(10100, 19000),
			want: Stretch{From: 10000, To: 20000, Failed: 10600, Unasked: 1000, UnaskedFrom: 19000}},
		{name: "not asked for less", failed: hangs(10100, 19001),
			want: Stretch{From: 10000, To: 20000, Failed: 10600}},
		{name: "not asked twice", failed: append(hangs(10100, 12000), hangs(14000, 18000)...),
			want: Stretch{From: 10000, To: 20000, Failed: 10600, Unasked: 2000, UnaskedFrom: 12000}},
	} {
		q := memberWith(timesOf(tc.failed), 0, tc.down...)
		q.unnamed = timesOf(tc.unnamed)
		for _, at := range tc.others {
			q.others = append(q.others, ackMark(at*ms))
		}
		got := q.narrowSilence(Stretch{From: 10000 * ms, To: 20000 * ms}, q.failures, tc.down)
		want := tc.want
		for _, d := range []*time.Duration{
			&want.From, &want.To, &want.Failed, &want.Sooner, &want.Later, &want.Unasked, &want.UnaskedFrom,
		} {
			*d *= ms
		}
		if got != want {
			t.Errorf("%s: got %+v, want %+v", tc.name, got, want)
		}
	}
}
