package results

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/check"
)

// Findings is what a run showed, without prose. Package summary decides it once, and the scorecard presents
// it; whatever shows a run shows these, or some of them. The gravest fields come first, and so do the
// gravest entries of each list.
type Findings struct {
	// Doubts are why the rest may be wrong, or not the store's doing.
	Doubts []Doubt `json:"doubts"`
	// Violated are the names of the checks that found a guarantee violated.
	Violated []string `json:"violated"`
	// Lost says how many acknowledged writes the store lost; null where that is not known.
	Lost *LostWrites `json:"lost_writes"`
	// Stale says how many reads missed an acknowledged write; null where no check looked.
	Stale *StaleReads `json:"stale_reads"`
	// Forgotten are the members that found nothing for keys that they had held, where members answer reads alone.
	Forgotten []Forgotten `json:"forgotten,omitempty"`
	// Leases says how many leases expired that their clients wanted to keep; null where no check looked.
	Leases *EndedLeases `json:"ended_leases"`
	// Events says how late watch streams had events; null where none was to have any.
	Events *LateEvents `json:"late_events"`
	// Watchers says what watch streams noticed of a cluster that was made anew; absent where none was.
	Watchers *check.Watchers `json:"watchers,omitempty"`
	// Outages are those that Downtime describes: of the load, the longest first, and then through members.
	Outages []Downtime `json:"outages"`
	// Members has each member's total downtime, the longest first; absent where none was.
	Members []MemberDown `json:"members_down,omitempty"`
	// Short are the gaps of all clients that fell short of an outage, and lasted a second or more; the longest first.
	Short []SlowGap `json:"short_of_outages,omitempty"`
	// Unfelt are the times of half a second or more in which there was no leader or no majority, outside the outages of
	// all clients; each from, to.
	Unfelt [][2]float64 `json:"no_leader_outside_s,omitempty"`
	// Gap is the longest wait of all clients together that was no outage, since the fault where there was one; null
	// where there was an outage, or nothing was asked.
	Gap *LongestGap `json:"longest_gap"`
	// End is how the load ended, where service, or a member, was not back then; else absent.
	End *LoadEnd `json:"at_end,omitempty"`
	// Rare is "reads" or "writes" where these alone were too rare to tell whether they had an outage, or a longer one
	// than all operations together.
	Rare string `json:"too_rare,omitempty"`
	// Served is "reads" or "writes" where these went on being answered in the longest outage of all clients, and had none.
	// At least three of them were due and answered in it.
	Served string `json:"still_served,omitempty"`
	// Slow is the median latency from the last outage to the heal, where nearly all answers were as late as an outage
	// is long; or that under the only fault, where clients had no outage and it is thrice the usual and 250 ms; else absent.
	Slow float64 `json:"slow_ms,omitempty"`
	// Degraded is how much of the service was left, where it was degraded for a second or more; else absent.
	Degraded *DegradedService `json:"degraded,omitempty"`
	// LockWait is the longest wait for another client's lock, which is in no gap; absent where it was short.
	LockWait float64 `json:"lock_wait_ms,omitempty"`
	// WithWaits are the outages of all clients if those waits count, the longest first. They are absent unless the
	// longest is then half a second longer, or all together are a second longer.
	WithWaits []Downtime `json:"outages_with_lock_waits,omitempty"`
	// Unfenced counts writes under a lock without a fencing token; absent where none took effect too late.
	Unfenced *check.Unfenced `json:"unfenced_writes,omitempty"`
	// LateWrites is absent where there were none, or the store keeps no account of its changes.
	LateWrites *LateWrites `json:"late_writes,omitempty"`
	// Serializable counts the stale ones of the reads that asked to be serializable; absent likewise, and beside Stale ones.
	Serializable *StaleReads `json:"stale_serializable_reads,omitempty"`
	// Defragmented is the longest of Summary.Defragmentations; absent where there was none.
	Defragmented *Defragmentation `json:"longest_defragmentation,omitempty"`
	// Exits are those of Summary.Outages.
	Exits []Exit `json:"exits,omitempty"`
	// Undecided are the names of the checks that came to no verdict.
	Undecided []string `json:"undecided"`
	// Changes is how often the leader changed; null where nobody was seen to lead.
	Changes *int `json:"leader_changes"`
	// Stopped are the strikes, by their place in Summary.Strikes, that were not injected because the cluster was not
	// in a state in which an operator would have gone on.
	Stopped []int `json:"stopped_strikes,omitempty"`
}

