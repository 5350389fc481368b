package outage

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

const ms = time.Millisecond

// answeredIn returns n requests that are due at the interval, and each take that long. Times are in milliseconds.
func answeredIn(from, every time.Duration, n int, took time.Duration) (all []request) {
	for i := range time.Duration(n) {
		all = append(all, request{due: (from + i*every) * ms, end: (from + i*every + took) * ms})
	}
	return all
}

// answeredAt is like answeredIn for requests that are all answered at one instant.
func answeredAt(from, every time.Duration, n int, at time.Duration) []request {
	all := answeredIn(from, every, n, 0)
	for i := range all {
		all[i].end = at * ms
	}
	return all
}

// neverAnswered is like answeredIn for requests that fail after 1 ms.
func neverAnswered(from, every time.Duration, n int) []request {
	all := answeredIn(from, every, n, 1)
	for i := range all {
		all[i].lost = true
	}
	return all
}

func timesOf(requests ...[]request) opTimes {
	var times opTimes
	for _, q := range slices.Concat(requests...) {
		times.add(q, false)
	}
	return times.sorted()
}

// kindOfStretch returns "outage", "possible", "slow" or "latency".
func kindOfStretch(s Stretch) string {
	kind := ""
	for name, is := range map[string]bool{"outage": s.Outage, "possible": s.Possibly, "slow": s.Slow} {
		if is {
			kind += name
		}
	}
	if kind == "" {
		return "latency"
	}
	return kind
}

// After a baseline of 100 operations a second, the floor is half a second. The stretch begins at 1 s.
func TestKindsOfStretches(t *testing.T) {
	baseline := answeredIn(0, 10, 50, 1)
	// A slow stretch has 20 operations in 1 s, and an answer at least every 400 ms.
	slow := func(lost int, acks ...time.Duration) []request {
		all := answeredAt(1000, 50, 20, 2000)
		for i, at := range acks {
			all[i].end = at * ms
		}
		for i := range lost {
			all[19-i].lost = true
		}
		return all
	}
	for _, tc := range []struct {
		name      string
		requests  []request
		explained time.Duration
		want      string
	}{
		{"as long as the floor", answeredAt(1000, 10, 10, 1500), 0, "outage"},
		{"shorter", answeredAt(1000, 10, 10, 1499), 0, "latency"},
		{"too few operations", answeredAt(1000, 10, 9, 1500), 0, "possible"},
		{"explained by the links", answeredAt(1000, 10, 10, 1500), 501 * ms, "slow"},
		{"few operations, explained by the links", answeredAt(1000, 10, 9, 1500), 501 * ms, "latency"},
		{"answers keep arriving", slow(0, 1310, 1710), 0, "slow"},
		{"silent for half a second within", slow(0, 1210, 1710), 0, "outage"},
		{"silent for half a second at the end", slow(0, 1310, 1500), 0, "outage"},
		{"less than half are lost", slow(9, 1310, 1710), 0, "slow"},
		{"half are lost", slow(10, 1310, 1710), 0, "outage"},
	} {
		config := Config{Transit: func(string, time.Duration, time.Duration) time.Duration { return tc.explained }}
		s, _ := timesOf(baseline, tc.requests).service(Window{Fault: 500 * ms, End: 3000 * ms}, config, nil, never)
		if got := kindOfStretch(s.Longest); got != tc.want {
			t.Errorf("%s: got %s (%+v), want %s", tc.name, got, s.Longest, tc.want)
		}
	}
}

func TestPausesOfTheLoad(t *testing.T) {
	// The load pauses from 9 to 10 s, from 10.9 to 12.9 s, and from 13 s until the answers at 16 s.
	outage := slices.Concat(answeredAt(10000, 100, 10, 16000), answeredAt(12900, 100, 2, 16000))
	for _, tc := range []struct {
		name         string
		baseline     []request
		closed       bool
		idle, unseen time.Duration
	}{
		{"ten operations a second", answeredIn(0, 100, 91, 1), false, 5000 * ms, 1000 * ms},
		{"five operations take 1.5 s", answeredIn(0, 300, 31, 1), false, 5000 * ms, 0},
		{"five operations take 2.25 s", answeredIn(0, 450, 21, 1), false, 3000 * ms, 0},
		{"a closed loop", answeredIn(0, 100, 91, 1), true, 0, 0},
	} {
		s, _ := timesOf(tc.baseline, outage).service(Window{Fault: 9001 * ms, End: time.Minute},
			Config{Closed: tc.closed}, nil, never)
		got := s.Longest
		assert.True(t, got.Outage, "%s: want an outage with idle %v and unseen %v", tc.name, tc.idle, tc.unseen)
		assert.Equal(t, tc.idle, got.Idle, "%s: want an outage with idle %v and unseen %v", tc.name, tc.idle, tc.unseen)
		assert.Equal(t, tc.unseen, got.Unseen,
			"%s: want an outage with idle %v and unseen %v", tc.name, tc.idle, tc.unseen)
	}
	if within, before := timesOf(outage).pauses(Stretch{From: 10000 * ms, To: 10900 * ms},
		minIdle); within+before != 0 {
		t.Errorf("the first operations: got pauses of %v and %v, want none", within, before)
	}
}

