package results

import (
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// A Downtime is one outage as reports show it: whom it affected, when, and what it is attributed to. An outage of only
// some operations, such as one client's or the writes, is listed only if it lasted longer than the wider outage that it
// overlaps. Otherwise it is part of that outage.
type Downtime struct {
	Scope Scope `json:"scope"`
	// Of names the client, region or node. It is absent for an outage of all clients together.
	Of string `json:"of,omitempty"`
	// Kind is "reads" or "writes" if only those were down. Otherwise it is absent.
	Kind   string  `json:"kind,omitempty"`
	From   float64 `json:"from_s"`
	Length float64 `json:"length_ms"` // up to the end of the load, if Lasted
	Lasted bool    `json:"lasted"`    // it had not ended when the load did
	// Possibly is true if only three to nine operations were due and none got a response. That is too few to be sure of
	// an outage.
	Possibly bool `json:"possibly,omitempty"`

	// Injection is the index in Summary.Injections of the injection that the outage is attributed to. It is null if
	// none had acted.
	Injection *int `json:"strike"`
	Heal      bool `json:"heal,omitempty"` // it is attributed to the heal of that injection
	// Restarted is the node that reckon restarted in order to inject a process fault. The outage began with that
	// restart, before the fault was in effect.
	Restarted string `json:"restarted,omitempty"`
	// Tried is the index of a failed injection that began to act with the outage, or up to a second before it.
	Tried *int `json:"strike_tried,omitempty"`
	// Typed is the index in Summary.Typed of a command that a user ran on a host just before the outage. It is a more
	// likely cause than Injection. It is absent if there was none.
	Typed *int `json:"typed,omitempty"`
	// Defragmenting is the node that --defrag-every was defragmenting for most of the outage, if no fault had just
	// acted. That is a more likely cause than Injection.
	Defragmenting string `json:"defragmenting,omitempty"`
	// Late is the time from the fault, heal or command to the start of the outage. It is absent unless there was
	// service in between.
	Late float64 `json:"late_ms,omitempty"`
	// Others lists the other injections that were in effect during the outage, as indexes in Summary.Injections. They
	// may have caused or prolonged it.
	Others []int `json:"strikes_meanwhile,omitempty"`
	// Amid is true if other faults overlap the outage, and Injection is no more likely a cause than they are.
	Amid bool `json:"amid_faults,omitempty"`
	// Already lists the nodes that had failed before the injection and were still down when the outage began. It is
	// absent for the outage of a node.
	Already []string `json:"already_down,omitempty"`
	// NoMajority is the time within the outage in which the faults together left no majority running and connected.
	NoMajority float64 `json:"no_majority_ms,omitempty"`
	// NoLeader is the time within the outage in which no leader was observed.
	NoLeader float64 `json:"no_leader_ms,omitempty"`
	// Kept is true for a node's outage if a fault kept the node stopped or cut off for most of it, so that it could not
	// serve.
	Kept bool `json:"kept_away,omitempty"`
	// After is how long the outage went on after the end of the last fault that may have caused it. It is set if Kept
	// is true, and for any outage under overlapping faults.
	After float64 `json:"after_fault_ms,omitempty"`
	// KeptFor is how long faults kept the node stopped or cut off.
	KeptFor float64 `json:"kept_away_ms,omitempty"`
	// Idle is the time within the outage in which no operation became due. It is at most the part of the outage that a
	// missing leader or majority does not confirm.
	Idle float64 `json:"idle_ms,omitempty"`
	// Answered is the share of the outage's operations that were still acknowledged in time. It is absent below 0.1.
	Answered float64 `json:"answered_ratio,omitempty"`
	// Through is as in Outage. It is set only if that node was down, and another was not, for most of the outage.
	Through string `json:"through,omitempty"`
	// ThroughToo lists other nodes that were down, if nearly all operations went to these and Through together.
	ThroughToo []string `json:"through_too,omitempty"`
	// Spared lists the nodes that had no outage, not even a possible one, during a read outage of all clients. It is
	// set only if nodes serve reads locally.
	Spared []string `json:"spared,omitempty"`
	// Probed is set for the longest outage of all operations, if nodes responded to the prober during it.
	Probed *Answering `json:"probed,omitempty"`
	// Unwritten is an interval (from, to), longer than the outage, in which no write was acknowledged. It is set only
	// for the longest outage of all operations in a load of keep-alives.
	Unwritten *[2]float64 `json:"no_writes_s,omitempty"`
	// Chance is the node that explains why this client or region had an outage under a fault that treated all clients
	// alike: it happened to send many operations to that node. It was the only node that was down, and for at least
	// twice as long. It is set only if the client or region was served at first or in part.
	Chance string `json:"by_chance_through,omitempty"`
	// Unasked is as in Absence. The node may have been able to serve that much sooner.
	Unasked float64 `json:"unasked_ms,omitempty"`
	// Unsent is the longest time in which no write was sent to a node during an outage of only its writes. It is absent
	// unless the node could serve for a second of that time.
	Unsent float64 `json:"no_write_sent_ms,omitempty"`
	// Unseen is how much longer the outage may have been, because no request went to the node, or because no operation
	// became due just before the outage.
	Unseen float64 `json:"unseen_ms,omitempty"`
	// Unable is as in Absence.
	Unable float64 `json:"unable_ms,omitempty"`
	// Unlisted counts the further outages of the same operations that were part of wider outages. UnlistedFor is their
	// total length. For only the reads or only the writes of a node, UnlistedFor is all their other downtime.
	Unlisted    int     `json:"unlisted,omitempty"`
	UnlistedFor float64 `json:"unlisted_ms,omitempty"`
}

// Answering lists the nodes that responded to the prober's reads during an outage of the load. From is the time of the
// first response.
type Answering struct {
	Members []string `json:"members"`
	From    float64  `json:"from_s"`
	Failed  []string `json:"failed,omitempty"` // other nodes, which did not respond to one of those reads
	Always  bool     `json:"always,omitempty"` // none of Members failed such a read during the outage
}

// A Scope says whose operations an outage affected.
type Scope string

const (
	OfAll    Scope = "all" // all clients together
	OfRegion Scope = "region"
	OfClient Scope = "client"
	OfMember Scope = "member" // operations sent through one node
)

// To returns when the outage ended, in seconds since the start of the load.
func (d Downtime) To() float64 { return d.From + d.Length/1e3 }

// Span returns when the outage began and ended.
func (d Downtime) Span() [2]float64 { return [2]float64{d.From, d.To()} }

// IsSameEvent reports whether the outage of a part only repeats a wider one. Less than floor milliseconds, the part's
// minimum outage length, may lie outside that. A certain outage of clients must also not be longer by half a second,
// because floor grows to seconds at a low rate.
func (d Downtime) IsSameEvent(wider Downtime, floor float64) bool {
	overlap := Overlap(d.Span(), wider.Span())
	if overlap > 0 {
		overlap += d.Idle
	}
	isLonger := d.isOfClients() && d.Length-wider.Length >= history.MinOutageMillis
	return d.Length-overlap < floor && !isLonger
}

// Overlap returns how many milliseconds of the spans lie in the first one. Each is from, to, in seconds.
func Overlap(in [2]float64, spans ...[2]float64) (ms float64) {
	for _, at := range spans {
		ms += 1e3 * max(0, min(at[1], in[1])-max(at[0], in[0]))
	}
	return stats.Round(ms, 3)
}

// JustThen is how many seconds a fault or an exit may be from the start of an outage and still coincide with it.
const JustThen = history.MinOutageMillis / 1e3

// IsOfNode reports whether the outage is that of a node, and not of clients.
func (d Downtime) IsOfNode() bool { return d.Scope == OfMember }
