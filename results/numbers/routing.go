package numbers

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// Misdirected sets Through of the outages that may come of where clients sent their operations: few callers all end up
// on a member that hangs, and reads and writes that alternate may fall into step with the turns of two members.
func (r *Reading) Misdirected(s results.Summary, all []results.Downtime) {
	unavailable := map[string][][2]float64{}
	for _, m := range s.Outages.Members {
		unavailable[m.Name] = united(s.LoadEnd, m.Unable, m.Outages)
	}
	for i, member := range r.sentTo(all) {
		d := all[i]
		away := func(m results.Part) float64 { return results.Overlap(d.Span(), unavailable[m.Name]...) }
		up := func(m results.Part) bool { return m.Name != member && 2*away(m) < d.Length }
		down := func(m results.Part) bool { return m.Name == member && away(m) > 0 }
		own := len(d.Others) == 0 && d.Late == 0 // its fault explains it, and the others may have had to elect a leader
		if !own && slices.ContainsFunc(s.Outages.Members, down) && slices.ContainsFunc(s.Outages.Members, up) {
			all[i].Through = member
		}
	}
}

// sentTo returns for each outage of the load the member to which four in five of its operations were last sent, or "".
func (r *Reading) sentTo(all []results.Downtime) []string {
	type whose struct{ of, kind string }
	places := map[whose][]int{} // in order of time
	for i, d := range all {
		if d.Scope != results.OfMember {
			places[whose{d.Of, d.Kind}] = append(places[whose{d.Of, d.Kind}], i)
		}
	}
	through := make([]string, len(all))
	if len(places) == 0 {
		return through
	}
	var during [][2]float64
	for _, some := range places {
		slices.SortFunc(some, func(a, b int) int { return cmp.Compare(all[a].From, all[b].From) })
		for _, i := range some {
			during = append(during, all[i].Span())
		}
	}
	during = united(forever, during)
	sent, due := make([]map[string]int, len(all)), make([]int, len(all))
	count := func(w whose, at float64, via string) {
		ends := func(i int, at float64) int { return cmp.Compare(all[i].To()-1e-7, at) } // the end is not in it
		n, _ := slices.BinarySearchFunc(places[w], at, ends)
		if n == len(places[w]) || at < all[places[w][n]].From {
			return
		}
		i := places[w][n]
		if due[i]++; sent[i] == nil {
			sent[i] = map[string]int{}
		}
		sent[i][via]++
	}
	for i, o := range r.H.Rows() {
		at := r.Since(o.Due)
		n, _ := slices.BinarySearchFunc(during, at, func(s [2]float64, at float64) int { return cmp.Compare(s[1], at) })
		if o.Stage != history.Load || n == len(during) || at < during[n][0] {
			continue
		}
		client, via := r.H.Hosts(i)
		for _, of := range slices.Compact([]string{client, r.Info.Regions[client], ""}) {
			count(whose{of, ""}, at, via)
			count(whose{of, r.kindOf(i, o)}, at, via)
		}
	}
	for i := range sent {
		for member, n := range sent[i] {
			if 5*n >= 4*due[i] {
				through[i] = member
			}
		}
	}
	return through
}

// chance returns Downtime.Chance. members are the outages of these.
func chance(s results.Summary, d results.Downtime, members []results.Downtime) (member string) {
	if d.Scope == results.OfAll || d.Answered+d.Late == 0 || d.Strike == nil || len(d.Others) > 0 {
		return ""
	}
	did := s.Strikes[*d.Strike].Did
	client := func(p results.Part) bool {
		return slices.Contains(did.Hosts, p.Name) || did.Rest == "" && slices.Contains(did.From, p.Name)
	}
	if did == nil || slices.ContainsFunc(s.Outages.Clients, client) { // it need not have treated clients alike
		return ""
	}
	for _, m := range members {
		switch both := results.Overlap(d.Span(), m.Span()); {
		case both == 0:
		case both < results.AsGood*d.Length || 2*d.Length > m.Length || member != "":
			return ""
		default:
			member = m.Of
		}
	}
	return member
}
