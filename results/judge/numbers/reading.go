package numbers

import (
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// Reading is a history together with the facts that all parts of the summary need: when the load began and ended, and
// when faults were in effect.
type Reading struct {
	H    *history.History
	Info Info

	loadStart time.Duration // since the epoch; 0 if there was no load
	LoadEnd   time.Duration // since the epoch
	Loaded    bool          // the run reached its load phase
	recordEnd time.Duration // the last instant in the record

	strikes            []results.Strike
	verifications      map[int]*verification // by fault number
	timeline           *replay.Timeline
	state              *faultState
	unable             map[string][][2]float64 // the result of unableSpans
	trips              []roundTrip
	windows            *rateWindows              // set by tallyLoad
	cachedService      *outage.Parts             // the cached result of service
	cachedNodes        []outage.Part             // the cached result of serviceOfNodes
	opsByMember        map[string][]*history.Row // the index of sentTo
	FaultFrom, faultTo time.Duration             // since the epoch; -1 if no fault was injected
}

// NewReading returns the Reading of a history. It finds the instants that all numbers refer to.
func NewReading(h *history.History, info Info) *Reading {
	h = h.Packed()
	r := &Reading{H: h, Info: info, FaultFrom: -1, faultTo: -1, opsByMember: map[string][]*history.Row{}}
	r.loadStart, r.Loaded = h.PhaseStart("load")
	for i := range h.Events {
		r.recordEnd = max(r.recordEnd, h.Events[i].At)
	}
	for _, o := range h.Rows() {
		r.recordEnd = max(r.recordEnd, o.Return)
	}
	for i := range h.Passes {
		r.recordEnd = max(r.recordEnd, h.Passes[i].Return)
	}
	r.LoadEnd = r.loadStart + info.Duration
	if at, ok := h.PhaseStart("drain"); ok {
		// The runner may record the drain late if a heal is in progress, but no load was sent in that time.
		r.LoadEnd = min(r.LoadEnd, at)
	} else if r.recordEnd < r.LoadEnd {
		r.LoadEnd = max(r.recordEnd, r.loadStart) // cut short in the middle of the load
	}
	r.strikes = r.readInjections()
	r.verifySpikes()
	r.timeline = replay.New(h.Events, info.Links, info.Leaderless)
	r.state = r.replayFaults()
	r.addFaultTargets()
	r.addFaultEffects()
	r.setFaultWindow()
	r.unable, r.trips = r.unableSpans(), r.roundTrips()
	return r
}

// addFaultTargets sets what each injection did, and to which hosts.
func (r *Reading) addFaultTargets() {
	for i, action := range r.faultActions() {
		if i >= len(r.strikes) {
			continue
		}
		r.strikes[i].Did = action
		if trait.Has(r.strikes[i].Fault, trait.Regional) && action.Did != results.Partitioned {
			// The region may have a single node.
			action.Region = r.Info.Regions[action.Hosts[0]]
		}
		if r.Info.Fronted && !slices.Contains(r.state.members, action.Hosts[0]) && action.Did != results.Partitioned {
			// It hit the front servers, not the members that it chose.
			r.strikes[i].Detail = string(action.Did) + " " + strings.Join(action.Hosts, ", ")
		}
	}
	for i, hosts := range r.impairedHosts() {
		if i < len(r.strikes) && len(hosts) > 0 {
			r.strikes[i].LinksOf = hosts
		}
	}
}

// addFaultEffects copies the results of replayFaults to the injections.
func (r *Reading) addFaultEffects() {
	for i, effect := range r.state.effects {
		if i >= len(r.strikes) {
			continue // it acted, but was never recorded as injected
		}
		s := &r.strikes[i]
		s.Troubled, s.Restarted = effect.faultedMembers, effect.restarted
		s.TookLeader, s.TookMajority, s.HarmedLeader = effect.tookLeader, effect.tookMajority, effect.hitLeader
		s.Redundant, s.Clock, s.Clients = effect.redundant, effect.clockOnly, effect.hitClients
		s.Nothing = effect.emptyOverlay && !effect.acted
		if effect.leaderBackAt > 0 {
			s.LeaderBack = new(r.Since(effect.leaderBackAt))
		}
		if effect.exitedAt > 0 {
			s.Felled = new(r.Since(effect.exitedAt))
		}
	}
}

// setFaultWindow sets when the first fault acted and when the last one was healed.
func (r *Reading) setFaultWindow() {
	for _, s := range r.strikes {
		if !s.TookEffect() {
			continue
		}
		from, to := r.instantAt(*s.Acted), r.LoadEnd
		if s.Healed != nil {
			to = r.instantAt(*s.Healed)
		}
		if r.FaultFrom < 0 || from < r.FaultFrom {
			r.FaultFrom = from
		}
		r.faultTo = max(r.faultTo, to)
	}
}

// measuredFrom returns the end of the warm-up, or the start of the load if there was none.
func (r *Reading) measuredFrom() time.Duration { return r.loadStart + r.Info.Warmup }

// isMeasured reports whether the operation belongs to the load and was not due in its warm-up.
func (r *Reading) isMeasured(o *history.Row) bool {
	return o.Stage == history.Load && (r.Info.Warmup == 0 || o.Due >= r.measuredFrom())
}

// Since converts an instant to seconds since the start of the load, to the microsecond.
func (r *Reading) Since(at time.Duration) float64 { return Seconds(at - r.loadStart) }

// instantAt is the inverse of Since.
func (r *Reading) instantAt(seconds float64) time.Duration {
	return r.loadStart + time.Duration(seconds*1e6+0.5)*time.Microsecond
}

// Seconds returns d in seconds, to the microsecond.
func Seconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1e6 }

// Micros returns d in microseconds.
func Micros(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1e3 }
