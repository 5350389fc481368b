package numbers

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// service returns the service of all clients and members. It caches the result.
func (r *Reading) service() outage.Parts {
	if r.cachedService == nil {
		r.cachedService = new(r.judgeService(r.newLoad(), func(*history.Op) bool { return true }))
	}
	return *r.cachedService
}

// WithLockWaits returns the outages of all clients together if waits for locks count as downtime, the longest first.
func (r *Reading) WithLockWaits(s results.Summary) []results.Downtime {
	service := r.judgeService(r.newLoad(), func(o *history.Op) bool {
		o.Waited = 0
		return true
	})
	all := downtimesOf(s, results.OfAll, results.PartGap{Gap: r.gap(service.All.Service)})
	all = slices.DeleteFunc(all, func(d results.Downtime) bool { return d.Possibly })
	slices.SortStableFunc(all, func(a, b results.Downtime) int { return cmp.Compare(b.Length, a.Length) })
	return all
}

func (r *Reading) newLoad() *outage.Load {
	return outage.NewLoad(outage.Config{
		Regions: r.Info.Regions, LocalReads: r.Info.LocalReads, Closed: r.Info.InFlight > 0, Fronted: r.Info.Fronted,
		Transit: r.transit,
	})
}

// judgeService fills an empty load, and returns the service of all parts. admit gets a copy of each operation, which it
// may change, and reports whether it counts.
func (r *Reading) judgeService(load *outage.Load, admit func(*history.Op) bool) outage.Parts {
	w := outage.Window{Begin: min(r.measuredFrom(), r.LoadEnd), Fault: r.LoadEnd, End: r.LoadEnd}
	if r.FaultFrom >= 0 {
		w.Fault = r.FaultFrom
	}
	for _, stage := range []history.Stage{history.Load, history.Probing} {
		for _, o := range r.H.In(stage) {
			if admit(o) {
				load.Add(o)
			}
		}
	}
	if !r.Info.Fronted { // the server beside a dead member may use the others
		for member, spans := range r.statusSilences() {
			for _, s := range spans {
				load.Down(member, s.From, s.To)
			}
		}
	}
	return load.Parts(w)
}

// TooRare reports whether operations were too rare to tell whether service was down. gap is the longest gap, in
// milliseconds, of a run that had no outage.
func (r *Reading) TooRare(gap float64) bool { return r.service().All.TooRare(duration(gap / 1e3)) }

// LockTime returns the median latency of operations under a lock before any fault, in milliseconds, or 0 if there were
// none. Such an operation takes four or more requests, so a gap of that length is normal.
func (r *Reading) LockTime() float64 {
	var took []time.Duration
	for i, o := range r.H.Rows() {
		inBaseline := o.Stage == history.Load && (r.FaultFrom < 0 || o.Return < r.FaultFrom)
		if inBaseline && o.Outcome == history.OK && !o.Plain() {
			if op := r.H.At(i); op.Lock != "" {
				took = append(took, o.Latency()-op.Waited)
			}
		}
	}
	if took == nil {
		return 0
	}
	return human.Millis(stats.Quantile(stats.Ordered(took), 0.5))
}

// Rare returns "writes" or "reads" if that kind had no outage but was too rare to tell: its minimum outage length is
// more than twice that of all operations. Otherwise it returns "".
func (r *Reading) Rare() string {
	all := r.service().All
	tooRare := func(kind outage.Service) bool {
		noOutage := kind.Asked > 0 && len(kind.Outages)+len(kind.Possible) == 0
		return noOutage && kind.Floor > 2*all.Floor && kind.TooRare(kind.Longest.Length())
	}
	switch {
	case tooRare(all.Writes):
		return "writes"
	case tooRare(all.Reads):
		return "reads"
	}
	return ""
}

// span returns when the stretch began and ended, in seconds since the start of the load.
func (r *Reading) span(s outage.Stretch) [2]float64 {
	return [2]float64{r.Since(s.From), r.Since(s.To)}
}

