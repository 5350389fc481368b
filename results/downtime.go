package results

import "github.com/reckon-bench/reckon/reckon/stats"

// A Downtime is one outage as reports name it: whose it was, when, and what it belongs to. What is not of all
// clients together is listed only where it lasted longer than the outage of a wider part in which it lies: what the
// same event did to one client or to writes is a part of it, and no outage of its own.
type Downtime struct {
	Scope Scope `json:"scope"`
	// Of names the client, region or member; "" where the outage is of all clients together.
	Of string `json:"of,omitempty"`
	// Kind is "reads" or "writes" where only these were down, else "".
	Kind   string  `json:"kind,omitempty"`
	From   float64 `json:"from_s"`
	Length float64 `json:"length_ms"` // until the load ended, where Lasted
	Lasted bool    `json:"lasted"`    // it had not ended when the load did
	// Possibly: none of three to nine operations was answered, which is too few to be sure.
	Possibly bool `json:"possibly,omitempty"`

	// Strike is the fault that it belongs to, by its place in Summary.Strikes; null where none had acted.
	Strike *int `json:"strike"`
	Heal   bool `json:"heal,omitempty"` // it belongs to the heal of that fault
	// Restarted is the member that reckon started again, so as to act on its process: the outage began with that, before
	// the fault was in effect.
	Restarted string `json:"restarted,omitempty"`
	// Tried is the strike that began to act within a second before the outage, or with it, and failed.
	Tried *int `json:"strike_tried,omitempty"`
	// Typed is the command that a person had run on a host just before, by its place in Summary.Typed. It is a
	// likelier cause than Strike; null where there was none.
	Typed *int `json:"typed,omitempty"`
	// Defragmenting is the member that --defrag-every had rewrite its database for most of the outage, where no fault
	// had just acted. That is a likelier cause than Strike.
	Defragmenting string `json:"defragmenting,omitempty"`
	// Late is how long after the fault, heal or command the outage began, where there was service in between;
	// else 0.
	Late float64 `json:"late_ms,omitempty"`
	// Others are the other faults that were in force at some time of the outage, and may have caused or prolonged it, by
	// their places in Summary.Strikes.
	Others []int `json:"strikes_meanwhile,omitempty"`
	// Amid: other faults overlap it, and Strike does not stand out among them. So the answer names them all alike.
	Amid bool `json:"amid_faults,omitempty"`
	// Already are the members that had failed before that fault, and were still down when the outage began. Absent for
	// the outage of a member.
	Already []string `json:"already_down,omitempty"`
	// NoMajority is for how much of such an outage the faults together left no majority that ran and was connected.
	NoMajority float64 `json:"no_majority_ms,omitempty"`
	// NoLeader is for how much of it no member was seen to lead.
	NoLeader float64 `json:"no_leader_ms,omitempty"`
	// Kept: of a member, that a fault held it or cut it off for most of the time. Then it could not serve.
	Kept bool `json:"kept_away,omitempty"`
	// After is how long such a member, or anybody under overlapping faults, stayed down after the last fault had ended that may have kept it away.
	After float64 `json:"after_fault_ms,omitempty"`
	// KeptFor is how long faults held a member or cut it off.
	KeptFor float64 `json:"kept_away_ms,omitempty"`
	// Idle is for how long of it no operation became due, as far as a missing leader or majority does not show the outage.
	Idle float64 `json:"idle_ms,omitempty"`
	// Answered is the share of its operations that was acknowledged in time all the same; absent below a tenth.
	Answered float64 `json:"answered_ratio,omitempty"`
	// Through is as in Outage, where that member was down and another was not, for most of the time.
	Through string `json:"through,omitempty"`
	// ThroughToo are other members that were down, if nearly all went to these and Through together.
	ThroughToo []string `json:"through_too,omitempty"`
	// Spared are the members that had no outage, possible or not, in one of all clients' reads, where members
	// answer those alone.
	Spared []string `json:"spared,omitempty"`
	// Probed is set for the longest outage of all operations, if members answered the prober in it.
	Probed *Answering `json:"probed,omitempty"`
	// Unwritten is set for the same, in a load of keep-alives: from, to. No write was acknowledged for longer than it.
	Unwritten *[2]float64 `json:"no_writes_s,omitempty"`
	// Chance is the one member that was down, for twice as long or more, under a fault that treated clients alike, if this
	// client or region was served at first or in part: it happened to send much to that member.
	Chance string `json:"by_chance_through,omitempty"`
	// Unasked is as in Absence: the member may have served that much sooner.
	Unasked float64 `json:"unasked_ms,omitempty"`
	// Unsent is the longest time in an outage of a member's writes alone in which none went to it, though it could serve
	// for a second of that; else 0.
	Unsent float64 `json:"no_write_sent_ms,omitempty"`
	// Unseen is how much longer it may have been: nobody asked the member, or no operation became due just before.
	Unseen float64 `json:"unseen_ms,omitempty"`
	// Unable is as in Absence.
	Unable float64 `json:"unable_ms,omitempty"`
	// Unlisted is how many more outages the same operations had as parts of wider ones, and UnlistedFor how long those
	// lasted together. For a member's reads alone, or its writes, UnlistedFor is all other time in which they were down.
	Unlisted    int     `json:"unlisted,omitempty"`
	UnlistedFor float64 `json:"unlisted_ms,omitempty"`
}

// Answering names the members that answered the prober's reads in an outage of the load, the first of them at From.
type Answering struct {
	Members []string `json:"members"`
	From    float64  `json:"from_s"`
	Failed  []string `json:"failed,omitempty"` // other members, which left a read of the prober unanswered
	Always  bool     `json:"always,omitempty"` // none of them failed a read of the prober in it
}

// A Scope is whose operations an outage is of.
type Scope string

const (
	OfAll    Scope = "all" // all clients together
	OfRegion Scope = "region"
	OfClient Scope = "client"
	OfMember Scope = "member" // operations sent through a member
)

// To returns when the outage ended, in seconds since the start of the load.
func (d Downtime) To() float64 { return d.From + d.Length/1e3 }

// Span returns when the outage began and ended.
func (d Downtime) Span() [2]float64 { return [2]float64{d.From, d.To()} }

// Overlap returns how many milliseconds of the spans lie in the first one. Each is from, to, in seconds.
func Overlap(in [2]float64, spans ...[2]float64) (ms float64) {
	for _, at := range spans {
		ms += 1e3 * max(0, min(at[1], in[1])-max(at[0], in[0]))
	}
	return stats.Round(ms, 3)
}

// JustThen is how many seconds a fault or an exit may be from the start of an outage and still coincide with it.
const JustThen = 0.5