// MemberDown is how long a member was down in all: in its outages, also those that it shared with all clients, and while
// it cannot have served.
type MemberDown struct {
	Member         string  `json:"member"`
	Length         float64 `json:"length_ms"`
	Lasted         bool    `json:"lasted,omitempty"` // it was down when the load ended
	PossiblyLasted bool    `json:"possibly_lasted,omitempty"`
	// Lacked is "reads" or "writes" where only these were down through it when the load ended.
	Lacked string `json:"lasted_for,omitempty"`
	// Possibly is how much longer it may have been down, when it was asked too seldom to be sure.
	Possibly float64 `json:"possibly_ms,omitempty"`
	// Brief is how much of Length lay in waits of less than a second, while it was able to serve; absent below a second.
	Brief float64 `json:"brief_ms,omitempty"`
	// Unasked is for how much of Length nobody asked it, so that it may have been able to serve.
	Unasked float64 `json:"unasked_ms,omitempty"`
	// Reads is for how long of its outages it answered no reads, where members answer those alone and Length is of writes.
	Reads float64 `json:"reads_ms,omitempty"`
}

// LoadEnd describes the recovery after a load that ended in an outage or with degraded service.
// Times are seconds since its start.
type LoadEnd struct {
	// Silent is for how long before its end nothing was acknowledged, where that is long enough for an outage (or, with
	// the time until Answered, for two), and is none.
	Silent float64 `json:"silent_ms,omitempty"`
	// Answered is when an operation of the load was next acknowledged, if all clients were without service at its end.
	Answered float64 `json:"answered_s,omitempty"`
	// Back has the members that were down at its end, and were asked then or later, if any of them answered.
	Back []MemberBack `json:"members_back,omitempty"`
	// Settled is when every member was seen to serve under a stable leader; absent where that did not happen.
	Settled float64 `json:"settled_s,omitempty"`
}

// MemberBack says by when a member had answered again.
type MemberBack struct {
	Member string  `json:"member"`
	Kind   string  `json:"kind,omitempty"` // "reads" or "writes", where only these count
	At     float64 `json:"at_s,omitempty"` // absent if it answered no more
}

// LostWrites is what became of acknowledged writes.
type LostWrites struct {
	N  int `json:"n"`
	Of int `json:"of"` // that could be followed to the end
	// Partly: more were acknowledged, and cannot be followed, as they were overwritten or not read in the end.
	Partly bool `json:"some_not_followed,omitempty"`
	// Allowed is why the loss violates nothing; "" where it does, or nothing was lost.
	Allowed Excuse   `json:"allowed_as,omitempty"`
	Keys    []string `json:"keys,omitempty"` // of the lost writes, where the loss is a violation
	// By are the members that acknowledged those, from At[0] to At[1]; absent unless it is known which write of
	// each key was lost.
	By []string    `json:"acknowledged_by,omitempty"`
	At *[2]float64 `json:"acknowledged_s,omitempty"`
	// Under are the strikes that impaired a path from one of By, or had stopped another member, at its last lost write.
	Under []int `json:"strikes_before,omitempty"`
	// Then are the strikes that harmed or stopped one of By after the last lost write that it acknowledged: before
	// its next, or within two seconds.
	Then []int `json:"strikes_then,omitempty"`
	// Revocations of leases are no writes; so many were acknowledged and lost with the disks of a majority.
	Revocations int `json:"revocations,omitempty"`
	// Unseen of them were overwritten by writes that had not seen them, as the store does not exclude.
	Unseen int `json:"overwritten_unseen,omitempty"`
	// Raced: the history is linearizable all the same, so those were overwritten by simultaneous writes.
	Raced bool `json:"simultaneous,omitempty"`
}

// An Excuse is why a loss is not held against the store.
type Excuse string

const (
	// NotPromised: the store does not promise to keep acknowledged writes.
	NotPromised Excuse = "not-promised"
	// QuorumLost: the writes were lost with the disks of a majority.
	QuorumLost Excuse = "quorum-lost"
)

// StaleReads counts reads that missed a write that had been acknowledged before they were called.
type StaleReads struct {
	N      int     `json:"n"`
	Of     int     `json:"of"`
	Oldest float64 `json:"oldest_ms"` // for how long the missed write had been acknowledged, at the longest
	// Member answered that read. Before of the stale reads were answered before any fault, and OldestBefore is Oldest
	// of those. All three are absent unless members answer reads alone.
	Member       string  `json:"oldest_through,omitempty"`
	Before       int     `json:"before_faults,omitempty"`
	OldestBefore float64 `json:"oldest_before_ms,omitempty"`
}

// LateWrites counts writes of unknown outcome that took effect after a newer write of their key: one that was called
// when their client had given up, and was acknowledged. Deletions and writes with a condition or a fence do not count.
type LateWrites struct {
	N      int `json:"n"`
	Remain int `json:"keys_remain"` // whose last change is of such a write
}

