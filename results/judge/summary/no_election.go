package summary

import (
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// minLeaderlessTimeouts is how many election timeouts a healthy majority may be without a leader before the run gets a
// warning. A follower campaigns after one to two timeouts, so this allows for a split vote.
const minLeaderlessTimeouts = 5

// failedToElect reports whether clients had a long outage in which a healthy majority had no leader. That violates no
// guarantee, because Raft sets no time for an election. In an observed cluster, reckon cannot tell what is healthy.
func failedToElect(r reading, outages []results.Downtime) bool {
	in := r.Info
	if !in.Raft || in.Elsewhere || in.Session || in.ElectionTimeout <= 0 {
		return false
	}
	limit := minLeaderlessTimeouts * max(in.ElectionTimeout, in.SlowestElection).Seconds()
	outages = slices.DeleteFunc(slices.Clone(outages), func(d results.Downtime) bool {
		return d.Scope == results.OfMember || d.Length/1e3 < limit
	})
	if len(outages) == 0 {
		return false
	}
	couldElect := func(s *replay.State) bool {
		return (s.Leader == "" || s.Stopped(s.Leader)) && s.HasHealthyMajority(in.Nodes)
	}
	for _, leaderless := range replay.New(r.H.Events, in.Links, false).Spans(couldElect) {
		from := r.Since(leaderless.From)
		to := r.Since(min(leaderless.To, r.LoadEnd))
		for _, d := range outages {
			if min(to, d.From+d.Length/1e3)-max(from, d.From) >= limit {
				return true
			}
		}
	}
	return false
}