// The window is from 10 to 40 s, so a baseline ends at 20 s at the latest.
func TestFloorOfTheLoad(t *testing.T) {
	first := answeredIn(10000, 0, 1, 0)
	for _, tc := range []struct {
		name       string
		requests   []request
		fault      time.Duration
		floor, ten time.Duration
	}{
		{"20 operations are a baseline", answeredIn(10100, 100, 20, 1), 12000, 1000, 1000},
		{"with 19, the whole window counts", answeredIn(10100, 100, 19, 1), 12000, 15000, 15000},
		{"only the first third is a baseline", answeredIn(10100, 100, 200, 1), 40000, 1000, 1000},
		{"a high rate", answeredIn(10010, 10, 20, 1), 10200, 500, 100},
		{"three times the longest stretch", answeredIn(10500, 1, 20, 300), 11000, 900, 500},
		{"at most two seconds", answeredIn(10100, 1, 20, 800), 11000, 2000, 500},
	} {
		w := Window{Begin: 10000 * ms, Fault: tc.fault * ms, End: 40000 * ms}
		floor, ten := timesOf(first, tc.requests).marks().floor(w)
		assert.Equal(t, tc.floor*ms, floor, "%s: %v, %v", tc.name, tc.floor*ms, tc.ten*ms)
		assert.Equal(t, tc.ten*ms, ten, "%s: %v, %v", tc.name, tc.floor*ms, tc.ten*ms)
	}
}

func TestFirstConnectionsAreNoGap(t *testing.T) {
	for _, tc := range []struct {
		name       string
		first      []request
		end, asked time.Duration
	}{
		{"answered within a second", answeredAt(10000, 100, 3, 11000), 20000, 0},
		{"answered later", answeredAt(10000, 100, 3, 11001), 20000, 3},
		{"never answered", neverAnswered(10000, 100, 3), 10500, 3},
	} {
		w := Window{Begin: 10000 * ms, Fault: tc.end * ms, End: tc.end * ms}
		if s, _ := timesOf(tc.first).service(w, Config{}, nil, never); s.Asked != int(tc.asked) {
			t.Errorf("%s: got %d operations of the load, want %d", tc.name, s.Asked, tc.asked)
		}
		if s, _ := memberWith(timesOf(tc.first), 0).service(w); s.Asked != int(tc.asked) {
			t.Errorf("%s: got %d operations of the member, want %d", tc.name, s.Asked, tc.asked)
		}
	}
}

func TestTooRare(t *testing.T) {
	for _, tc := range []struct {
		asked               int
		ten, floor, longest time.Duration
		want                bool
	}{
		{0, 100, 500, 0, true},
		{9, 100, 500, 600, false},
		{9, 5000, 5000, 1, true},
		{9, 4999, 4999, 499, false},
		{9, 4999, 4999, 500, true},
		{9, 1000, 1001, 500, false},
	} {
		s := Service{Asked: tc.asked, Ten: tc.ten * ms, Floor: tc.floor * ms}
		if got := s.TooRare(tc.longest * ms); got != tc.want {
			t.Errorf("%+v: got %t, want %t", tc, got, tc.want)
		}
	}
}

func TestFirstOfEqualStretchesIsTheLongest(t *testing.T) {
	var s Service
	s.addStretches(slices.Values([]Stretch{{From: 1, To: 3}, {From: 5, To: 7}}))
	if s.Longest.From != 1 {
		t.Errorf("got the stretch from %d, want that from 1", s.Longest.From)
	}
}

