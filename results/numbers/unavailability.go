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

// service judges the load of all clients and members, once.
func (r *Reading) service() outage.Parts {
	if r.served == nil {
		r.served = new(r.judged(false))
	}
	return *r.served
}

// WithLockWaits returns the outages that all clients have if the waits for each other's locks count, the longest first.
func (r *Reading) WithLockWaits(s results.Summary) []results.Downtime {
	all := DowntimesOf(s, results.OfAll, results.PartGap{Gap: r.gap(r.judged(true).All.Service)})
	all = slices.DeleteFunc(all, func(d results.Downtime) bool { return d.Possibly })
	slices.SortStableFunc(all, func(a, b results.Downtime) int { return cmp.Compare(b.Length, a.Length) })
	return all
}

// judged returns the service of all parts, with or without the time for which operations waited for a lock.
func (r *Reading) judged(waits bool) outage.Parts {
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
	for member, spans := range r.down() {
		if r.Info.Fronted { // the server beside a dead member may use the others
			break
		}
		for _, s := range spans {
			load.Down(member, s.From, s.To)
		}
	}
	return load.Parts(w)
}

// TooRare reports whether operations were too rare to tell whether service was down, though the longest gap, of so
// many milliseconds, is no outage.
func (r *Reading) TooRare(gap float64) bool { return r.service().All.TooRare(duration(gap / 1e3)) }

// LockTime returns the median milliseconds that the four or more requests of an operation under a lock took before any
// fault; 0 without such operations. A gap of that length is no sign of trouble.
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

// Rare returns "writes" or "reads" if these had no outage, and were too rare to tell: one of theirs would have had to
// last more than twice as long as one of all operations. Else it returns "".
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

// late returns the median latency of the operations that became due between the last outage and the heal,
// in milliseconds, where nearly all of them took longer than an outage is at least: slow, but not down.
func (r *Reading) late(all outage.Service) *float64 {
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
			latency -= r.H.At(i).Waited // for others, not for the store
		}
		if took = append(took, latency); latency >= all.Floor {
			continue
		}
		if quick++; quick > r.H.Len()/rarely {
			return nil
		}
	}
	if len(took) < fewLate || quick > len(took)/rarely {
		return nil
	}
	took = stats.Ordered(took)
	return new(Millis(stats.Quantile(took, 0.5)))
}

// rarely is one in how many operations may be quick where nearly all are late.
const rarely = 20

// fewLate is how many operations show at least that every one is slow.
const fewLate = 20

// A felt is what a strike did to the service.
type felt struct {
	outage.Stretch
	took             time.Duration // to recover; at least that long if the stretch is an outage without an end
	there, heal, own bool          // own: it belongs to the strike
}

func (r *Reading) unavailability(parts outage.Parts) results.Unavailability {
	n, all := len(r.strikes), parts.All
	u := results.Unavailability{Outages: []results.Outage{}, TTR: make([]*float64, n), Censored: make([]bool, n), Recoveries: make([]results.Recovery, n)}
	if !r.Loaded || all.Asked == 0 { // silence is only silence where someone asked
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
	for i, shares := range r.sentTo(whole) {
		u.Outages[i].Through = nearlyAll(shares)
	}
	u.Answered = r.answered(all.Outages)
	for i, f := range r.felt(parts, index) {
		if f.there {
			at := place[i]
			u.Recoveries[at], u.TTR[at], u.Censored[at] = r.recovery(f, r.strikes[at], r.force.strikes[at], all.Floor)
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

// answered returns the share of the operations due from the first outage to the last that was ever
// acknowledged; nil where hardly any was in the outages themselves, which then lasted as long as they did.
func (r *Reading) answered(outages []outage.Stretch) *float64 {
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

// longestOf returns, for each fault, the longest stretch that ended after it acted and before the next did.
func longestOf(faults []outage.Fault, all outage.Part) []outage.Stretch {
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

// felt returns, for each fault, the longest outage that belongs to it or that it prolonged, or the one that had not
// ended when the load did; where there is none, the longest stretch that ended after it acted and before the next did.
func (r *Reading) felt(parts outage.Parts, index *faultIndex) []felt {
	faults, outages := index.faults, parts.All.Outages
	all, own, longest := make([]felt, len(faults)), slices.Clone(parts.All.Outages), longestOf(faults, parts.All)
	for _, s := range longest {
		if s.Length() > 0 && !s.Outage {
			own = append(own, s)
		}
	}
	for _, s := range own {
		if c := index.causeOf(s, parts.All.Floor); c.Fault >= 0 {
			f, most := felt{s, s.To - c.Since, true, c.Heal, true}, all[c.Fault]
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
			all[i] = felt{Stretch: longest[i], took: longest[i].Length(), there: longest[i].Length() > 0}
		}
		if n := sort.Search(len(outages), func(j int) bool { return outages[j].To > faults[i].Acted }); n < len(outages) {
			o := outages[n]
			longer := !own || !all[i].Open && o.From != all[i].From && o.To-faults[i].Acted > all[i].took
			if o.From < faults[i].Acted && longer {
				all[i] = felt{Stretch: o, took: o.To - faults[i].Acted, there: true}
			}
		}
	}
	return all
}

// recovery says how service came back from a strike.
func (r *Reading) recovery(f felt, k results.Strike, did *effect, floor time.Duration) (back results.Recovery, ttr *float64, censored bool) {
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
		// no ordinary wait is as long; but a short one long after the strike says nothing of it
		back.Kind = results.NotRecovered
		return back, nil, true
	case !f.Outage:
		back.Kind, back.Took = results.RecoveredNoOutage, new(Millis(f.Length()))
	case f.heal:
		back.Kind, back.AfterHeal = results.RecoveredFromHeal, back.Took // which may have begun long after the heal
	case f.To > healed && !r.byItself(k, f.To, did):
		back.Kind, back.AfterHeal = results.RecoveredAfterHeal, new(Millis(f.To-healed))
	}
	return back, back.Took, false
}

// seenLeading is how long after a member leads that may be observed.
const seenLeading = 250 * time.Millisecond

// byItself reports whether service came back at the instant by members that the strike had left a
// majority, so that it needed no heal. Where it acted on something else than members and links, a disk say,
// it is by another leader.
func (r *Reading) byItself(k results.Strike, at time.Duration, did *effect) bool {
	leader := r.leaderAt(at + seenLeading)
	switch {
	case did == nil || !did.something:
		return leader != r.leaderAt(r.at(*k.Acted))
	case r.Info.Leaderless || leader == "":
		return len(did.could) > 0
	}
	return slices.Contains(did.could, leader)
}

// stretches returns the service from the first strike to the last heal, at most to the end of the load, and
// from then until the load ends; leaders also count that come while the cluster settles. The first is nil
// where nothing struck, the second where nothing was healed before the load ended.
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
			Unasked: s.Length() == 0 && !r.asked(from, to),
		}
	}
	inFault = stretch(during, r.FaultFrom, to, changesBetween(l, r.Since(r.FaultFrom), r.Since(r.faultTo)))
	if r.faultTo < r.LoadEnd {
		atHeal = stretch(after, r.faultTo, r.LoadEnd, changesBetween(l, r.Since(r.faultTo), forever))
	}
	return inFault, atHeal
}

// asked reports whether an operation of the load became due in that time.
func (r *Reading) asked(from, to time.Duration) bool {
	for _, o := range r.H.Rows() {
		if o.Stage == history.Load && o.Due >= from && o.Due < to {
			return true
		}
	}
	return false
}