// Forgotten counts the reads for which a member found nothing, though it had answered with the key before and nobody
// deleted it.
type Forgotten struct {
	Member string     `json:"member"`
	Reads  int        `json:"reads"`
	Keys   int        `json:"keys"`
	At     [2]float64 `json:"at_s"` // the first and the last answer
}

// EndedLeases counts leases that expired though their clients went on renewing them.
type EndedLeases struct {
	N  int `json:"n"`
	Of int `json:"of"`
	// Leaving, First and Last are as in check.Leases.
	Leaving int     `json:"in_last_renewal,omitempty"`
	First   float64 `json:"first_ms,omitempty"`
	Last    float64 `json:"last_ms,omitempty"`
	// Outlived is as in check.Leases, where that was 3 s or more; else absent.
	Outlived float64 `json:"outlived_ms,omitempty"`
	// Remain and Overdue are as in check.Leases, where the latter was 3 s or more; else absent.
	Remain  int     `json:"keys_remain,omitempty"`
	Overdue float64 `json:"overdue_ms,omitempty"`
	// Denied is as in check.Leases.
	Denied int `json:"wrongly_refused,omitempty"`
}

// DegradedService has shares of the operations that were within the SLO; each is absent where it is not worth a word.
type DegradedService struct {
	Limit  float64  `json:"slo_ms"`
	Before *float64 `json:"before,omitempty"`
	During *float64 `json:"during,omitempty"`
	// FailedDuring is the share of those that were never answered, where it is a hundredth or more. Missed is the member
	// through which more than half of those went that missed the SLO.
	FailedDuring float64 `json:"failed_during,omitempty"`
	Missed       string  `json:"missed_through,omitempty"`
	// Refused is the share that counts in During as it was told in time that its lease was gone; absent below a hundredth.
	Refused float64 `json:"refused_during,omitempty"`
	// After is set if service stayed degraded after the last fault and outage had ended, for a second or to the end of
	// the load. Until is when that ended.
	After  *float64 `json:"after,omitempty"`
	Until  float64  `json:"until_s,omitempty"`
	Lasted bool     `json:"lasted,omitempty"` // until the load ended
	// Failed is the share of the same operations that were never answered, where it is a hundredth or more. Through is
	// the member through which more than half of those went.
	Failed  float64 `json:"failed_after,omitempty"`
	Through string  `json:"failed_through,omitempty"`
}

// LateEvents is how late watch streams had events, from the acknowledgement of the write.
type LateEvents struct {
	Latest  float64 `json:"latest_ms"` // of those that came
	Missing int     `json:"missing"`   // that never came
}

// LongestGap is a wait that was no outage.
type LongestGap struct {
	Length float64 `json:"length_ms"`
	Strike *int    `json:"strike,omitempty"` // the only fault, if the wait is one since it acted; or what took the leader
	// Unclear is why it may have been an outage all the same; "" where it was none.
	Unclear Unclear `json:"unclear,omitempty"`
}

// Unclear is why nobody can tell whether there was an outage.
type Unclear string

const (
	UnclearEnd    Unclear = "load-ended"     // service had not come back when the load ended
	UnclearRare   Unclear = "few-operations" // an outage could have passed between two operations
	UnclearUsual  Unclear = "usual-before"   // there had been such waits before any fault
	UnclearLeader Unclear = "no-leader"      // there was no leader or no majority for most of it
	UnclearLost   Unclear = "many-failed"    // a tenth or more of its operations were never acknowledged
	UnclearNone   Unclear = "no-answer"      // nothing was acknowledged, and too little asked to call that an outage
)

// A Doubt is why what a run shows may be wrong, or not the store's doing.
type Doubt string

// The doubts, the gravest first.
const (
	DoubtHarness   Doubt = "inconclusive"         // the verdict is harness
	DoubtRecord    Doubt = "record-ends-early"    // operations may be missing from the record
	DoubtShort     Doubt = "load-ended-early"     // before the time that was planned
	DoubtBusy      Doubt = "busy-machine"         // latencies are partly the machine's
	DoubtGenerator Doubt = "late-generator"       // its lag is a large part of the latencies
	DoubtRare      Doubt = "few-operations"       // too few to tell whether there was an outage
	DoubtTrouble   Doubt = "down-before-fault"    // service was down before any fault
	DoubtNoBefore  Doubt = "no-time-before-fault" // nothing shows what is usual
	DoubtRepeats   Doubt = "few-repeats"          // of several runs: too few to tell a difference from chance
)

// Away returns the longest outage that clients had, or nil if they had none.
func (f Findings) Away() *Downtime {
	for i := range f.Outages {
		if f.Outages[i].Scope != OfMember && !f.Outages[i].Possibly {
			return &f.Outages[i]
		}
	}
	return nil
}

