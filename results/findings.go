package results

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// Findings holds the conclusions of a run as structured data. Package summary derives them once, and the scorecard and
// every other view of a run present some or all of them. Fields, and the entries of each list, are ordered with the
// most severe first.
type Findings struct {
	// WarningKinds lists the warnings: reasons why the other findings may be wrong, or not caused by the store.
	WarningKinds []WarningKind `json:"doubts"`
	// Violated names the checks that found a violated guarantee.
	Violated []string `json:"violated"`
	// Lost counts the acknowledged writes that the store lost. It is null if that is unknown.
	Lost *LostWrites `json:"lost_writes"`
	// Stale counts the reads that missed an acknowledged write. It is null if no check measured that.
	Stale *StaleReads `json:"stale_reads"`
	// Forgotten lists the nodes that did not find keys that they had held. It is set only if nodes serve reads locally.
	Forgotten []Forgotten `json:"forgotten,omitempty"`
	// Leases counts the leases that expired while their clients were renewing them. It is null if no check measured
	// that.
	Leases *EndedLeases `json:"ended_leases"`
	// Events says how late watch streams received events. It is null if no stream expected any.
	Events *LateEvents `json:"late_events"`
	// Watchers says what watch streams noticed when the cluster was rebuilt. It is absent if it was not rebuilt.
	Watchers *check.Watchers `json:"watchers,omitempty"`
	// Outages lists the outages of the load, the longest first, followed by those of single nodes.
	Outages []Downtime `json:"outages"`
	// Members has each node's total downtime, the longest first. It is absent if no node was down.
	Members []MemberDown `json:"members_down,omitempty"`
	// Short lists the gaps of all clients that lasted a second or more but did not qualify as outages, the longest
	// first.
	Short []SlowGap `json:"short_of_outages,omitempty"`
	// Unfelt lists the intervals (from, to) of half a second or more without a leader or a majority, outside the
	// outages of all clients.
	Unfelt [][2]float64 `json:"no_leader_outside_s,omitempty"`
	// Gap is the longest gap of all clients together, counted from the fault if there was one. It is null if there was
	// an outage, or if no operation was sent.
	Gap *LongestGap `json:"longest_gap"`
	// End describes the end of the load. It is absent unless the service or a node had not recovered by then.
	End *LoadEnd `json:"at_end,omitempty"`
	// Rare is "reads" or "writes" if those were too rare to tell whether they had an outage, or a longer one than all
	// operations together.
	Rare string `json:"too_rare,omitempty"`
	// Served is "reads" or "writes" if those had no outage, and were still served during the longest outage of all
	// clients. At least three of them were due and got a response during it.
	Served string `json:"still_served,omitempty"`
	// Slow is a median latency, set in two cases. If nearly all responses between the last outage and the heal took at
	// least the minimum length of an outage, it is their median. If there was one fault and clients had no outage, it
	// is the median during the fault, provided that this is at least 250 ms and three times the median before.
	Slow float64 `json:"slow_ms,omitempty"`
	// Degraded says how much of the service remained. It is absent unless service was degraded for a second or more.
	Degraded *DegradedService `json:"degraded,omitempty"`
	// LockWait is the longest wait for another client's lock. Such waits do not count towards gaps. It is absent if the
	// wait was short.
	LockWait float64 `json:"lock_wait_ms,omitempty"`
	// WithWaits lists the outages of all clients if lock waits are counted, the longest first. It is absent unless that
	// adds half a second to the longest outage, or a second to the total.
	WithWaits []Downtime `json:"outages_with_lock_waits,omitempty"`
	// Unfenced counts writes made under a lock without a fencing token. It is absent if none took effect too late.
	Unfenced *check.Unfenced `json:"unfenced_writes,omitempty"`
	// LateWrites is absent if there were none, or if the store keeps no change history.
	LateWrites *LateWrites `json:"late_writes,omitempty"`
	// Serializable counts the stale reads among those that asked to be serializable. It is absent if there were none or
	// they could not be counted, and if Stale reports stale reads.
	Serializable *StaleReads `json:"stale_serializable_reads,omitempty"`
	// Defragmented is the longest of Summary.Defragmentations. It is absent if there was none.
	Defragmented *Defragmentation `json:"longest_defragmentation,omitempty"`
	// Exits repeats the exits in Summary.Outages.
	Exits []Exit `json:"exits,omitempty"`
	// Undecided names the checks that reached no verdict.
	Undecided []string `json:"undecided"`
	// Changes counts the leader changes. It is null if no leader was observed.
	Changes *int `json:"leader_changes"`
	// Stopped lists the injections that were skipped because an operator would not have continued with the cluster in
	// that state. They are indexes in Summary.Injections.
	Stopped []int `json:"stopped_strikes,omitempty"`
	// WorkersFailed is true if the run is inconclusive only because every pass before the first fault failed.
	WorkersFailed bool `json:"workers_failed,omitempty"`
}