// Each operation is due at 10 s, and called 100 ms later.
func TestWaitsForLocksAreNoDowntime(t *testing.T) {
	for _, tc := range []struct {
		name                 string
		queued, waited, took time.Duration
		outcome              history.Outcome
		due, end             time.Duration // 0 if the operation is ignored
	}{
		{"due later by its wait", 10, 3000, 3200, history.OK, 13000, 13200},
		{"a stall before the wait", 400, 3000, 3999, history.OK, 10000, 10999},
		{"a shorter stall", 399, 3000, 3600, history.OK, 13000, 13600},
		{"as long a stall after the wait", 400, 3000, 4000, history.OK, 13000, 14000},
		{"a failure after waiting four fifths", 0, 4000, 5000, history.Failed, 14000, 15000},
		{"a failure after waiting longer", 0, 4001, 5000, history.Failed, 0, 0},
	} {
		load := NewLoad(Config{})
		load.Add(&history.Op{
			Client: "c1", Lock: "l", Outcome: tc.outcome, Queued: tc.queued * ms, Waited: tc.waited * ms,
			Due: 10000 * ms, Call: 10100 * ms, Return: (10000 + tc.took) * ms,
		})
		got := append(load.clients["c1"], request{})[0]
		assert.Equal(t, tc.due*ms, got.due, "%s: %v, %v", tc.name, tc.due*ms, tc.end*ms)
		assert.Equal(t, tc.end*ms, got.end, "%s: %v, %v", tc.name, tc.due*ms, tc.end*ms)
	}
}

func TestWhatAnOperationCountsFor(t *testing.T) {
	type counts struct {
		member                           int32
		asked, failed, unnamed, ofClient int
	}
	for _, tc := range []struct {
		name    string
		op      history.Op
		fronted bool
		want    counts
	}{
		{"quick", history.Op{Via: "n1", Return: 499 * ms}, false, counts{0, 1, 0, 0, 1}},
		{"slow", history.Op{Via: "n1", Return: 500 * ms}, false, counts{0, 1, 1, 0, 1}},
		{"slow under a lock", history.Op{Via: "n1", Lock: "l", Return: 500 * ms}, false, counts{-1, 1, 0, 0, 1}},
		{"without a member", history.Op{}, false, counts{-1, 0, 0, 0, 1}},
		{"a probe", history.Op{Via: "n1", Stage: history.Probing}, false, counts{0, 1, 0, 0, 0}},
		{"a probe behind a front", history.Op{Via: "n1", Stage: history.Probing}, true, counts{}},
		{"a final read", history.Op{Via: "n1", Stage: history.Final}, false, counts{}},
	} {
		load := NewLoad(Config{Fronted: tc.fronted})
		tc.op.Outcome = history.OK
		load.Add(&tc.op)
		reads := opsFor(load.members, "n1").byKind[history.Read]
		got := counts{
			append(load.clients[""], request{})[0].member,
			len(reads.due), len(reads.failures), len(load.unnamed.failures), len(load.clients[""]),
		}
		if got != tc.want {
			t.Errorf("%s: got %+v, want %+v", tc.name, got, tc.want)
		}
	}
}

func TestOnlyAFailedWriteWasNotSent(t *testing.T) {
	for _, tc := range []struct {
		kind    history.Kind
		outcome history.Outcome
		unsent  bool
	}{
		{history.Write, history.Failed, true},
		{history.Write, history.Unknown, false},
		{history.Read, history.Failed, false},
	} {
		load := NewLoad(Config{})
		load.Add(&history.Op{Kind: tc.kind, Outcome: tc.outcome, Due: 10, Waited: 1, Return: 20})
		want := []failure{{due: 11, end: 20, lost: true, unsent: tc.unsent}}
		if got := load.unnamed.failures; !slices.Equal(got, want) {
			t.Errorf("%v, %v: got %+v, want %+v", tc.kind, tc.outcome, got, want)
		}
	}
}

func TestLocalReadsCountOnlyWithoutWrites(t *testing.T) {
	for writes, want := range map[int]int{0: 30, 10: 10} {
		load := NewLoad(Config{LocalReads: true})
		for i, q := range answeredIn(0, 10, 30+writes, 0) {
			o := history.Op{Client: "c1", Via: "n1", Outcome: history.OK, Due: q.due, Return: q.end + 1}
			if i >= 30 {
				o.Kind = history.Write
			}
			load.Add(&o)
		}
		p := load.Parts(Window{End: time.Second})
		assert.Equal(t, want, p.All.Asked, "%d writes", writes)
		assert.Equal(t, want, p.Members[0].Asked, "%d writes", writes)
	}
}

func never(Stretch) bool { return false }
