package numbers

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// service returns the service of all clients and members. It caches the result.
func (r *Reading) service() outage.Parts {
	if r.served == nil {
		r.served = new(r.judgeService(false))
	}
	return *r.served
}

// WithLockWaits returns the outages of all clients together if waits for locks count as downtime, the longest first.
func (r *Reading) WithLockWaits(s results.Summary) []results.Downtime {
	all := DowntimesOf(s, results.OfAll, results.PartGap{Gap: r.gap(r.judgeService(true).All.Service)})
	all = slices.DeleteFunc(all, func(d results.Downtime) bool { return d.Possibly })
	slices.SortStableFunc(all, func(a, b results.Downtime) int { return cmp.Compare(b.Length, a.Length) })
	return all
}

// judgeService returns the service of all parts. If waits is true, time spent waiting for a lock counts as latency.
func (r *Reading) judgeService(waits bool) outage.Parts {
	w := outage.Window{Begin: r.load0, Fault: r.LoadEnd, End: r.LoadEnd}
	if r.FaultFrom >= 0 {
		w.Fault = r.FaultFrom
	}
	load := outage.NewLoad(outage.Config{
		Regions: r.Info.Regions, LocalReads: r.Info.LocalReads, Closed: r.Info.InFlight > 0, Fronted: r.Info.Fronted,
	})
	for _, stage := range []history.Stage{history.Load, history.Probing} {
		for _, o := range r.H.In(stage) {
			if waits { // o is overwritten by the next
				o.Waited = 0
			}
			load.Add(o)
		}
	}
	for member, spans := range r.statusSilences() {
		if r.Info.Fronted { // the server beside a dead member may use the others
			break
		}
		for _, s := range spans {
			load.Down(member, s.From, s.To)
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
		if o.Stage == history.Load && o.Outcome == history.OK && !o.Plain() && (r.FaultFrom < 0 || o.Return < r.FaultFrom) {
			if op := r.H.At(i); op.Lock != "" {
				took = append(took, o.Latency()-op.Waited)
			}
		}
	}
	if took == nil {
		return 0
	}
	return Millis(stats.Quantile(stats.Ordered(took), 0.5))
}

// Rare returns "writes" or "reads" if that kind had no outage but was too rare to tell: its minimum outage length is
// more than twice that of all operations. Otherwise it returns "".
func (r *Reading) Rare() string {
	all := r.service().All
	for i, k := range []outage.Service{all.Writes, all.Reads} {
		if k.Asked > 0 && len(k.Outages)+len(k.Possible) == 0 && k.Floor > 2*all.Floor && k.TooRare(k.Longest.Length()) {
			return []string{"writes", "reads"}[i]
		}
	}
	return ""
}

// span returns when the stretch began and ended, in seconds since the start of the load.
func (r *Reading) span(s outage.Stretch) [2]float64 {
	return [2]float64{r.Since(s.From), r.Since(s.To)}
}

// gap returns what a summary says of the service of a part; nil where nothing was asked.
func (r *Reading) gap(s outage.Service) *results.Gap {
	if s.Asked == 0 {
		return nil
	}
	g := &results.Gap{
		Length: Millis(s.Longest.Length()), At: r.span(s.Longest), Lasted: s.Longest.Open,
		Usual: new(Millis(s.Floor)), Down: Millis(s.Down()), Outages: [][2]float64{},
	}
	for _, o := range s.Outages {
		if g.Outages = append(g.Outages, r.span(o)); !s.OfMember {
			g.Answered = append(g.Answered, stats.Round(float64(o.Acked)/float64(o.Due), 6))
		}
	}
	for _, o := range s.Possible {
		g.Possible = append(g.Possible, r.span(o))
	}
	for _, o := range slices.Concat(s.Outages, s.Possible) {
		if o.Idle+o.Unseen > 0 {
			g.Pauses = append(g.Pauses, results.Pause{From: r.Since(o.From), In: Millis(o.Idle), Before: Millis(o.Unseen)})
		}
	}
	return g
}

// slowMedian returns the median latency, in milliseconds, of the operations due between the last outage and the heal.
// It returns nil unless nearly all of them took at least the minimum outage length: the store was slow, but not down.
func (r *Reading) slowMedian(all outage.Service) *float64 {
	from := r.FaultFrom
	if n := len(all.Outages); n > 0 {
		from = max(from, all.Outages[n-1].To)
	}
	var took []time.Duration
	quick := 0
	for i, o := range r.H.Rows() {
		if o.Stage != history.Load || o.Outcome != history.OK || r.FaultFrom < 0 || o.Due < from || o.Due >= min(r.faultTo, r.LoadEnd) {
			continue
		}
		latency := o.Latency()
		if !o.Plain() {
			latency -= r.H.At(i).Waited // it waited for other clients, not for the store
		}
		if took = append(took, latency); latency >= all.Floor {
			continue
		}
		if quick++; quick > r.H.Len()/quickOpRatio {
			return nil
		}
	}
	if len(took) < minSlowOps || quick > len(took)/quickOpRatio {
		return nil
	}
	took = stats.Ordered(took)
	return new(Millis(stats.Quantile(took, 0.5)))
}

// quickOpRatio limits the quick operations of a slow store to one in this many.
const quickOpRatio = 20

// minSlowOps is how many operations it takes to show that all are slow.
const minSlowOps = 20

// faultImpact is what a fault did to the service.
type faultImpact struct {
	outage.Stretch
	took             time.Duration // to recover; at least that long if the stretch is an outage without an end
	there, heal, own bool          // own: the fault caused the stretch
}

func (r *Reading) unavailability(parts outage.Parts) results.Unavailability {
	n, all := len(r.strikes), parts.All
	u := results.Unavailability{Outages: []results.Outage{}, TTR: make([]*float64, n), Censored: make([]bool, n), Recoveries: make([]results.Recovery, n)}
	if !r.Loaded || all.Asked == 0 { // without requests, silence shows nothing
		return u
	}
	total := r.gap(all.Service)
	u.LongestGap, u.Gap, u.Lasted, u.Usual, u.Down, u.Possible = total.Length, total.At, total.Lasted, total.Usual, total.Down, total.Possible
	u.Pauses = total.Pauses
	slow := func(kind string, of outage.Service) {
		for _, x := range of.Slow {
			share := func(n int) float64 { return stats.Round(float64(n)/float64(x.Due), 6) }
			u.Slow = append(u.Slow, results.SlowGap{Kind: kind, At: r.span(x), Answered: share(x.Acked), Lost: share(x.Lost)})
		}
	}
	if r.Info.LocalReads {
		slow("writes", all.Writes)
		slow("reads", all.Reads)
	} else {
		slow("", all.Service)
	}
	faults, place := r.faults()
	index := newFaultIndex(faults)
	for _, o := range all.Outages {
		out := results.Outage{At: r.span(o), Lasted: o.Open, Answered: stats.Round(float64(o.Acked)/float64(o.Due), 6)}
		if c := index.causeOf(o, all.Floor); c.Fault >= 0 {
			out.Strike, out.Heal = new(place[c.Fault]), c.Heal
		}
		u.Outages = append(u.Outages, out)
	}
	whole := make([]results.Downtime, len(u.Outages))
	for i, o := range u.Outages {
		whole[i] = results.Downtime{Scope: results.OfAll, From: o.At[0], Length: 1e3 * (o.At[1] - o.At[0])}
		if r.Info.LocalReads {
			whole[i].Kind = "writes"
		}
	}
	for i, shares := range r.sharesByMember(whole) {
		u.Outages[i].Through = dominantMember(shares)
	}
	u.Answered = r.answeredShare(all.Outages)
	for i, f := range r.faultImpacts(parts, index) {
		if f.there {
			at := place[i]
			u.Recoveries[at], u.TTR[at], u.Censored[at] = r.recovery(f, r.strikes[at], r.state.strikes[at], all.Floor)
		}
	}
	return u
}

// faults is Faults on the record's own time axis. A heal after the load caused nothing in it.
func (r *Reading) faults() (faults []outage.Fault, place []int) {
	faults, place = Faults(r.strikes)
	for i := range faults {
		if faults[i].Acted += r.load0; faults[i].Felled > 0 {
			faults[i].Felled += r.load0
		}
		if healed := faults[i].Healed; healed < r.LoadEnd-r.load0 {
			faults[i].Healed += r.load0
		} else {
			faults[i].Healed = outage.Never
		}
	}
	return faults, place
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
		if o.Stage == history.Load && !o.Serializable() && o.Due >= from && o.Due < to {
			due++
			if o.Outcome == history.OK {
				ok++
			}
		}
	}
	return new(stats.Round(float64(ok)/float64(max(1, due)), 6))
}

