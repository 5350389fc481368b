package numbers

import (
	"cmp"
	"slices"
	"sort"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// Misdirected sets Through and Chance on the outages that the routing of operations may explain. A few callers may all
// end up on a member that hangs. Alternating reads and writes may also fall into step with a rotation between two
// members.
func (r *record) Misdirected(s results.Summary, all []results.Downtime) {
	unavailable := map[string][][2]float64{}
	for _, m := range s.Outages.Members {
		unavailable[m.Name] = unionSpans(s.LoadEnd, m.Unable, m.Outages)
	}
	byTime := newDowntimeIndex(all)
	totals := totalDowntimes(all)
	for i, shares := range sharesByMember(r, all) {
		d := &all[i]
		m := explainingMember(s, *d, byTime)
		if m != "" && totals[m] >= 2*totals[d.Of] && shares[m] > largeShare { // the member was down far longer
			d.Chance = m
		}
		if explainedByFault(s, *d) {
			continue
		}
		if members := downRecipients(s, *d, shares, unavailable); len(members) > 0 {
			d.Through = members[0]
			if len(members) > 1 {
				d.ThroughToo = members[1:]
			}
		}
	}
}

// explainedByFault reports whether the outage's own fault explains it, for example by forcing an election. In a closed
// loop, only a fault that hit the leader or the majority does.
func explainedByFault(s results.Summary, d results.Downtime) bool {
	if len(d.Others) > 0 || d.Late != 0 {
		return false
	}
	if s.Load.InFlight > 0 && d.Injection != nil {
		k := s.Injections[*d.Injection]
		return k.TookLeader || k.ImpairedLeader || k.TookMajority
	}
	return true
}

// downRecipients returns the members that were down and received nearly all operations of the outage. It returns nil
// unless another member was up for most of the time. shares and unavailable are by member.
func downRecipients(
	s results.Summary, d results.Downtime, shares map[string]float64, unavailable map[string][][2]float64,
) (members []string) {
	downtime := func(member string) float64 { return overlapSorted(d.Span(), unavailable[member]) }
	share := 0.0
	for _, m := range s.Outages.Members {
		if 2*downtime(m.Name) >= d.Length && shares[m.Name] > 0 {
			members = append(members, m.Name)
			share = share + shares[m.Name]
		}
	}
	if m := dominantMember(shares); m != "" && downtime(m) > 0 {
		members = []string{m}
		share = shares[m]
	}
	otherUp := slices.ContainsFunc(s.Outages.Members, func(m results.Part) bool {
		return !slices.Contains(members, m.Name) && 2*downtime(m.Name) < d.Length
	})
	if share < nearlyAllShare || !otherUp {
		return nil
	}
	return members
}

// largeShare is the share of a client's operations above which one member's outage can become the client's.
const largeShare = 0.4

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
func sharesByMember(r *record, all []results.Downtime) []map[string]float64 {
	type partKey struct{ of, kind string }
	byPart := map[partKey][]int{} // indexes into all, in order of time
	var during [][2]float64
	for i, d := range all {
		if d.Scope != results.OfMember {
			key := partKey{d.Of, d.Kind}
			byPart[key] = append(byPart[key], i)
			during = append(during, d.Span())
		}
	}
	if len(byPart) == 0 {
		return nil
	}
	for _, indexes := range byPart {
		slices.SortFunc(indexes, func(a, b int) int { return cmp.Compare(all[a].From, all[b].From) })
	}
	during = unionSpans(forever, during)
	sent := make([]map[string]float64, len(all))
	due := make([]float64, len(all))
	count := func(indexes []int, at float64, via string) {
		const epsilon = 1e-7 // an outage excludes its end
		n := sort.Search(len(indexes), func(n int) bool { return all[indexes[n]].To()-epsilon >= at })
		if n == len(indexes) || at < all[indexes[n]].From {
			return
		}
		i := indexes[n]
		if sent[i] == nil {
			sent[i] = map[string]float64{}
		}
		sent[i][via]++
		due[i]++
	}
	for i, o := range r.H.Rows() {
		at := r.Since(o.Due)
		n := sort.Search(len(during), func(n int) bool { return during[n][1] >= at })
		if o.Stage != history.Load || n == len(during) || at < during[n][0] {
			continue
		}
		client, via := r.H.Hosts(i)
		for _, of := range slices.Compact([]string{client, r.Info.Regions[client], ""}) {
			count(byPart[partKey{of, ""}], at, via)
			count(byPart[partKey{of, r.kindOf(i, o)}], at, via)
		}
	}
	for i := range sent {
		for member := range sent[i] {
			sent[i][member] /= due[i]
		}
	}
	return sent
}

// explainingMember returns the member whose outage may explain the outage d of a client or region, or "". The
// explanation holds only if many of their operations were sent to that member.
func explainingMember(s results.Summary, d results.Downtime, all *downtimeIndex) (member string) {
	if d.Scope == results.OfAll || d.Scope == results.OfMember || d.Injection == nil {
		return ""
	}
	uneven := func(i int) bool { return !treatsClientsAlike(s, s.Injections[i]) }
	if uneven(*d.Injection) || slices.ContainsFunc(d.Others, uneven) {
		return ""
	}
	var ofAll [][2]float64
	for _, o := range outagesTouching(s.Unavailability.Outages, d.Span()) {
		ofAll = append(ofAll, o.At)
	}
	if 2*results.Overlap(d.Span(), ofAll...) >= d.Length { // all clients were down
		return ""
	}
	var down [][2]float64
	for _, m := range all.touching(d.Span()) {
		if m.Scope != results.OfMember || results.Overlap(d.Span(), m.Span()) == 0 {
			continue
		}
		if member != "" && member != m.Of {
			return ""
		}
		member = m.Of
		down = append(down, m.Span())
	}
	if down = unionSpans(forever, down); len(down) == 0 {
		return ""
	}
	// A client that was served while the member was down does not depend on it.
	served := d.Answered+d.Late > 0 || down[0][0] < d.From-results.JustThen
	covered := results.Overlap(d.Span(), down...) >= results.MinPartShare*d.Length
	if !served || !covered {
		return ""
	}
	return member
}

// totalDowntimes returns how many milliseconds lie in any outage of each member, client or region.
func totalDowntimes(all []results.Downtime) map[string]float64 {
	spans := map[string][][2]float64{}
	for _, d := range all {
		spans[d.Of] = append(spans[d.Of], d.Span())
	}
	totals := map[string]float64{}
	for of := range spans {
		totals[of] = results.Overlap([2]float64{0, forever}, unionSpans(forever, spans[of])...)
	}
	return totals
}

// treatsClientsAlike reports whether the fault is known to have treated all clients alike.
func treatsClientsAlike(s results.Summary, k results.Injection) bool {
	if k.Action == nil {
		return !k.Clients && !k.Marked
	}
	return !slices.ContainsFunc(s.Outages.Clients, func(p results.Part) bool { return singlesOut(k.Action, p.Name) })
}
