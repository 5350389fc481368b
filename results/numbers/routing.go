package numbers

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// Misdirected sets Through and Chance on the outages that the routing of operations may explain. A few callers may all
// end up on a member that hangs. Alternating reads and writes may also fall into step with a rotation between two
// members.
func (r *Reading) Misdirected(s results.Summary, all []results.Downtime) {
	unavailable := map[string][][2]float64{}
	for _, m := range s.Outages.Members {
		unavailable[m.Name] = unionSpans(s.LoadEnd, m.Unable, m.Outages)
	}
	for i, shares := range r.sharesByMember(all) {
		d := all[i]
		if m := explainingMember(s, d, all); shares[m] > 0.4 {
			all[i].Chance = m
		}
		away := func(m results.Part) float64 { return results.Overlap(d.Span(), unavailable[m.Name]...) }
		to, sum := []string(nil), 0.0
		for _, m := range s.Outages.Members {
			if 2*away(m) >= d.Length && shares[m.Name] > 0 {
				to, sum = append(to, m.Name), sum+shares[m.Name]
			}
		}
		if one := dominantMember(shares); one != "" && results.Overlap(d.Span(), unavailable[one]...) > 0 {
			to, sum = []string{one}, shares[one]
		}
		up := func(m results.Part) bool { return !slices.Contains(to, m.Name) && 2*away(m) < d.Length }
		own := len(d.Others) == 0 && d.Late == 0 // its fault explains it, and the others may have had to elect a leader
		if own && s.Load.InFlight > 0 && d.Strike != nil {
			k := s.Strikes[*d.Strike]
			own = k.TookLeader || k.HarmedLeader || k.TookMajority
		}
		if !own && sum >= nearlyAllShare && slices.ContainsFunc(s.Outages.Members, up) {
			if all[i].Through = to[0]; len(to) > 1 {
				all[i].ThroughToo = to[1:]
			}
		}
	}
}

// nearlyAllShare is the smallest share of operations that counts as nearly all.
const nearlyAllShare = 0.8

// dominantMember returns the member whose share is four fifths or more, or "".
func dominantMember(shares map[string]float64) string {
	for member, share := range shares {
		if share >= nearlyAllShare {
			return member
		}
	}
	return ""
}

// sharesByMember returns, for each outage of the load, the share of its operations that were last sent to each member.
func (r *Reading) sharesByMember(all []results.Downtime) []map[string]float64 {
	type whose struct{ of, kind string }
	places := map[whose][]int{} // in order of time
	for i, d := range all {
		if d.Scope != results.OfMember {
			places[whose{d.Of, d.Kind}] = append(places[whose{d.Of, d.Kind}], i)
		}
	}
	if len(places) == 0 {
		return nil
	}
	var during [][2]float64
	for _, some := range places {
		slices.SortFunc(some, func(a, b int) int { return cmp.Compare(all[a].From, all[b].From) })
		for _, i := range some {
			during = append(during, all[i].Span())
		}
	}
	during = unionSpans(forever, during)
	sent, due := make([]map[string]float64, len(all)), make([]float64, len(all))
	count := func(w whose, at float64, via string) {
		ends := func(i int, at float64) int { return cmp.Compare(all[i].To()-1e-7, at) } // the end is not in it
		n, _ := slices.BinarySearchFunc(places[w], at, ends)
		if n == len(places[w]) || at < all[places[w][n]].From {
			return
		}
		i := places[w][n]
		if due[i]++; sent[i] == nil {
			sent[i] = map[string]float64{}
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
		for member := range sent[i] {
			sent[i][member] /= due[i]
		}
	}
	return sent
}

// explainingMember returns the member whose outage may explain that of a client or region, if much was sent to it.
func explainingMember(s results.Summary, d results.Downtime, all []results.Downtime) (member string) {
	uneven := func(i int) bool { return !treatsClientsAlike(s, s.Strikes[i]) }
	if d.Scope == results.OfAll || d.Scope == results.OfMember || d.Strike == nil ||
		uneven(*d.Strike) || slices.ContainsFunc(d.Others, uneven) {
		return ""
	}
	if 2*results.Overlap(d.Span(), s.Unavailability.Total().Outages...) >= d.Length { // so were the others
		return ""
	}
	var down [][2]float64
	for _, m := range all {
		if m.Scope != results.OfMember || results.Overlap(d.Span(), m.Span()) == 0 {
			continue
		} else if member != "" && member != m.Of {
			return ""
		}
		member, down = m.Of, append(down, m.Span())
	}
	if down = unionSpans(forever, down); len(down) == 0 {
		return ""
	}
	served := d.Answered+d.Late > 0 || down[0][0] < d.From-results.JustThen // so it does not depend on that member
	if !served || results.Overlap(d.Span(), down...) < results.AsGood*d.Length || downFor(all, member) < 2*downFor(all, d.Of) {
		return ""
	}
	return member
}

// downFor returns how many milliseconds lie in any outage of the member, client or region.
func downFor(all []results.Downtime, of string) float64 {
	var spans [][2]float64
	for _, d := range all {
		if d.Of == of {
			spans = append(spans, d.Span())
		}
	}
	return results.Overlap([2]float64{0, forever}, unionSpans(forever, spans)...)
}

// treatsClientsAlike reports whether the strike is known to have treated all clients alike.
func treatsClientsAlike(s results.Summary, k results.Strike) bool {
	if k.Did == nil {
		return !k.Clients && !k.Marked
	}
	return !slices.ContainsFunc(s.Outages.Clients, func(p results.Part) bool { return singlesOut(k.Did, p.Name) })
}
