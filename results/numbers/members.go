package numbers

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// absences returns the outages of a member together with what faults did to it. If nobody asked the member around an
// outage, the outage is extended by the adjoining times in which the member was unable to serve.
func (r *Reading) absences(member outage.Part, unable, unread [][2]float64) (all []results.Absence) {
	long, failing := longSpans(unable), slices.Clone(unable)
	for _, o := range slices.Concat(member.Reads.Outages, member.Reads.Possible) {
		failing = append(failing, r.span(o))
	}
	// In the other gaps the member was just not asked.
	unread = slices.DeleteFunc(unread, func(at [2]float64) bool { return results.Overlap(at, failing...) == 0 })
	for _, o := range slices.Concat(member.Outages, member.Possible) {
		at, widest := r.span(o), [2]float64{r.Since(o.From - o.Sooner), r.Since(o.To + o.Later)}
		for _, u := range long {
			if o.Outage && u[0] <= at[1] && at[0] <= u[1] {
				at = [2]float64{max(widest[0], min(at[0], u[0])), min(widest[1], max(at[1], u[1]))}
			}
		}
		from, to := r.at(at[0]), r.at(at[1])
		noReads := 0.0
		if unread != nil { // it answers none while it is unable to serve
			noReads = stats.Round(results.Overlap(r.span(o), unread...)+1e3*(at[1]-at[0])-Millis(o.Length()), 3)
		}
		all = append(all, results.Absence{
			From: at[0], To: at[1], Widest: widest, Failed: r.Since(o.Failed), Unasked: Millis(o.Unasked),
			Kept: Millis(r.state.away.totalWithin(member.Name, from, to)), After: Millis(r.state.timeSinceRejoin(member.Name, from, to)),
			Unable: results.Overlap(at, unable...), NoReads: noReads,
		})
		if o.Unasked > 0 {
			all[len(all)-1].UnaskedFrom = r.Since(o.UnaskedFrom)
		}
	}
	return all
}

// readGaps returns, for each member that was sent reads, the spans of half a second or more in which it answered none.
// It returns nil unless members answer reads locally.
func (r *Reading) readGaps(members []outage.Part) map[string][][2]float64 {
	if !r.Info.LocalReads {
		return nil
	}
	answers := map[string][]time.Duration{}
	for _, m := range members {
		if m.Reads.Asked > 0 && len(m.Outages)+len(m.Possible) > 0 {
			answers[m.Name] = []time.Duration{0, r.end}
		}
	}
	for i, o := range r.H.Rows() {
		if o.Kind == history.Read && o.Outcome == history.OK && (o.Stage == history.Load || o.Stage == history.Probing) {
			if _, via := r.H.Hosts(i); answers[via] != nil {
				answers[via] = append(answers[via], o.Return)
			}
		}
	}
	unread := map[string][][2]float64{}
	for member, at := range answers {
		slices.Sort(at)
		for i, to := range at[1:] {
			if to-at[i] >= time.Second/2 {
				unread[member] = append(unread[member], [2]float64{r.Since(at[i]), r.Since(to)})
			}
		}
	}
	return unread
}

// addAbsence copies the details of the member's i-th outage into d, and returns the time of its first failure.
func addAbsence(s results.Summary, m *results.Part, i int, d *results.Downtime) (failed float64) {
	if i >= len(m.Absences) { // older summaries describe only the longest outage
		d.Kept = d.From == m.At[0] && m.Kept > m.Length/2
		return d.From
	}
	a := m.Absences[i]
	d.From, d.Length, d.Lasted = a.From, 1e3*(a.To-a.From), a.To >= s.LoadEnd
	if d.Kept = a.Kept > d.Length/2; d.Kept {
		d.After = a.After
	}
	d.KeptFor, d.Unasked, d.Unable = a.Kept, unaskedMillis(a, m.Unable), a.Unable
	d.Unseen = stats.Round(1e3*(a.Widest[1]-a.Widest[0])-d.Length, 3)
	if s.Outages.LocalReads && m.Reads != nil && a.NoReads < min(d.Length-500, max(results.AsGood*d.Length, d.Length-1000)) {
		d.Kind = "writes"
	}
	return a.Failed
}