// longestStretches returns, for each fault, the longest stretch that ended after it acted and before the next did.
func longestStretches(faults []outage.Fault, all outage.Part) []outage.Stretch {
	next, longest := 0, make([]outage.Stretch, len(faults))
	for s := range all.Stretches() {
		for next < len(faults) && faults[next].Acted < s.To {
			next++
		}
		if next > 0 && outage.Longer(s, longest[next-1]) {
			longest[next-1] = s
		}
	}
	return longest
}

// faultImpacts returns, for each fault, the longest outage that it caused or prolonged. An outage that outlasted the
// load takes precedence. For a fault without an outage, it returns the longest stretch that ended after the fault acted
// and before the next one did.
func (r *Reading) faultImpacts(parts outage.Parts, index *faultIndex) []faultImpact {
	faults, outages := index.faults, parts.All.Outages
	all, own, longest := make([]faultImpact, len(faults)), slices.Clone(parts.All.Outages), longestStretches(faults, parts.All)
	for _, s := range longest {
		if s.Length() > 0 && !s.Outage {
			own = append(own, s)
		}
	}
	for _, s := range own {
		if c := index.causeOf(s, parts.All.Floor); c.Fault >= 0 {
			f, most := faultImpact{s, s.To - c.Since, true, c.Heal, true}, all[c.Fault]
			longer := f.took > most.took
			if !s.Outage { // it counts as it is, after all outages
				longer = outage.Longer(s, most.Stretch)
			} else if s.Open { // it is the last, and service did not come back, however long others were
				f.took, longer = max(f.took, most.took), true
			}
			if longer {
				all[c.Fault] = f
			}
		}
	}
	for i := len(faults) - 1; i >= 0; i-- {
		own := all[i].Outage
		if !all[i].there {
			if longest[i].Length() == 0 && i+1 < len(faults) {
				longest[i] = longest[i+1] // they acted at almost the same time
			}
			all[i] = faultImpact{Stretch: longest[i], took: longest[i].Length(), there: longest[i].Length() > 0}
		}
		if n := sort.Search(len(outages), func(j int) bool { return outages[j].To > faults[i].Acted }); n < len(outages) {
			o := outages[n]
			longer := !own || (!all[i].Open && o.From != all[i].From && o.To-faults[i].Acted > all[i].took)
			if o.From < faults[i].Acted && longer {
				all[i] = faultImpact{Stretch: o, took: o.To - faults[i].Acted, there: true}
			}
		}
	}
	return all
}

