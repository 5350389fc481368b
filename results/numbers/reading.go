package numbers

import (
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/results"
)

// Reading is a history together with the facts that all parts of the summary need: when the load began and ended, and
// when faults were in effect.
type Reading struct {
	H    *history.History
	Info Info

	load0   time.Duration // start of the load, since the epoch; 0 where there was none
	LoadEnd time.Duration
	Loaded  bool
	end     time.Duration // the last instant in the record

	strikes            []results.Strike
	seen               map[int]*verification // by strike
	state              *faultState
	served             *outage.Parts // the cached result of service
	FaultFrom, faultTo time.Duration // since the epoch; -1 if no fault was injected
}

// NewReading returns the Reading of a history. It finds the instants that all numbers refer to.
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
		// The runner may record the drain late if a heal is in progress, but no load was sent in that time.
		r.LoadEnd = min(r.LoadEnd, at)
	} else if r.end < r.LoadEnd {
		r.LoadEnd = max(r.end, r.load0) // cut short in the middle of the load
	}
	r.strikes = r.readStrikes()
	r.state = r.replayFaults()
	for i, did := range r.faultActions() {
		if i < len(r.strikes) {
			r.strikes[i].Did = did
			if r.Info.Fronted && !slices.Contains(r.state.members, did.Hosts[0]) && did.Did != results.Partitioned {
				// It hit the front servers, not the members that it chose.
				r.strikes[i].Detail = string(did.Did) + " " + strings.Join(did.Hosts, ", ")
			}
		}
	}
	for i, hosts := range r.impairedHosts() {
		if i < len(r.strikes) && len(hosts) > 0 {
			r.strikes[i].LinksOf = hosts
		}
	}
	for i, did := range r.state.strikes {
		if i >= len(r.strikes) {
			continue // it acted, but was never recorded as injected
		}
		r.strikes[i].Troubled, r.strikes[i].HarmedLeader = did.faultedMembers, did.harmedLeader
		r.strikes[i].TookLeader, r.strikes[i].Nothing = did.tookLeader, did.empty && !did.acted
		r.strikes[i].Redundant, r.strikes[i].Clock, r.strikes[i].Clients = did.redundant, did.clock, did.clients
		if did.exitedAt > 0 {
			r.strikes[i].Felled = new(r.Since(did.exitedAt))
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

// isMeasured reports whether the operation is of the load, and was not due in its warm-up.
func (r *Reading) isMeasured(o *history.Row) bool {
	return o.Stage == history.Load && (r.Info.Warmup == 0 || o.Due >= r.measuredFrom())
}

// Since converts an instant to seconds since the start of the load, to the microsecond.
func (r *Reading) Since(at time.Duration) float64 { return Seconds(at - r.load0) }

// at is the inverse of Since.
func (r *Reading) at(s float64) time.Duration {
	return r.load0 + time.Duration(s*1e6+0.5)*time.Microsecond
}

// Seconds returns d in seconds, to the microsecond.
func Seconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1e6 }

// Millis returns d in milliseconds, to the microsecond.
func Millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1e3 }

// Micros returns d in microseconds.
func Micros(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1e3 }