// gap converts the service of a part to its form in a summary. It returns nil if the part had no operations.
func (r *Reading) gap(s outage.Service) *results.Gap {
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
func (r *Reading) slowMedian(all outage.Service) *float64 {
	if r.FaultFrom < 0 {
		return nil
	}
	from, to := r.FaultFrom, min(r.faultTo, r.LoadEnd)
	if n := len(all.Outages); n > 0 {
		from = max(from, all.Outages[n-1].To)
	}
	var took []time.Duration
	quick := 0
	for i, o := range r.H.Rows() {
		within := from <= o.Due && o.Due < to
		if o.Stage != history.Load || !within || !r.Acknowledged(i, o) {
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

// unavailability returns the outages of all clients together, and the recovery from each fault.
func (r *Reading) unavailability(parts outage.Parts) results.Unavailability {
	n, all := len(r.strikes), parts.All
	u := results.Unavailability{
		Outages: []results.Outage{},
		TTR:     make([]*float64, n), Censored: make([]bool, n), Recoveries: make([]results.Recovery, n),
	}
	if !r.Loaded || all.Asked == 0 { // without requests, silence shows nothing
		return u
	}
	total := r.gap(all.Service)
	u.LongestGap, u.Gap, u.Lasted = total.Length, total.At, total.Lasted
	u.Usual, u.Down, u.Possible, u.Pauses = total.Usual, total.Down, total.Possible, total.Pauses
	if r.Info.LocalReads {
		u.Slow = append(r.slowGaps("writes", all.Writes), r.slowGaps("reads", all.Reads)...)
	} else {
		u.Slow = r.slowGaps("", all.Service)
	}
	faults, strikeOf := r.faults()
	index := newFaultIndex(faults)
	for _, o := range all.Outages {
		out := results.Outage{At: r.span(o), Lasted: o.Open, Answered: shareOfDue(o.Acked, o)}
		if c := index.causeOf(o, all.Floor); c.Fault >= 0 {
			out.Strike, out.Heal = new(strikeOf[c.Fault]), c.Heal
		}
		u.Outages = append(u.Outages, out)
	}
	r.addDominantMembers(u.Outages)
	u.Answered = r.answeredShare(all.Outages)
	for i, impact := range r.faultImpacts(parts, index) {
		if k := strikeOf[i]; impact.found {
			u.Recoveries[k], u.TTR[k], u.Censored[k] = r.recovery(impact, r.strikes[k], r.state.effects[k], all.Floor)
		}
	}
	return u
}

// shareOfDue returns n as a share of the operations that became due in the stretch.
func shareOfDue(n int, s outage.Stretch) float64 { return stats.Round(float64(n)/float64(s.Due), 6) }

// slowGaps returns the stretches in which the service for that kind of operation was slow, but not down.
func (r *Reading) slowGaps(kind string, service outage.Service) (gaps []results.SlowGap) {
	for _, s := range service.Slow {
		gaps = append(gaps, results.SlowGap{
			Kind: kind, At: r.span(s), Answered: shareOfDue(s.Acked, s), Lost: shareOfDue(s.Lost, s),
		})
	}
	return gaps
}

// addDominantMembers sets Through on each outage in which nearly all operations were sent to one member. A client
// that waits for a dead member sends nothing, so operations that name no member do not count.
func (r *Reading) addDominantMembers(outages []results.Outage) {
	downtimes := make([]results.Downtime, len(outages))
	for i, o := range outages {
		downtimes[i] = results.Downtime{Scope: results.OfAll, From: o.At[0], Length: 1e3 * (o.At[1] - o.At[0])}
		if r.Info.LocalReads {
			downtimes[i].Kind = "writes"
		}
	}
	for i, shares := range r.sharesByMember(downtimes) {
		named := 1 - shares[""]
		delete(shares, "")
		for member := range shares {
			shares[member] /= named
		}
		outages[i].Through = dominantMember(shares)
	}
}

// faults is like Faults, with times since the run's epoch. A heal after the load causes no outage, so it is omitted.
func (r *Reading) faults() (faults []outage.Fault, indexes []int) {
	faults, indexes = Faults(r.strikes)
	for i := range faults {
		faults[i].Acted += r.loadStart
		if faults[i].Felled > 0 {
			faults[i].Felled += r.loadStart
		}
		if healed := faults[i].Healed; healed < r.LoadEnd-r.loadStart {
			faults[i].Healed += r.loadStart
		} else {
			faults[i].Healed = outage.Never
		}
	}
	return faults, indexes
}

// answeredShare returns the share of operations that were eventually acknowledged, of those due from the first outage
// to the last. It returns nil if less than a third were acknowledged during the outages themselves, because their
// length then describes them well.
func (r *Reading) answeredShare(outages []outage.Stretch) *float64 {
	due, ok := 0, 0
	for _, o := range outages {
		due, ok = due+o.Due, ok+o.Acked
	}
	if 3*ok < due || due == 0 {
		return nil
	}
	from, to := outages[0].From, outages[len(outages)-1].To
	due, ok = 0, 0
	for _, o := range r.H.Rows() {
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
