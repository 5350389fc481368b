package numbers

import (
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/results"
)

// A Reading is a history with what all of the summary asks of it: when the load
// began and ended, and between which instants faults were in effect.
type Reading struct {
	H    *history.History
	Info Info

	load0   time.Duration // start of the load, since the epoch; 0 where there was none
	LoadEnd time.Duration
	Loaded  bool
	end     time.Duration // the last instant that the record speaks of

	strikes            []results.Strike
	seen               map[int]*verification // by strike
	force              *force
	served             *outage.Parts // what service judged
	FaultFrom, faultTo time.Duration // since the epoch; -1 where nothing struck
}

// NewReading reads the history: the instants that all of its numbers refer to.
func NewReading(h *history.History, info Info) *Reading {
	h = h.Packed()
	r := &Reading{H: h, Info: info, FaultFrom: -1, faultTo: -1}
	r.load0, r.Loaded = h.PhaseStart("load")
	for i := range h.Events {
		r.end = max(r.end, h.Events[i].At)
	}
	for _, o := range h.Rows() {
		r.end = max(r.end, o.Return)
	}
	for i := range h.Passes {
		r.end = max(r.end, h.Passes[i].Return)
	}
	r.LoadEnd = r.load0 + info.Duration
	if at, ok := h.PhaseStart("drain"); ok {
		// the runner may say so late, with a heal in progress: nothing was offered any more
		r.LoadEnd = min(r.LoadEnd, at)
	} else if r.end < r.LoadEnd {
		r.LoadEnd = max(r.end, r.load0) // cut short in the middle of the load
	}
	r.strikes = r.readStrikes()
	r.force = r.forces()
	for i, did := range r.deeds() {
		if i < len(r.strikes) {
			r.strikes[i].Did = did
			if r.Info.Fronted && !slices.Contains(r.force.members, did.Hosts[0]) && did.Did != results.Partitioned {
				// It struck servers, not the members that it chose.
				r.strikes[i].Detail = string(did.Did) + " " + strings.Join(did.Hosts, ", ")
			}
		}
	}
	for i, hosts := range r.linksOf() {
		if i < len(r.strikes) && len(hosts) > 0 {
			r.strikes[i].LinksOf = hosts
		}
	}
	for i, did := range r.force.strikes {
		if i >= len(r.strikes) {
			continue // it did something, and was never said to be in effect
		}
		r.strikes[i].Troubled, r.strikes[i].HarmedLeader = did.troubled, did.harmedLeader
		r.strikes[i].TookLeader, r.strikes[i].Nothing = did.tookLeader, did.empty && !did.something
		r.strikes[i].Redundant, r.strikes[i].Clock, r.strikes[i].Clients = did.redundant, did.clock, did.clients
		if did.felled > 0 {
			r.strikes[i].Felled = new(r.Since(did.felled))
		}
		r.strikes[i].Restarted, r.strikes[i].TookMajority = did.restarted, did.tookMajority
	}
	for _, s := range r.strikes {
		if s.Struck == nil || s.Nothing {
			continue
		}
		from, to := r.at(*s.Acted), r.LoadEnd
		if s.Healed != nil {
			to = r.at(*s.Healed)
		}
		if r.FaultFrom < 0 || from < r.FaultFrom {
			r.FaultFrom = from
		}
		r.faultTo = max(r.faultTo, to)
	}
	return r
}

// measuredFrom returns when the warm-up ended; without one, when the load began.
func (r *Reading) measuredFrom() time.Duration { return r.load0 + r.Info.Warmup }

// measured reports whether the operation is of the load, and was not due in its warm-up.
func (r *Reading) measured(o *history.Row) bool {
	return o.Stage == history.Load && (r.Info.Warmup == 0 || o.Due >= r.measuredFrom())
}

// Since is the instant in seconds since the start of the load, to the microsecond.
func (r *Reading) Since(at time.Duration) float64 { return Seconds(at - r.load0) }

// at returns the inverse of since.
func (r *Reading) at(s float64) time.Duration {
	return r.load0 + time.Duration(s*1e6+0.5)*time.Microsecond
}

// Seconds returns d in seconds, to the microsecond.
func Seconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1e6 }

// Millis returns d in milliseconds, to the microsecond.
func Millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1e3 }

// Micros returns d in microseconds.
func Micros(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1e3 }
