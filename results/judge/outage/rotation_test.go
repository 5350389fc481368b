package outage

import (
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// inTurns returns a read every 100 ms that takes 10 ms. A digit is the number of its member. An x is a read that
// member 1 does not answer, and s and q are reads that take it 500 and 499 ms longer.
func inTurns(turns string) (all []request) {
	for i, turn := range turns {
		q := answeredIn(time.Duration(100*i), 0, 1, 10)[0]
		q.member = 1
		q.lost = turn == 'x'
		switch turn {
		case 's':
			q.end += 500 * ms
		case 'q':
			q.end += 499 * ms
		case '0', '2', '3':
			q.member = turn - '0'
		}
		all = append(all, q)
	}
	return all
}

// downIn returns the service of members whose reads are down in these spans. The zero span means no outage.
func downIn(spans ...history.Span) memberOutages {
	all := make(memberOutages, len(spans))
	for member, s := range spans {
		if s != (history.Span{}) {
			all[member][0].Outages = []Stretch{{From: s.From, To: s.To}}
		}
	}
	return all
}

// Member 1 must have answered within two requests on both sides.
func TestMemberServesAroundARequest(t *testing.T) {
	for _, tc := range []struct {
		turns string
		i     int
		want  bool
	}{
		{"10001", 2, true},
		{"100001", 2, false},
		{"100001", 3, false},
		{"x0001", 2, false},
		{"1000x", 2, false},
		{"1000s", 2, false},
		{"1000q", 2, true},
		{"0001000s", 5, false},
		{"0001", 1, true}, // near the start of the load
		{"00001", 2, false},
		{"1000", 2, true}, // near its end
		{"10000", 2, false},
		{"000", 1, false},
	} {
		r := newRouting(inTurns(tc.turns), make(memberOutages, 2))
		if got := r.classes[readClass].servedAround(1, tc.i, 2); got != tc.want {
			t.Errorf("request %d of %s: got %t, want %t", tc.i, tc.turns, got, tc.want)
		}
	}
}

// The span has the requests 2 to 5.
func TestMemberGetsMostRequests(t *testing.T) {
	for turns, want := range map[string]bool{"11110011": false, "11001111": false, "00111000": true, "11011111": true} {
		r := newRouting(inTurns(turns), make(memberOutages, 2))
		if got := r.gotMostRequests(1, spanMillis(200, 600)); got != want {
			t.Errorf("%s: got %t, want %t", turns, got, want)
		}
	}
}

// Request 4 is due at 400 ms, and member 1 does not answer it.
func TestMisroutedRequestNeedsAServingMajority(t *testing.T) {
	own := spanMillis(200, 900)
	for _, tc := range []struct {
		name, turns string
		outages     memberOutages
		want        bool
	}{
		{"two of three serve", "0120x2012", downIn(history.Span{}, own, history.Span{}), true},
		{"its outage is over", "0120x2012", downIn(history.Span{}, spanMillis(200, 400), history.Span{}), false},
		{"its outage is later", "0120x2012", downIn(history.Span{}, spanMillis(410, 900), history.Span{}), false},
		{"another fails just after it", "0120x2012", downIn(history.Span{}, own, spanMillis(699, 900)), false},
		{"another fails half a second after it", "0120x2012", downIn(history.Span{}, own, spanMillis(700, 900)), true},
		{"two of four serve", "0123x0231", downIn(history.Span{}, own, history.Span{}, own), false},
	} {
		r := newRouting(inTurns(tc.turns), tc.outages)
		if got := r.isMisrouted(r.classes[readClass].requests[4], 4); got != tc.want {
			t.Errorf("%s: got %t, want %t", tc.name, got, tc.want)
		}
	}
}

// Member 0 answers a read of 1 s at 3 s, and a later read sooner.
func TestRetriedReadBelongsToTheMemberThatWasDown(t *testing.T) {
	early := spanMillis(500, 3000)
	late := spanMillis(900, 3000)
	for _, tc := range []struct {
		name    string
		class   requestClass
		sooner  time.Duration
		outages memberOutages
		want    int32
	}{
		{"overtaken by half a second", readClass, 500, downIn(history.Span{}, late, history.Span{}), 1},
		{"overtaken by less", readClass, 499, downIn(history.Span{}, late, history.Span{}), 0},
		{"the member that was down longest", readClass, 500, downIn(history.Span{}, late, early), 2},
		{"the first of two such members", readClass, 500, downIn(history.Span{}, early, early), 1},
		{"no member was down", readClass, 500, downIn(history.Span{}, history.Span{}, history.Span{}), 0},
		{"a write is not retried", writeClass, 500, downIn(history.Span{}, late, history.Span{}), 0},
	} {
		requests := slices.Concat(answeredAt(1000, 0, 1, 3000), answeredAt(2000, 0, 1, 3000-tc.sooner))
		requests[0].class = tc.class
		requests[1].class = tc.class
		if got := newRouting(requests, tc.outages).classes[tc.class].requests[0].member; got != tc.want {
			t.Errorf("%s: got member %d, want %d", tc.name, got, tc.want)
		}
	}
}

func TestAnyOutageOfAMemberCountsForRouting(t *testing.T) {
	certain := Service{Outages: make([]Stretch, 1)}
	possible := Service{Possible: make([]Stretch, 1)}
	load := &Load{memberNumbers: map[string]int32{"": 0}}
	for i, p := range []Part{
		{}, {Reads: certain, Writes: certain}, {Reads: certain, Writes: possible}, {Reads: possible, Writes: certain},
	} {
		if got, want := load.outagesByNumber([]Part{p}) != nil, i > 0; got != want {
			t.Errorf("member %d: got outages %t, want %t", i, got, want)
		}
	}
}
