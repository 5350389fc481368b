package outage

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// serviceOfPattern judges 20 operations a second. After 5 s of service, each sign is one that is answered (+) or not.
func serviceOfPattern(pattern string, cuts marks) (Service, []Stretch) {
	var requests []request
	pattern = strings.Repeat("+", 100) + pattern + strings.Repeat("+", 100)
	for i, sign := range pattern {
		due := time.Duration(i) * 50 * ms
		requests = append(requests, request{due: due, end: due + ms, lost: sign == '-'})
	}
	w := Window{Fault: 5 * time.Second, End: time.Duration(len(pattern)) * 50 * ms}
	s, stretches := timesOf(requests).service(w, Config{}, cuts, never)
	return s, slices.Collect(stretches)
}

// The operation whose answer ends an outage belongs to it.
func TestPiecesOfAnOutageAreJoined(t *testing.T) {
	lost := func(n int) string { return strings.Repeat("-", n) }
	answered := func(n int) string { return strings.Repeat("+", n) }
	poor := func(n int) string { return strings.Repeat(answered(9)+"-", n) + answered(9) }
	for name, tc := range map[string]struct {
		pattern string
		cuts    marks
		want    []int // the operations of each outage
	}{
		"nine in a row":        {pattern: lost(20) + poor(1) + lost(20), want: []int{59}},
		"ten in a row":         {pattern: lost(20) + answered(11) + "-" + answered(8) + lost(20), want: []int{20, 20}},
		"ten in a row at last": {pattern: lost(20) + answered(8) + "-" + answered(10) + lost(20), want: []int{20, 20}},
		"half are lost":        {pattern: lost(20) + poor(4) + lost(22), want: []int{91}},
		"fewer are lost":       {pattern: lost(20) + poor(4) + lost(21), want: []int{20, 21}},
		"three pieces":         {pattern: lost(20) + poor(1) + lost(20) + poor(1) + lost(20), want: []int{98}},
		"the last joins all":   {pattern: lost(20) + poor(4) + lost(20) + poor(1) + lost(60), want: []int{168}},
		"only the last two join": {
			pattern: lost(20) + answered(30) + lost(20) + poor(1) + lost(20), want: []int{20, 59},
		},
		"a client is served": {
			pattern: lost(20) + poor(1) + lost(20), cuts: marks{ackMark(6101 * ms)}, want: []int{20, 20},
		},
	} {
		s, stretches := serviceOfPattern(tc.pattern, tc.cuts)
		var got []int
		for _, o := range s.Outages {
			got = append(got, int(o.Length()/(50*ms)))
			want := got[len(got)-1]
			assert.GreaterOrEqual(t, o.Due, want, name)
			assert.LessOrEqual(t, o.Due, want+1, name)
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got outages of %v operations, want %v", name, got, tc.want)
		}
		for i := 1; i < len(stretches); i++ {
			if stretches[i].From < stretches[i-1].To {
				t.Errorf("%s: got %+v within %+v, want no overlap", name, stretches[i], stretches[i-1])
			}
		}
	}
}

// The busiest client stays down between two outages of all, but the others are served.
func TestServedClientsKeepOutagesOfAllApart(t *testing.T) {
	p := pinnedLoad(Config{}, 1, func(_ int, o *history.Op) {
		if between(o, 8, 10) || between(o, 12, 14) {
			o.Outcome = history.Unknown
		}
	})
	if got := p.All.Outages; len(got) != 2 {
		t.Errorf("got the outages %v of all, want two", got)
	}
}

func TestANewFaultKeepsOutagesApart(t *testing.T) {
	for name, tc := range map[string]struct {
		fault time.Duration // service is back from 32 to 36 s
		want  int
	}{
		"it ends the service":     {35500 * ms, 2},
		"it catches an operation": {36200 * ms, 2},
		"it begins in the first":  {30 * time.Second, 1},
		"it begins in the second": {38 * time.Second, 1},
	} {
		var requests []request
		served := strings.Repeat("+", 20)
		lost := strings.Repeat("-", 12)
		for i, sign := range served + lost + "++++" + lost + served {
			due := time.Duration(i) * time.Second
			requests = append(requests, request{due: due, end: due + ms, lost: sign == '-'})
		}
		w := Window{Fault: 20 * time.Second, End: time.Duration(len(requests)) * time.Second}
		s, _ := timesOf(requests).service(w, Config{FaultStarts: []time.Duration{w.Fault, tc.fault}}, nil, never)
		if got := len(s.Outages); got != tc.want {
			t.Errorf("%s: got %d outages, want %d", name, got, tc.want)
		}
	}
}
