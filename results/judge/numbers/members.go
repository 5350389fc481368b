package numbers

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// memberAbsences returns the outages of a member together with what faults did to it. If nobody asked the member around
// an outage, the outage is extended by the adjoining times in which the member was unable to serve. readGaps is the
// member's entry in the result of findReadGaps.
func memberAbsences(
	r *record, state *faultState, member outage.Part, unable, readGaps [][2]float64,
) (all []results.Absence) {
	longUnable := longSpans(unable)
	failing := slices.Clone(unable)
	for _, o := range slices.Concat(member.Reads.Outages, member.Reads.Possible) {
		failing = append(failing, r.span(o))
	}
	failing = unionSpans(forever, failing)
	// In the other gaps the member was just not asked.
	readGaps = slices.DeleteFunc(readGaps, func(at [2]float64) bool { return overlapSorted(at, failing) == 0 })
	for _, o := range slices.Concat(member.Outages, member.Possible) {
		at := r.span(o)
		widest := [2]float64{r.Since(o.From - o.Sooner), r.Since(o.To + o.Later)}
		for _, span := range spansTouching(longUnable, widest) {
			if o.Outage && span[0] <= at[1] && at[0] <= span[1] {
				at = [2]float64{max(widest[0], min(at[0], span[0])), min(widest[1], max(at[1], span[1]))}
			}
		}
		from := r.instantAt(at[0])
		to := r.instantAt(at[1])
		noReads := 0.0
		if readGaps != nil { // it answers none while it is unable to serve
			noReads = stats.Round(overlapSorted(r.span(o), readGaps)+1e3*(at[1]-at[0])-human.Millis(o.Length()), 3)
		}
		all = append(all, results.Absence{
			From: at[0], To: at[1], Widest: widest, Failed: r.Since(o.Failed), Unasked: human.Millis(o.Unasked),
			Kept:   human.Millis(state.noMajority.totalWithin(member.Name, from, to)),
			After:  human.Millis(state.timeSinceRejoin(member.Name, from, to)),
			Unable: overlapSorted(at, unable), NoReads: noReads,
		})
		if o.Unasked > 0 {
			all[len(all)-1].UnaskedFrom = r.Since(o.UnaskedFrom)
		}
	}
	return all
}

// findReadGaps returns, for each member that was sent reads, the spans of half a second or more in which it answered
// none. It returns nil unless members answer reads locally.
func findReadGaps(r *record, members []outage.Part) map[string][][2]float64 {
	if !r.Info.LocalReads {
		return nil
	}
	answers := map[string][]time.Duration{}
	for _, m := range members {
		if m.Reads.Asked > 0 && len(m.Outages)+len(m.Possible) > 0 {
			answers[m.Name] = []time.Duration{0, r.recordEnd}
		}
	}
	for i, o := range r.H.Rows() {
		counts := o.Stage == history.Load || o.Stage == history.Probing
		if counts && o.Kind == history.Read && o.Outcome == history.OK {
			if _, via := r.H.Hosts(i); answers[via] != nil {
				answers[via] = append(answers[via], o.Return)
			}
		}
	}
	gaps := map[string][][2]float64{}
	for member, times := range answers {
		slices.Sort(times)
		for i, to := range times[1:] {
			if to-times[i] >= time.Second/2 {
				gaps[member] = append(gaps[member], [2]float64{r.Since(times[i]), r.Since(to)})
			}
		}
	}
	return gaps
}

// addAbsence copies the details of the member's i-th outage into d, and returns the time of its first failure.
func addAbsence(s results.Summary, m *results.Part, i int, d *results.Downtime) (failed float64) {
	if i >= len(m.Absences) { // older summaries describe only the longest outage
		d.Kept = d.From == m.At[0] && m.Kept > m.Length/2
		return d.From
	}
	a := m.Absences[i]
	d.From = a.From
	d.Length = 1e3 * (a.To - a.From)
	d.Lasted = a.To >= s.LoadEnd
	d.Kept = a.Kept > d.Length/2
	if d.Kept {
		d.After = a.After
	}
	d.KeptFor = a.Kept
	d.Unasked = unaskedMillis(a, m.Unable)
	d.Unable = a.Unable
	d.Unseen = stats.Round(1e3*(a.Widest[1]-a.Widest[0])-d.Length, 3)
	// Reads were served if they worked for half a second, and for either a second or a notable share of the outage.
	servedReads := a.NoReads < min(d.Length-history.MinOutageMillis, max(results.MinPartShare*d.Length, d.Length-1000))
	if s.Outages.LocalReads && m.Reads != nil && servedReads {
		d.Kind = "writes"
	}
	return a.Failed
}

// minNotableMillis is the sum of several short outages from which they are reported.
const minNotableMillis = 1000

// singleKindOutages returns the member's outages that affected only reads or only writes. If members answer reads
// locally, addAbsence separates the kinds instead.
func singleKindOutages(s results.Summary, m *results.Part) []results.Downtime {
	if s.Outages.LocalReads || !askedOften(s, *m) {
		return nil
	}
	return append(
		kindOutages(s, m, "reads", m.Reads, s.Outages.Reads),
		kindOutages(s, m, "writes", m.Writes, s.Outages.Writes)...)
}

