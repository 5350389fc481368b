package numbers

import (
	"math"
	"slices"
	"sort"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// addConcurrentFaults sets d.Others to the other faults that were active during the outage, except those that ended as
// it began. It includes faults whose effect lingers, and faults that took the leader or the majority in a pause of the
// load just before.
func addConcurrentFaults(s results.Summary, d *results.Downtime) {
	if d.Injection == nil {
		return
	}
	from := d.From + inFlightMargin
	pause := 0.0
	if d.Scope != results.OfMember {
		pause = d.Unseen / 1e3
		if !d.Heal {
			from = min(from, max(d.From, *s.Injections[*d.Injection].Acted))
		}
	}
	healedInPause := func(k results.Injection) bool {
		return pause > 0 && *k.Healed > d.From-pause && (k.TookLeader || k.TookMajority)
	}
	for i, k := range s.Injections {
		if i == *d.Injection || !k.TookEffect() || *k.Acted >= d.To() {
			continue
		}
		active := k.Healed == nil || *k.Healed > from
		if active || effectLingers(s, k, *d) || healedInPause(k) {
			d.Others = append(d.Others, i)
		}
	}
}

// sparedMembers returns the members that kept serving during an outage of all clients' local reads.
func sparedMembers(s results.Summary, d results.Downtime) (members []string) {
	if !s.Outages.LocalReads || d.Scope != results.OfAll || d.Kind != "reads" {
		return nil
	}
	for _, m := range s.Outages.Members {
		at := d.Span()
		if m.Ops.OK > 0 && overlapSorted(at, m.Outages)+overlapSorted(at, m.Possible)+overlapSorted(at, m.Unable) == 0 {
			members = append(members, m.Name)
		}
	}
	return members
}

// addQuorumLoss sets how long there was no majority and no leader in an outage of the load under several faults.
func addQuorumLoss(s results.Summary, d *results.Downtime) {
	if len(d.Others) > 0 && d.Scope != results.OfMember && !s.Outages.LocalReads {
		d.NoMajority = overlapSorted(d.Span(), s.Outages.NoMajority)
		d.NoLeader = leaderlessMillis(s, d.Span())
	}
}

// maxLinger is how many seconds after its heal a fault may still contribute to an outage.
const maxLinger = 2

// effectLingers reports whether the fault ended shortly before an outage of the load, and a member that it hit was not
// back yet. Of several faults that hit only the member's links, only the last counts.
func effectLingers(s results.Summary, k results.Injection, d results.Downtime) bool {
	if d.Scope == results.OfMember || *k.Healed < d.From-maxLinger {
		return false
	}
	stillDown := func(at [2]float64) bool {
		return *k.Acted-1 <= at[0] && at[0] < *k.Healed && at[1] > d.From+inFlightMargin
	}
	return slices.ContainsFunc(s.Outages.Members, func(m results.Part) bool {
		hitLater := func(other results.Injection) bool {
			healedLater := other.Healed != nil && *other.Healed > *k.Healed+results.JustThen
			return healedLater && *other.Healed <= d.From && affects(other, m.Name)
		}
		counts := k.Hit() != nil || !slices.ContainsFunc(s.Injections, hitLater) // a restart may take long by itself
		return counts && affects(k, m.Name) &&
			slices.ContainsFunc(spansTouching(m.Outages, [2]float64{*k.Acted - 1, *k.Healed}), stillDown)
	})
}

// affects reports whether the fault acted on the member or its links. A wrong clock does not count.
func affects(k results.Injection, member string) bool {
	if k.Action != nil {
		return singlesOut(k.Action, member)
	}
	return !k.Clock && (slices.Contains(k.Impaired, member) || slices.Contains(k.LinksOf, member))
}

// simultaneous is how many seconds apart two faults may act and still have no order.
const simultaneous = 0.01

// hasAmbiguousCause reports whether several faults were active when the outage began, and none stands out as its cause.
func hasAmbiguousCause(s results.Summary, d results.Downtime) bool {
	hasOtherCause := d.Heal || d.Typed != nil || d.Defragmenting != ""
	hasSeveralFaults := d.Injection != nil && len(d.Others) > 0
	if hasOtherCause || !hasSeveralFaults {
		return false
	}
	k := suspect{injection: s.Injections[*d.Injection], onset: outageOnset(s, d)}
	anyOther := func(matches func(results.Injection) bool) bool {
		return slices.ContainsFunc(d.Others, func(i int) bool { return matches(s.Injections[i]) })
	}
	isOfClients := d.Scope != results.OfMember
	switch {
	case d.Late > 0, k.actedAfterOnset(): // the times do not match
		return true
	case k.stoppedMajorityInTime(len(s.Outages.Members)): // that is enough, whatever else was active
		return false
	case s.Outages.LocalReads: // the loss of a leader explains nothing
		return true
	case k.stoppedLeader(): // that is enough, unless another fault came first
		return anyOther(k.isEarlierRival)
	case isOfClients && !k.tookQuorum() && followsOutage(s, d.From): // the earlier outage may have continued
		return true
	}
	return !k.isSevere() || anyOther(k.isRival)
}

// A suspect is the injection to which an outage is attributed.
type suspect struct {
	injection results.Injection
	onset     float64 // when the outage began, in seconds
}

func (s suspect) isNearOnset(at float64) bool { return math.Abs(at-s.onset) <= results.JustThen }

func (s suspect) actedAfterOnset() bool { return *s.injection.Acted > s.onset+results.JustThen }

// stoppedMajorityInTime reports whether it had stopped several nodes, and most of all nodes, when the outage began.
func (s suspect) stoppedMajorityInTime(nodes int) bool {
	stopped := len(s.injection.Stops())
	isMajority := stopped > 1 && 2*stopped > nodes
	return isMajority && *s.injection.Acted <= s.onset+inFlightMargin
}

func (s suspect) stoppedLeader() bool { return s.injection.TookLeader && len(s.injection.Stops()) > 0 }

func (s suspect) tookQuorum() bool { return s.injection.TookLeader || s.injection.TookMajority }

// isSevere reports whether it took or impaired the leader, or cost the quorum as the outage began.
func (s suspect) isSevere() bool {
	lostQuorumAtOnce := s.injection.TookMajority
	if s.injection.Felled != nil {
		lostQuorumAtOnce = s.isNearOnset(*s.injection.Felled)
	}
	return s.injection.TookLeader || s.injection.ImpairedLeader || lostQuorumAtOnce
}

// isRival reports whether the other injection acted as the outage began, and could have caused it.
func (s suspect) isRival(other results.Injection) bool {
	canCauseOutage := !other.Clock && !other.Redundant
	return canCauseOutage && s.isNearOnset(*other.Acted)
}

func (s suspect) isEarlierRival(other results.Injection) bool {
	return s.isRival(other) && *other.Acted < *s.injection.Acted-simultaneous
}

// followsOutage reports whether an outage of all clients had ended just before that time.
func followsOutage(s results.Summary, at float64) bool {
	recent := outagesTouching(s.Unavailability.Outages, [2]float64{at - results.JustThen, at})
	return slices.ContainsFunc(recent, func(o results.Outage) bool {
		return o.At[1] <= at && at-o.At[1] < results.JustThen
	})
}

// LeaderlessWithoutOutage returns the spans of the load, half a second or longer, in which there was no leader or no majority but
// clients as a whole had no outage.
func LeaderlessWithoutOutage(s results.Summary) (spans [][2]float64) {
	if s.Outages.LocalReads {
		return nil
	}
	for _, at := range unionSpans(s.LoadEnd, noLeader(s.Leaders.List, s.LoadEnd), s.Outages.NoMajority) {
		for _, o := range outagesTouching(s.Unavailability.Outages, at) {
			if o.At[0] < at[1] && at[0] < o.At[1] {
				spans = append(spans, [2]float64{at[0], o.At[0]})
				at[0] = o.At[1]
			}
		}
		spans = append(spans, at)
	}
	return longSpans(spansFrom(s.Warmup, spans))
}

// minPauseMillis is the shortest time without operations that is worth reporting.
const minPauseMillis = 1000

// addLoadPause sets how long the load paused during and before an outage.
func addLoadPause(s results.Summary, pause results.Pause, d *results.Downtime) {
	// Without a leader or a majority the store was down, whether or not operations were due.
	noQuorum := leaderlessMillis(s, d.Span())
	if !s.Outages.LocalReads {
		noQuorum = max(noQuorum, overlapSorted(d.Span(), s.Outages.NoMajority))
	}
	d.Unseen = pause.Before
	if idle := min(pause.In, d.Length-noQuorum); idle >= minPauseMillis {
		d.Idle = stats.Round(idle, 3)
	}
}

// minAnsweredShare is the smallest share of operations answered during an outage that is worth reporting.
const minAnsweredShare = 0.1

// alreadyDown returns the members that failed before the fault behind an outage of clients, and were still down when
// the outage began. If no fault stands out, it returns all members that were down by then.
func alreadyDown(s results.Summary, d results.Downtime) (members []string) {
	if d.Scope == results.OfMember || d.Injection == nil {
		return nil
	}
	since := d.From
	if !d.Heal && !d.Amid {
		since = min(since, *s.Injections[*d.Injection].Acted)
	}
	// covering returns the index of the span that began well before since and outlasted the outage's start, or -1.
	covering := func(spans [][2]float64) int {
		i := sort.Search(len(spans), func(i int) bool { return spans[i][1] > d.From+inFlightMargin })
		if i == len(spans) || spans[i][0] >= since-results.JustThen {
			return -1
		}
		return i
	}
	for _, m := range s.Outages.Members {
		i := covering(m.Outages) // outages come first among the absences
		if i < 0 || i >= len(m.Absences) || m.Absences[i].Failed >= since {
			continue
		}
		sameKind := d.Kind != "reads" || (m.Reads != nil && covering(m.Reads.Outages) >= 0)
		if covering(m.Unable) >= 0 || (sameKind && !unaskedAt(m.Absences[i], d.From)) {
			members = append(members, m.Name)
		}
	}
	return members
}

// askedOften reports whether the member was asked at least ten times a second. Only then does its silence show that it
// is down at a given instant. A member that is asked less often may have recovered seconds ago.
func askedOften(s results.Summary, m results.Part) bool {
	return float64(m.Ops.Offered) >= 10*s.LoadEnd
}

// unaskedAt reports whether at lies in the part of the absence in which no request was sent to the member.
func unaskedAt(a results.Absence, at float64) bool {
	return a.UnaskedFrom <= at && at < a.UnaskedFrom+a.Unasked/1e3-inFlightMargin
}

// afterFaults returns the value for results.Downtime.After. For a member, it counts from the end of any fault that may
// have kept the member from serving. That includes faults that leave it a majority, such as a disk fault or a cut from
// the leader only.
func afterFaults(s results.Summary, d results.Downtime) float64 {
	if d.Injection == nil {
		return d.After
	}
	if !d.Kept && len(d.Others) > 0 {
		d.After = d.Length
	}
	for _, i := range append([]int{*d.Injection}, d.Others...) {
		k := s.Injections[i]
		hit := k.Hit()
		tookQuorum := k.TookLeader || k.TookMajority
		if k.Action != nil && k.Action.Rest != "" && !tookQuorum { // it cut off a minority
			hit = k.Action.Hosts
		}
		switch elsewhere := d.Scope == results.OfMember && len(hit) > 0 && !slices.Contains(hit, d.Of); {
		case elsewhere && i != *d.Injection:
		case k.Healed != nil:
			d.After = min(d.After, 1e3*(d.To()-*k.Healed))
		default:
			return 0
		}
	}
	return stats.Round(max(0, d.After), 3)
}