// recovery returns how service came back after a fault, and the time to recover. censored is true if it never did.
func (r *Reading) recovery(f faultImpact, k results.Strike, did *faultEffect, floor time.Duration) (back results.Recovery, ttr *float64, censored bool) {
	healed := outage.Never
	if k.Healed != nil {
		healed = r.at(*k.Healed)
	}
	cause := r.at(*k.Acted)
	if f.heal {
		cause = healed
	}
	back = results.Recovery{
		Kind: results.RecoveredInFault, Gap: new(r.span(f.Stretch)), Took: new(Millis(f.took)),
		Prolonged: !f.own && f.Outage,
	}
	switch {
	case f.Open && f.Outage, f.Open && f.Length() >= floor/3 && f.From-cause <= floor:
		// No ordinary wait is this long. A short wait long after the fault says nothing about the fault.
		back.Kind = results.NotRecovered
		return back, nil, true
	case !f.Outage:
		back.Kind, back.Took = results.RecoveredNoOutage, new(Millis(f.Length()))
	case f.heal:
		back.Kind, back.AfterHeal = results.RecoveredFromHeal, back.Took // which may have begun long after the heal
	case f.To > healed && !r.recoveredWithoutHeal(k, f.To, did):
		back.Kind, back.AfterHeal = results.RecoveredAfterHeal, new(Millis(f.To-healed))
	}
	return back, back.Took, false
}

// leaderDetectionLag is how long it may take to observe a new leader.
const leaderDetectionLag = 250 * time.Millisecond

// recoveredWithoutHeal reports whether the service that came back at the given time came from members that kept a
// majority under the fault. For a fault that acted on neither members nor links, it reports whether the leader changed.
func (r *Reading) recoveredWithoutHeal(k results.Strike, at time.Duration, did *faultEffect) bool {
	leader := r.leaderAt(at + leaderDetectionLag)
	switch {
	case did == nil || !did.acted:
		return leader != r.leaderAt(r.at(*k.Acted))
	case r.Info.Leaderless || leader == "":
		return len(did.couldServe) > 0
	}
	return slices.Contains(did.couldServe, leader)
}

// stretches returns the service in two periods. inFault runs from the first fault to the last heal, or to the end of
// the load if that is earlier. atHeal runs from the last heal to the end of the load, and also counts leader changes
// while the cluster settles. Both are nil if no fault was injected. atHeal is nil if the last heal did not precede the
// end of the load.
func (r *Reading) stretches(parts outage.Parts, l results.Leaders) (inFault, atHeal *results.Stretch) {
	if !r.Loaded || r.FaultFrom < 0 {
		return nil, nil
	}
	var during, after outage.Stretch
	to := min(r.faultTo, r.LoadEnd)
	for s := range parts.All.Stretches() {
		if part := s; s.To > r.FaultFrom && s.From < to {
			if part.Open, part.To = s.Open || s.To > to, min(s.To, to); part.Length() > during.Length() {
				during = part
			}
		}
		if s.From = max(s.From, r.faultTo); s.Length() > after.Length() {
			after = s
		}
	}
	stretch := func(s outage.Stretch, from, to time.Duration, changes int) *results.Stretch {
		return &results.Stretch{
			LongestGap: Millis(s.Length()), Lasted: s.Open && s.Length() > r.Info.ElectionTimeout, Changes: changes,
			Unasked: s.Length() == 0 && !r.anyOpDue(from, to),
		}
	}
	inFault = stretch(during, r.FaultFrom, to, changesBetween(l, r.Since(r.FaultFrom), r.Since(r.faultTo)))
	if r.faultTo < r.LoadEnd {
		atHeal = stretch(after, r.faultTo, r.LoadEnd, changesBetween(l, r.Since(r.faultTo), forever))
	}
	return inFault, atHeal
}

// anyOpDue reports whether an operation of the load became due in that time.
func (r *Reading) anyOpDue(from, to time.Duration) bool {
	for _, o := range r.H.Rows() {
		if o.Stage == history.Load && o.Due >= from && o.Due < to {
			return true
		}
	}
	return false
}
