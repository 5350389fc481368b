package rules

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

const (
	// A kind is regular if an instance sent it in minBursts bursts, at most apprecord.MaxPeriod apart.
	minBursts = 3
	maxKinds  = 64 // that a round injects, and that a survey passes on
)

// A burst is the requests within minOpen of the first.
type burst struct {
	from, until time.Duration
	count       int
}

// A Series is the requests of one kind that etcd has served for one instance. Of writes, it has only those that
// changed something.
type Series struct {
	keys   Range // the zero value if they vary
	bursts []burst
}

func (s *Series) add(at time.Duration) {
	if last := len(s.bursts) - 1; last >= 0 && at < s.bursts[last].from+minOpen {
		s.bursts[last].until, s.bursts[last].count = at, s.bursts[last].count+1
	} else {
		s.bursts = append(s.bursts, burst{at, at, 1})
	}
}

// Last returns the time of the last request, or 0.
func (s Series) Last() time.Duration {
	if len(s.bursts) == 0 {
		return 0
	}
	return s.bursts[len(s.bursts)-1].until
}

// CountSince returns the number of requests in the bursts that ended since that time.
func (s Series) CountSince(since time.Duration) (n int) {
	for i := len(s.bursts) - 1; i >= 0 && s.bursts[i].until >= since; i-- {
		n += s.bursts[i].count
	}
	return n
}

// longestPause returns the longest time without a request between from and until.
func (s Series) longestPause(from, until time.Duration) (longest time.Duration) {
	for _, b := range s.bursts {
		longest = max(longest, b.from-from)
		from = max(from, b.until)
	}
	return max(longest, until-from)
}

func (s Series) period() time.Duration { return s.longestPause(s.bursts[0].from, s.Last()) }

// IsRegular reports whether the requests have come repeatedly, and still do.
func (s Series) IsRegular(now time.Duration) bool {
	hasLasted := len(s.bursts) >= minBursts && s.Last()-s.bursts[0].from >= drillLasting
	return hasLasted && s.period() <= apprecord.MaxPeriod && now-s.Last() <= s.period()+maxPause
}

// join returns the requests of both series.
func (s Series) join(other Series) Series {
	if len(s.bursts) > 0 && s.keys != other.keys {
		other.keys = Range{}
	}
	other.bursts = slices.Concat(s.bursts, other.bursts)
	slices.SortStableFunc(other.bursts, func(a, b burst) int { return cmp.Compare(a.until, b.until) })
	return other
}

// served is what etcd has served of one kind of request.
type served struct {
	senders    map[string]Series // empty if no request had an effect
	canTimeOut bool
}

// noteRequest adds the request of the entry.
func (t *Tracker) noteRequest(instance string, e entry, at time.Duration) {
	if t.Config.IgnoresKey(e.Range.Key) {
		return
	}
	kind := t.noteKind(e.Request, instance, at)
	all, known := t.served[kind]
	if e.Kind == apprecord.Requested || (!known && len(t.served) >= maxRemembered) {
		return
	}
	if !known {
		all.senders = map[string]Series{}
	}
	all.canTimeOut = all.canTimeOut || !e.CannotTimeOut
	if t.served[kind] = all; e.Ineffective {
		return
	}
	s, known := all.senders[instance]
	if !known {
		s.keys = e.Range
	} else if s.keys != e.Range {
		s.keys = Range{}
	}
	s.add(at)
	all.senders[instance] = s
}

// servedByKind joins the requests that differ only in IDs.
func (t *Tracker) servedByKind() map[RequestKind]served {
	if t.joined != nil {
		return t.joined
	}
	t.joined = map[RequestKind]served{}
	for _, traced := range slices.Sorted(maps.Keys(t.served)) {
		kind := t.KindOf(traced)
		all, known := t.joined[kind]
		if !known {
			all.senders = map[string]Series{}
		}
		for instance, s := range t.served[traced].senders {
			all.senders[instance] = all.senders[instance].join(s)
		}
		t.joined[kind] = served{all.senders, all.canTimeOut || t.served[traced].canTimeOut}
	}
	return t.joined
}

// Kinds returns the kinds of request that etcd has served.
func (t *Tracker) Kinds() []RequestKind { return slices.Sorted(maps.Keys(t.servedByKind())) }

// Senders returns the requests of the kind, by instance.
func (t *Tracker) Senders(k RequestKind) map[string]Series {
	return t.servedByKind()[t.KindOf(k)].senders
}

// mayBeRoutine reports whether a rule would use the series. Reads of locks depend on contention.
func (t *Tracker) mayBeRoutine(k RequestKind, s Series) bool {
	isRead := func(lock string) bool { return s.keys.Contains(lock) || resembles(k.FirstPattern(), lock) }
	isPoll := k.IsRead() && !slices.ContainsFunc(t.locks.names, isRead) && !t.Config.Ignores(apprecord.Polls)
	return isPoll || k.IsKeyWrite()
}