// LongestOutage returns the longest outage that clients had, or nil if they had none.
func (f Findings) LongestOutage() *Downtime {
	for i := range f.Outages {
		if f.Outages[i].isOfClients() {
			return &f.Outages[i]
		}
	}
	return nil
}

// EndsInOutage reports whether the load ended during an outage of clients. The longest is then only a lower bound.
func (f Findings) EndsInOutage() bool {
	return slices.ContainsFunc(f.Outages, func(d Downtime) bool { return d.isOfClients() && d.Lasted })
}

// ClientOutages returns the certain outages that clients had, the longest first.
func (f Findings) ClientOutages() []Downtime {
	return slices.DeleteFunc(slices.Clone(f.Outages), func(d Downtime) bool { return !d.isOfClients() })
}

func (d Downtime) isOfClients() bool { return d.Scope != OfMember && !d.Possibly }

// NoOutage returns what is said in place of a longest outage where clients had none: "none", or "not clear" where there
// may have been one.
func (f Findings) NoOutage() string {
	if f.MayHideOutage() {
		return UnclearOutageText
	}
	return NoOutageText
}

// HadNoOutage reports whether operations were sent, and their clients certainly had no outage.
func (f Findings) HadNoOutage() bool {
	return f.LongestOutage() == nil && f.Gap != nil && !f.MayHideOutage()
}

// MayHideOutage reports whether clients had a possible outage, or an unclear gap.
func (f Findings) MayHideOutage() bool {
	possible := slices.ContainsFunc(f.Outages, func(d Downtime) bool { return d.Scope != OfMember && d.Possibly })
	return possible || (f.Gap != nil && f.Gap.Unclear != "")
}

// What NoOutage returns if there certainly was no outage, and if there may have been one.
const (
	NoOutageText      = "none"
	UnclearOutageText = "not clear"
)

// Listed formats the outage that LongestOutage selects for a list of runs: "1.80 s", "≥ 6.00 s" or
// "none (gap 130 ms)". It returns "" if no operation was sent, and for a summary without findings.
func (f Findings) Listed() string {
	switch d := f.LongestOutage(); {
	case f.EndsInOutage():
		return "≥ " + human.Length(d.Length)
	case d != nil:
		return human.Length(d.Length)
	case f.Gap != nil:
		return f.NoOutage() + " (gap " + human.Length(f.Gap.Length) + ")"
	}
	return ""
}

// Brief lists the findings other than outages, the most severe first: "225 writes lost, 113 reads stale". It returns
// "" if there are none.
func (f Findings) Brief() string {
	var items []string
	add := func(n int, noun, outcome string) {
		if n > 0 {
			items = append(items, human.CountOf(n, noun)+" "+outcome)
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
			items = append(items, "events "+human.Length(f.Events.Latest)+" late")
		}
	}
	if f.Degraded != nil && f.Degraded.Lasted {
		items = append(items, "degraded to the end")
	}
	return strings.Join(items, ", ")
}

// LateFrom is the delay, in milliseconds, from which a watch event is reported as late.
const LateFrom = 500
