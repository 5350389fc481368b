package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// gapOf converts the service of a part to its form in a summary. It returns nil if the part had no operations.
func gapOf(r *record, s outage.Service) *results.Gap {
	if s.Asked == 0 {
		return nil
	}
	g := &results.Gap{
		Length: human.Millis(s.Longest.Length()), At: r.span(s.Longest), Lasted: s.Longest.Open,
		Usual: new(human.Millis(s.Floor)), Down: human.Millis(s.Down()), Outages: [][2]float64{},
	}
	for _, o := range s.Outages {
		g.Outages = append(g.Outages, r.span(o))
		if !s.OfMember {
			g.Answered = append(g.Answered, shareOfDue(o.Acked, o))
		}
	}
	for _, o := range s.Possible {
		g.Possible = append(g.Possible, r.span(o))
	}
	for _, o := range slices.Concat(s.Outages, s.Possible) {
		if o.Idle+o.Unseen > 0 {
			g.Pauses = append(g.Pauses, results.Pause{
				From: r.Since(o.From), In: human.Millis(o.Idle), Before: human.Millis(o.Unseen),
			})
		}
	}
	return g
}

// slowMedian returns the median latency, in milliseconds, of the operations due between the last outage and the heal.
// It returns nil unless nearly all of them took at least the minimum outage length: the store was slow, but not down.
func slowMedian(r *record, window faultWindow, outcomes *opOutcomes, all outage.Service) *float64 {
	if window.FaultFrom < 0 {
		return nil
	}
	from := window.FaultFrom
	to := min(window.faultTo, r.LoadEnd)
	if n := len(all.Outages); n > 0 {
		from = max(from, all.Outages[n-1].To)
	}
	var took []time.Duration
	quick := 0
	for i, o := range r.H.Rows() {
		within := from <= o.Due && o.Due < to
		if o.Stage != history.Load || !within || !outcomes.Acknowledged(i, o) {
			continue
		}
		latency := o.Latency()
		if !o.Plain() {
			latency -= r.H.At(i).Waited // it waited for other clients, not for the store
		}
		took = append(took, latency)
		if latency < all.Floor {
			quick++
		}
		if quick > r.H.Len()/quickOpRatio { // too many, whatever follows
			return nil
		}
	}
	if len(took) < minSlowOps || quick > len(took)/quickOpRatio {
		return nil
	}
	took = stats.Ordered(took)
	return new(human.Millis(stats.Quantile(took, 0.5)))
}

// quickOpRatio limits the quick operations of a slow store to one in this many.
const quickOpRatio = 20

// minSlowOps is how many operations it takes to show that all are slow.
const minSlowOps = 20

// overallUnavailability returns the outages of all clients together, and the recovery from each fault.
func overallUnavailability(
	r *record, injected *injectionLog, cluster *clusterState, parts outage.Parts,
) results.Unavailability {
	n := len(injected.injections)
	all := parts.All
	u := results.Unavailability{
		Outages: []results.Outage{},
		TTR:     make([]*float64, n), Censored: make([]bool, n), Recoveries: make([]results.Recovery, n),
	}
	if !r.Loaded || all.Asked == 0 { // without requests, silence shows nothing
		return u
	}
	total := gapOf(r, all.Service)
	u.LongestGap = total.Length
	u.Gap = total.At
	u.Lasted = total.Lasted
	u.Usual = total.Usual
	u.Down = total.Down
	u.Possible = total.Possible
	u.Pauses = total.Pauses
	if r.Info.LocalReads {
		u.Slow = append(slowGaps(r, "writes", all.Writes), slowGaps(r, "reads", all.Reads)...)
	} else {
		u.Slow = slowGaps(r, "", all.Service)
	}
	faults, injectionOf := injected.faults()
	index := newFaultIndex(faults)
	for _, o := range all.Outages {
		out := results.Outage{At: r.span(o), Lasted: o.Open, Answered: shareOfDue(o.Acked, o)}
		if c := index.causeOf(o, all.Floor); c.Fault >= 0 {
			out.Injection = new(injectionOf[c.Fault])
			out.Heal = c.Heal
		}
		u.Outages = append(u.Outages, out)
	}
	addDominantMembers(r, u.Outages)
	u.Answered = answeredShare(r.H, all.Outages)
	for i, impact := range faultImpacts(parts, index) {
		if k := injectionOf[i]; impact.found {
			u.Recoveries[k], u.TTR[k], u.Censored[k] = recoveryFrom(
				r, cluster.timeline, impact, injected.injections[k], cluster.state.effects[k], all.Floor)
		}
	}
	return u
}

// shareOfDue returns n as a share of the operations that became due in the stretch.
func shareOfDue(n int, s outage.Stretch) float64 { return stats.Round(float64(n)/float64(s.Due), 6) }

// slowGaps returns the stretches in which the service for that kind of operation was slow, but not down.
func slowGaps(r *record, kind string, service outage.Service) (gaps []results.SlowGap) {
	for _, s := range service.Slow {
		gaps = append(gaps, results.SlowGap{
			Kind: kind, At: r.span(s), Answered: shareOfDue(s.Acked, s), Lost: shareOfDue(s.Lost, s),
		})
	}
	return gaps
}

// addDominantMembers sets Through on each outage in which nearly all operations were sent to one member. A client
// that waits for a dead member sends nothing, so operations that name no member do not count.
func addDominantMembers(r *record, outages []results.Outage) {
	downtimes := make([]results.Downtime, len(outages))
	for i, o := range outages {
		downtimes[i] = results.Downtime{Scope: results.OfAll, From: o.At[0], Length: 1e3 * (o.At[1] - o.At[0])}
		if r.Info.LocalReads {
			downtimes[i].Kind = "writes"
		}
	}
	for i, shares := range sharesByMember(r, downtimes) {
		named := 1 - shares[""]
		delete(shares, "")
		for member := range shares {
			shares[member] /= named
		}
		outages[i].Through = dominantMember(shares)
	}
}

// answeredShare returns the share of operations that were eventually acknowledged, of those due from the first outage
// to the last. It returns nil if less than a third were acknowledged during the outages themselves, because their
// length then describes them well.
func answeredShare(h *history.History, outages []outage.Stretch) *float64 {
	due := 0
	ok := 0
	for _, o := range outages {
		due = due + o.Due
		ok = ok + o.Acked
	}
	if 3*ok < due || due == 0 {
		return nil
	}
	from := outages[0].From
	to := outages[len(outages)-1].To
	due = 0
	ok = 0
	for _, o := range h.Rows() {
		within := from <= o.Due && o.Due < to
		if within && o.Stage == history.Load && !o.Serializable() {
			due++
			if o.Outcome == history.OK {
				ok++
			}
		}
	}
	return new(stats.Round(float64(ok)/float64(max(1, due)), 6))
}
