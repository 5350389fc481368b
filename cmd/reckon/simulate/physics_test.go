package simulate

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// The oracles of this file follow from the plan and from Raft, and use none of reckon's definitions.

// checkCapacity expects no more writes per second than a link can carry. Every committed write has crossed the link
// from a leader to a follower, behind all earlier writes. A single node has only the links from its clients.
func checkCapacity(t *testing.T, info summary.Info, s results.Summary, writesPerLink float64) {
	t.Helper()
	if len(info.Nodes) == 1 {
		isUnlimited := func(c string) bool { return info.Links[link.Path{From: c, To: info.Nodes[0]}].Rate == 0 }
		if slices.ContainsFunc(info.Clients, isUnlimited) { // as in the node's own data centre
			return
		}
		writesPerLink *= float64(len(info.Clients))
	}
	if s.Throughput.OK > writesPerLink {
		t.Errorf("got %v writes/s, but the links carry at most %v", s.Throughput.OK, writesPerLink)
	}
}

// checkTraffic expects that no path and no host carried more than its rate, and one packet, in any sample.
func checkTraffic(t *testing.T, h *history.History, info summary.Info) {
	t.Helper()
	line := link.ReadTraffic(h)
	for i := range line.To {
		seconds := line.To[i] - line.From[i]
		byHost := map[string]float64{}
		expect := func(name string, kBPerSecond float64, limit uint64) {
			if bytes := 1000 * kBPerSecond * seconds; limit > 0 && bytes > float64(limit)/8*seconds+1501 {
				t.Errorf("%s carried %.0f bit/s until %v s, but its rate is %d",
					name, 8*bytes/seconds, line.To[i], limit)
			}
		}
		for _, path := range line.Paths() {
			expect(path.String(), line.Rates[path][i], info.Links[path].Rate)
			byHost[path.From] += line.Rates[path][i]
		}
		for host, rate := range byHost {
			expect(host, rate, info.HostRate)
		}
	}
}

// checkRoundTrips expects that every answer took a round trip to a node, and one from there to another node.
func checkRoundTrips(t *testing.T, h *history.History, info summary.Info, s results.Summary) {
	t.Helper()
	nearest := func(from string, among []string) time.Duration {
		shortest := time.Duration(math.MaxInt64)
		for _, to := range among {
			if p := (link.Path{From: from, To: to}); to != from {
				shortest = min(shortest, info.Links[p].Delay+info.Links[p.Back()].Delay)
			}
		}
		return shortest
	}
	fastest := time.Duration(math.MaxInt64)
	for _, o := range h.Ops {
		if o.Stage != history.Load || o.Outcome != history.OK {
			continue
		}
		least := nearest(o.Client, []string{o.Via})
		if len(info.Nodes) > 1 {
			least += nearest(o.Via, info.Nodes)
		}
		if fastest = min(fastest, least); o.Latency() < least {
			t.Fatalf("got an answer after %v, but the links take %v: %+v", o.Latency(), least, o)
		}
	}
	if q := s.Latency.All; q != nil && q.P50+0.001 < 1e3*fastest.Seconds() {
		t.Errorf("got a median of %v ms, but the links take %v", q.P50, fastest)
	}
}

// checkDeadNodes expects a member outage of at least the longest time for which a node was dead. Only the time between
// the warm-up and the end of the load is measured.
func checkDeadNodes(t *testing.T, h *history.History, info summary.Info, s results.Summary) {
	t.Helper()
	start, _ := h.PhaseStart("load")
	killed := map[string]time.Duration{}
	longest := time.Duration(0)
	for _, e := range h.Events {
		switch {
		case e.State != history.Dead:
		case e.Kind == history.Held:
			killed[e.Subject] = max(e.At, start+info.Warmup)
		default:
			longest = max(longest, min(e.At, start+info.Duration)-killed[e.Subject])
		}
	}
	got := mustFind(t, "member outage").Read(measure.From(s)).Value
	if longest > 0 && !(got+0.01 >= 1e3*longest.Seconds()) {
		t.Errorf("got a member outage of %v ms, but a node was dead for %v", got, longest)
	}
}

// checkCalm expects the first leader and the offered rate throughout a run whose nodes and links are left alone. It does
// not hold under a rate limit, where heartbeats queue behind the writes and are dropped with them.
func checkCalm(t *testing.T, s results.Summary) {
	t.Helper()
	if s.Leaders.Changes != 0 {
		t.Errorf("got %d leader changes, want none: %+v", s.Leaders.Changes, s.Leaders.List)
	}
	if s.Ops.OK == s.Ops.Offered && s.Throughput.OK < s.Throughput.Offered { // a lock holder's lease may have expired
		t.Errorf("got %v ops/s, want the %v that were sent", s.Throughput.OK, s.Throughput.Offered)
	}
}