// kindOutages returns the member's outages of one kind of operation. g is the member's service for that kind, and ofAll
// is that of all clients. It returns nil unless the kind was down for a second in total outside the member's other
// outages and those of all clients.
func kindOutages(s results.Summary, m *results.Part, kind string, g, ofAll *results.Gap) (all []results.Downtime) {
	if g == nil || g.Usual == nil {
		return nil
	}
	known := unionSpans(s.LoadEnd, m.Outages, m.Possible, m.Unable, s.Unavailability.Total().Outages)
	if ofAll != nil {
		known = unionSpans(s.LoadEnd, known, ofAll.Outages)
	}
	injections := sync.OnceValue(func() *injectionIndex { return newInjectionIndex(s.Injections) })
	totalOutside := 0.0
	unlisted := results.Overlap([2]float64{0, s.LoadEnd}, unionSpans(s.LoadEnd, g.Outages, surelyDown(s, *m))...)
	for _, at := range g.Outages {
		at = widenSpan(at, m.Outages) // in these it answered neither kind
		d := results.Downtime{
			Scope: results.OfMember, Of: m.Name, Kind: kind,
			From: at[0], Length: 1e3 * (at[1] - at[0]), Lasted: at[1] >= s.LoadEnd,
			Unable: overlapSorted(at, m.Unable),
		}
		outside := d.Length - overlapSorted(at, known)
		totalOutside += outside
		if 2*outside >= d.Length || outside >= history.MinOutageMillis {
			injections().explain(s, &d, d.From+*g.Usual/1e3, *g.Usual)
			all = append(all, d)
			unlisted -= d.Length
		}
	}
	if totalOutside < minNotableMillis {
		return nil
	}
	for i := range all {
		all[i].UnlistedFor = max(0, stats.Round(unlisted, 1))
	}
	return all
}

// surelyDown returns the union of the member's outages and the spans of at least half a second in which it was unable
// to serve.
func surelyDown(s results.Summary, m results.Part) [][2]float64 {
	return unionSpans(s.LoadEnd, m.Outages, longSpans(unionSpans(s.LoadEnd, m.Unable)))
}

// unaskedMillis returns a.Unasked without the times in which the member was unable to serve anyway. It returns 0 if
// less than a second remains.
func unaskedMillis(a results.Absence, unable [][2]float64) float64 {
	at := [2]float64{a.UnaskedFrom, a.UnaskedFrom + a.Unasked/1e3}
	if ms := stats.Round(a.Unasked-overlapSorted(at, unable), 3); ms >= minPauseMillis {
		return ms
	}
	return 0
}

// MembersDown returns each member's total downtime, the longest first. A member that is unable to serve for half a
// second or more counts as down, whether or not it was asked.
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
	reachesEnd := func(spans [][2]float64) bool { return len(spans) > 0 && spans[len(spans)-1][1] >= s.LoadEnd }
	unable := longSpans(unionSpans(s.LoadEnd, m.Unable))
	sure := surelyDown(s, m)
	possible := unionSpans(s.LoadEnd, sure, m.Possible)
	d := results.MemberDown{
		Member: m.Name, Length: total(sure),
		Lasted: reachesEnd(sure), PossiblyLasted: reachesEnd(possible) && !reachesEnd(sure),
	}
	outside := d.Length // the downtime outside its outages, in which it answers no reads either
	for i, a := range m.Absences {
		possible = append(possible, a.Widest)
		if i < len(m.Outages) { // outages come first among the absences
			d.Reads += a.NoReads
			d.Unasked += unaskedMillis(a, m.Unable)
			outside -= 1e3 * (a.To - a.From)
		}
	}
	possible = unionSpans(s.LoadEnd, possible)
	d.Possibly = stats.Round(total(possible)-d.Length, 3)
	if s.Outages.LocalReads && m.Reads != nil {
		d.Reads = stats.Round(d.Reads+outside, 3)
	}
	if d.Reads < 0.05 { // a rounding error
		d.Reads = 0
	}
	long := slices.DeleteFunc(slices.Clone(m.Outages), func(at [2]float64) bool { return at[1]-at[0] < 1 })
	if brief := d.Length - total(unionSpans(s.LoadEnd, long, unable)); brief >= minNotableMillis {
		d.Brief = stats.Round(brief, 3)
	}
	if reads, writes := m.Reads.DownAtEnd(s.LoadEnd), m.Writes.DownAtEnd(s.LoadEnd); !d.Lasted && reads != writes {
		d.Lacked = "writes"
		if reads {
			d.Lacked = "reads"
		}
	}
	if hasOnlyLockedOps(s) && !reachesEnd(unable) {
		d.Lasted, d.Lacked, d.PossiblyLasted = false, "", reachesEnd(possible)
	}
	return d
}

// hasOnlyLockedOps reports whether members received only operations under locks. Such an operation names only the member of its
// last request, and a simulated run has no prober to make up for that.
func hasOnlyLockedOps(s results.Summary) bool {
	return s.Outages.LockWait >= history.MinOutageMillis && s.Links.Backend == results.Simulated
}