// NoOutage returns what is said in place of a longest outage where clients had none: "none", or "not clear" where there
// may have been one.
func (f Findings) NoOutage() string {
	possible := slices.ContainsFunc(f.Outages, func(d Downtime) bool { return d.Scope != OfMember && d.Possibly })
	if possible || f.Gap != nil && f.Gap.Unclear != "" {
		return "not clear"
	}
	return NoOutageText
}

// NoOutageText is what NoOutage returns if there certainly was no outage.
const NoOutageText = "none"

// Listed returns what a list of runs has for the longest outage of all clients together: "1.80 s", "none (gap 130 ms)",
// "6.00 s (writes)" or "6.00 s, not over". It returns "" where nothing was asked, and for a summary without findings.
func (f Findings) Listed() string {
	if d := f.Away(); d != nil && d.Scope == OfAll && d.Kind != "" && (f.Gap != nil || f.Served != "") {
		return amount.Length(d.Length) + " (" + d.Kind + ")" + map[bool]string{true: ", not over"}[d.Lasted]
	} else if f.Gap != nil {
		return f.NoOutage() + " (gap " + amount.Length(f.Gap.Length) + ")"
	}
	// Those of one kind stand for all only where members answer reads alone.
	for _, kind := range []string{"", "writes", "reads"} {
		all := slices.DeleteFunc(slices.Clone(f.Outages), func(d Downtime) bool {
			return d.Scope != OfAll || d.Kind != kind || d.Possibly
		})
		switch {
		case slices.ContainsFunc(all, func(d Downtime) bool { return d.Lasted }):
			return amount.Length(all[0].Length) + ", not over"
		case len(all) > 0:
			return amount.Length(all[0].Length)
		}
	}
	return ""
}

// doubtWords are sentences without an end, the gravest first.
var doubtWords = []struct {
	Doubt
	words string
}{
	{DoubtHarness, "inconclusive"},
	{DoubtRecord, "the record ends early"},
	{DoubtShort, "the load ended earlier than planned"},
	{DoubtBusy, "the machine was busy"},
	{DoubtGenerator, "the load generator lagged"},
	{DoubtRare, "too few operations to rule out an outage"},
	{DoubtTrouble, "down before any fault"},
	{DoubtNoBefore, "too few operations before the fault to show what is usual"},
	{DoubtRepeats, "too few repeats to tell a difference from chance"},
}

// Words returns the doubt for people: "the machine was busy".
func (d Doubt) Words() string {
	for _, w := range doubtWords {
		if w.Doubt == d {
			return w.words
		}
	}
	return string(d)
}

// Doubts counts of how many runs each doubt is.
type Doubts map[Doubt]int

// Add counts the doubts of one more run.
func (runs Doubts) Add(of []Doubt) {
	for _, d := range of {
		runs[d]++
	}
}

// String returns them with the gravest first: "the machine was busy (6 runs)"; "" for none. That a run is inconclusive
// is left out: verdicts say so.
func (runs Doubts) String() string {
	var say []string
	for _, d := range doubtWords {
		if n := runs[d.Doubt]; n > 0 && d.Doubt != DoubtHarness {
			say = append(say, fmt.Sprintf("%s (%d run%s)", d.words, n, map[bool]string{false: "s"}[n == 1]))
		}
	}
	return strings.Join(say, ", ")
}

// Measured reports whether the run's latencies and lengths are those of the store, as far as is known.
func (f Findings) Measured() bool {
	return !slices.ContainsFunc(f.Doubts, func(d Doubt) bool {
		return d == DoubtBusy || d == DoubtGenerator || d == DoubtTrouble
	})
}

// Brief says in a few words what is wrong besides outages, the gravest first: "225 writes lost, 113 reads stale"; ""
// for nothing.
func (f Findings) Brief() string {
	var say []string
	add := func(n int, what, became string) {
		if n > 0 {
			say = append(say, amount.Count(n)+" "+what+map[bool]string{false: "s"}[n == 1]+" "+became)
		}
	}
	if f.Lost != nil {
		add(f.Lost.N, "write", "lost")
		add(f.Lost.Unseen, "write", "overwritten unseen")
	}
	if f.Stale != nil {
		add(f.Stale.N, "read", "stale")
	}
	if f.Leases != nil {
		add(f.Leases.N, "lease", "ended")
	}
	if f.Watchers != nil {
		add(f.Watchers.Unaware, "watch stream", "unaware")
	}
	if f.Events != nil {
		add(f.Events.Missing, "event", "missing")
		if f.Events.Latest >= LateFrom {
			say = append(say, "events "+amount.Length(f.Events.Latest)+" late")
		}
	}
	if f.Degraded != nil && f.Degraded.Lasted {
		say = append(say, "degraded to the end")
	}
	return strings.Join(say, ", ")
}

// LateFrom is from how many milliseconds on a watch event is worth a word.
const LateFrom = 500