// singleKindOutages returns the member's outages that affected only reads or only writes. A kind is reported if it was
// down for at least a second in total outside the member's other outages and those of all clients. If members answer
// reads locally, addAbsence separates the kinds instead.
func singleKindOutages(s results.Summary, m *results.Part) (all []results.Downtime) {
	for i, g := range []*results.Gap{m.Reads, m.Writes} {
		if g == nil || g.Usual == nil || s.Outages.LocalReads || !askedOften(s, *m) {
			continue
		}
		known := unionSpans(s.LoadEnd, m.Outages, m.Possible, m.Unable, s.Unavailability.Total().Outages)
		if wider := []*results.Gap{s.Outages.Reads, s.Outages.Writes}[i]; wider != nil {
			known = unionSpans(s.LoadEnd, known, wider.Outages)
		}
		var some []results.Downtime
		outside := 0.0
		unlisted := results.Overlap([2]float64{0, s.LoadEnd}, unionSpans(s.LoadEnd, g.Outages, surelyDown(s, *m))...)
		for _, at := range g.Outages {
			at = widenSpan(at, m.Outages) // in these it answered neither kind
			d := results.Downtime{
				Scope: results.OfMember, Of: m.Name, Kind: []string{"reads", "writes"}[i],
				From: at[0], Length: 1e3 * (at[1] - at[0]), Lasted: at[1] >= s.LoadEnd,
				Unable: results.Overlap(at, m.Unable...),
			}
			own := d.Length - results.Overlap(at, known...)
			if outside += own; 2*own >= d.Length || own >= 500 {
				explain(s, &d, d.From+*g.Usual/1e3, *g.Usual)
				some, unlisted = append(some, d), unlisted-d.Length
			}
		}
		if outside < 1000 {
			continue
		}
		for _, d := range some {
			d.UnlistedFor = max(0, stats.Round(unlisted, 1))
			all = append(all, d)
		}
	}
	return all
}

// surelyDown returns the member's outages, with the times of half a second or more in which it was unable to serve.
func surelyDown(s results.Summary, m results.Part) [][2]float64 {
	return unionSpans(s.LoadEnd, m.Outages, longSpans(unionSpans(s.LoadEnd, m.Unable)))
}

// unaskedMillis returns a.Unasked without the times in which the member was unable to serve anyway; 0 below a second.
func unaskedMillis(a results.Absence, unable [][2]float64) float64 {
	at := [2]float64{a.UnaskedFrom, a.UnaskedFrom + a.Unasked/1e3}
	if ms := stats.Round(a.Unasked-results.Overlap(at, unable...), 3); ms >= 1000 {
		return ms
	}
	return 0
}

// MembersDown returns how long each member was down in all, the longest first. Whether it was asked or not, it is down
// while it is unable to serve for half a second or more.
func MembersDown(s results.Summary) (all []results.MemberDown) {
	for _, m := range s.Outages.Members {
		if d := memberDown(s, m); d.Length+d.Possibly > 0 || d.Lacked != "" {
			all = append(all, d)
		}
	}
	slices.SortStableFunc(all, func(a, b results.MemberDown) int { return cmp.Compare(b.Length, a.Length) })
	return all
}

func memberDown(s results.Summary, m results.Part) results.MemberDown {
	total := func(spans [][2]float64) float64 { return results.Overlap([2]float64{0, s.LoadEnd}, spans...) }
	ends := func(spans [][2]float64) bool { return len(spans) > 0 && spans[len(spans)-1][1] >= s.LoadEnd }
	unable := longSpans(unionSpans(s.LoadEnd, m.Unable))
	sure := surelyDown(s, m)
	most := unionSpans(s.LoadEnd, sure, m.Possible)
	d := results.MemberDown{Member: m.Name, Length: total(sure), Lasted: ends(sure), PossiblyLasted: ends(most) && !ends(sure)}
	outside := d.Length // its outages; it answers no reads there either
	for i, a := range m.Absences {
		if most = append(most, a.Widest); i < len(m.Outages) { // which come first
			d.Reads, d.Unasked, outside = d.Reads+a.NoReads, d.Unasked+unaskedMillis(a, m.Unable), outside-1e3*(a.To-a.From)
		}
	}
	most = unionSpans(s.LoadEnd, most)
	d.Possibly = stats.Round(total(most)-d.Length, 3)
	if s.Outages.LocalReads && m.Reads != nil {
		d.Reads = stats.Round(d.Reads+outside, 3)
	}
	if d.Reads < 0.05 { // what is left of rounding
		d.Reads = 0
	}
	long := slices.DeleteFunc(slices.Clone(m.Outages), func(at [2]float64) bool { return at[1]-at[0] < 1 })
	if brief := d.Length - total(unionSpans(s.LoadEnd, long, unable)); brief >= 1000 {
		d.Brief = stats.Round(brief, 3)
	}
	if reads, writes := m.Reads.DownAtEnd(s.LoadEnd), m.Writes.DownAtEnd(s.LoadEnd); !d.Lasted && reads != writes {
		d.Lacked = "writes"
		if reads {
			d.Lacked = "reads"
		}
	}
	if Unprobed(s) && !ends(unable) {
		d.Lasted, d.Lacked, d.PossiblyLasted = false, "", ends(most)
	}
	return d
}

// Unprobed reports whether members received only operations under locks. Such an operation names only the member of its
// last request, and a simulated run has no prober to make up for that.
func Unprobed(s results.Summary) bool {
	return s.Outages.LockWait >= 500 && s.Links.Backend == results.Simulated
}
