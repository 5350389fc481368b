package results

import (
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
	if possible || (f.Gap != nil && f.Gap.Unclear != "") {
		return "not clear"
	}
	return NoOutageText
}

// NoOutageText is what NoOutage returns if there certainly was no outage.
const NoOutageText = "none"

// Listed formats the outage that Away selects for a list of runs: "1.80 s", "6.00 s, not over" or
// "none (gap 130 ms)". It returns "" if no operation was sent, and for a summary without findings.
func (f Findings) Listed() string {
	switch d := f.Away(); {
	case d != nil && d.Lasted:
		return amount.Length(d.Length) + ", not over"
	case d != nil:
		return amount.Length(d.Length)
	case f.Gap != nil:
		return f.NoOutage() + " (gap " + amount.Length(f.Gap.Length) + ")"
	}
	return ""
}

// Brief lists the findings other than outages, the most severe first: "225 writes lost, 113 reads stale". It returns
// "" if there are none.
func (f Findings) Brief() string {
	var items []string
	add := func(n int, noun, outcome string) {
		if n > 0 {
			items = append(items, amount.Count(n)+" "+plural(noun, n)+" "+outcome)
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
			items = append(items, "events "+amount.Length(f.Events.Latest)+" late")
		}
	}
	if f.Degraded != nil && f.Degraded.Lasted {
		items = append(items, "degraded to the end")
	}
	return strings.Join(items, ", ")
}

// LateFrom is the delay, in milliseconds, from which a watch event is reported as late.
const LateFrom = 500

// plural returns the noun in the form that follows the number n.
func plural(noun string, n int) string {
	if n == 1 {
		return noun
	}
	return noun + "s"
}