// findRoutines returns what the application has sent regularly so far, and the longest period. Readers count
// separately only if they read the same keys. A writer counts however rarely it wrote, because that may be chance.
func (t *Tracker) findRoutines() (found []apprecord.Routine, period time.Duration) {
	for _, kind := range t.Kinds() {
		r := apprecord.Routine{Kind: kind}
		senders := map[Range]int{}
		for _, s := range t.Senders(kind) {
			if !s.IsRegular(t.Now) || !t.mayBeRoutine(kind, s) {
				continue
			}
			if kind.IsKeyWrite() {
				rate := float64(s.CountSince(0)) / (t.Now - s.bursts[0].from).Minutes()
				r.Instances = len(t.Senders(kind))
				r.PerMinute = max(r.PerMinute, int(rate))
			} else if s.keys != (Range{}) {
				senders[s.keys]++
			}
			r.Instances = max(r.Instances, 1, senders[s.keys])
			period = max(period, time.Second, s.period())
		}
		if r.Instances > 0 && len(found) < maxKinds {
			found = append(found, r)
		}
	}
	return found, period.Round(time.Second)
}

// rareReads returns the reads that may be polls, but are not among the routines, and the time of the last one.
func (t *Tracker) rareReads(routines []apprecord.Routine) (patterns []string, last time.Duration) {
	for _, kind := range t.Kinds() {
		isRoutine := slices.ContainsFunc(routines, func(r apprecord.Routine) bool { return r.Kind == kind })
		for instance, s := range t.Senders(kind) {
			if kind.IsRead() && !isRoutine && t.mayBeRoutine(kind, s) && t.ranges[holding{instance, s.keys}] == nil {
				patterns = append(patterns, kind.FirstPattern())
				last = max(last, s.Last())
			}
		}
	}
	return slices.Compact(patterns), last
}

// awaitsRoutine reports whether a survey has found nothing to expect, but a request may yet turn out to be regular.
func (t *Tracker) awaitsRoutine() bool {
	found, _ := t.findRoutines()
	x := apprecord.Expectations{Routines: found}
	_, lastRead := t.rareReads(found)
	mayCome := t.Now-max(lastRead, t.locks.takenAt) <= apprecord.MaxPeriod && max(lastRead, t.locks.takenAt) > 0
	isJudged := len(x.Polls())+len(t.tenures(t.isHeldBefore)) > 0 || (len(found) > 0 && t.locks.takenAt > 0)
	return mayCome && !isJudged
}

// Stopped returns those of the expected routines that pass the test, and that too few instances have sent since that
// time. One writer is enough.
func (t *Tracker) Stopped(since time.Duration, test func(RequestKind) bool) (stopped []apprecord.Routine) {
	for _, r := range t.Routines {
		senders := 0
		for _, s := range t.Senders(r.Kind) {
			if s.Last() >= since {
				senders++
			}
		}
		if test(r.Kind) && (senders == 0 || (r.Kind.IsRead() && senders < r.Instances)) {
			stopped = append(stopped, r)
		}
	}
	return stopped
}

// BusyWriters returns the instances that have lately kept up the pace of the survey's busiest writer. Instances that
// share the work are each slower than one that does all of it.
func (t *Tracker) BusyWriters(r apprecord.Routine) (instances []string) {
	lately := max(drillLasting, 2*t.Period)
	for instance, s := range t.Senders(r.Kind) {
		n := float64(s.CountSince(t.Now - lately))
		if r.PerMinute > 0 && n >= max(minBursts, 0.7*float64(r.PerMinute)*lately.Minutes()) {
			instances = append(instances, instance)
		}
	}
	slices.Sort(instances)
	return instances
}

// keptRoutine returns what is left of the routine, if pauses since the baseline mean that it was given up.
func (t *Tracker) keptRoutine(r apprecord.Routine) apprecord.Routine {
	isSteady := func(s Series) bool { return s.longestPause(t.baseline.notedAt, t.Now) <= t.Period+drillLasting }
	steady := 0
	all := Series{}
	for _, s := range t.Senders(r.Kind) {
		if all = all.join(s); isSteady(s) {
			steady++
		}
	}
	switch r.Kind = t.KindOf(r.Kind); {
	case !isSteady(all) || len(all.bursts) == 0:
		r.Instances = 0
	case r.Kind.IsRead():
		r.Instances = min(r.Instances, max(1, steady))
	default:
		r.Instances = max(r.Instances, len(t.Senders(r.Kind)))
	}
	return r
}
