package main

import (
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// A run holds the settings and measurements of one recorded run.
type run struct {
	store     string // one of stores
	topology  string
	fault     string
	nodes     string
	loss      string
	rate      string
	manyHeals bool // the fault is injected and healed many times

	verdict     results.Status
	latencies   map[history.Kind][]float64 // of acknowledged operations, in ms
	worstClient results.Share              // see worstClientShare
	stale       check.Staleness
	unseen      int // acknowledged writes that were overwritten unseen
	writes      int
	ops         int     // acknowledged operations
	bytes       float64 // sent between nodes
	cpu         float64 // CPU time of all nodes, in seconds
	catchUps    []check.CaughtUp
}

// stores are the configurations under comparison, in the order of the columns.
var stores = []string{"gossip, ack local", "gossip, ack majority", "etcd, linearizable", "etcd, serializable"}

// readRun reads a run's directory. It returns an error if the run is inconclusive, interrupted or empty.
func readRun(path string) (run, error) {
	var r run
	dir, err := results.Open(path)
	if err != nil {
		return r, err
	}
	plan, err := dir.ReadPlan()
	if err != nil {
		return r, err
	}
	s, err := dir.ReadSummary()
	if err != nil {
		return r, err
	}
	if s.Verdict == results.StatusInconclusive || s.Interrupted || s.Ops.OK == 0 {
		return r, errors.New(s.Reason)
	}
	h, _, err := dir.History()
	if err != nil {
		return r, err
	}
	flag := func(name string) string { return strings.Join(plan.Flags[name], ",") }
	r = run{
		topology:  plan.Args.Topology,
		fault:     plan.Args.Fault,
		nodes:     flag("number-nodes"),
		loss:      flag("link-loss"),
		rate:      flag("rate"),
		manyHeals: len(plan.Injections) > 10,
		verdict:   s.Verdict,
		latencies: map[history.Kind][]float64{},
		ops:       s.Ops.OK,
		stale:     check.Measure(h),
		catchUps:  check.CatchUps(h),
	}
	r.store = "etcd, " + flag("reads")
	if plan.Args.System == "gossip" {
		r.store = "gossip, ack " + flag("ack")
	}
	r.unseen, r.writes = check.Unseen(h)
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Stage == history.Load && o.Outcome == history.OK {
			r.latencies[o.Kind] = append(r.latencies[o.Kind], float64(o.Return-o.Due)/1e6)
		}
	}
	r.worstClient = worstClientShare(h, s.Injections)
	r.bytes = counterIncrease(h, "gossip_peer_sent_bytes_total") +
		counterIncrease(h, "etcd_network_peer_sent_bytes_total")
	r.cpu = counterIncrease(h, "process_cpu_seconds_total")
	return r, nil
}

// latencyLimit is the longest latency at which an operation counts as served.
const latencyLimit = time.Second

// worstClientShare returns the lowest share of any client's operations that were acknowledged within latencyLimit.
// It counts all operations that were due during a fault, even those that could not be sent.
func worstClientShare(h *history.History, injections []results.Injection) results.Share {
	load, _ := h.PhaseStart("load") // fault times are relative to it
	clients := map[string]results.Share{}
	for i := range h.Ops {
		o := &h.Ops[i]
		due := (o.Due - load).Seconds()
		during := slices.ContainsFunc(injections, func(s results.Injection) bool {
			return s.InEffect != nil && s.Healed != nil && due >= *s.InEffect && due < *s.Healed
		})
		if o.Stage != history.Load || !during {
			continue
		}
		c := clients[o.Client]
		c.Offered++
		if o.Outcome == history.OK && o.Return-o.Due <= latencyLimit {
			c.WithinSLO++
		}
		clients[o.Client] = c
	}
	worst := results.Share{Ratio: 2}
	for _, name := range slices.Sorted(maps.Keys(clients)) {
		c := clients[name]
		if c.Ratio = float64(c.WithinSLO) / float64(c.Offered); c.Ratio < worst.Ratio {
			worst = c
		}
	}
	return worst
}

// counterIncrease returns how much a counter grew during the load, summed over the nodes. A counter that fell has
// restarted from zero.
func counterIncrease(h *history.History, name string) (sum float64) {
	last := map[string]float64{}
	from, _ := h.PhaseStart("load")
	to, ended := h.PhaseStart("settle")
	if !ended {
		to = math.MaxInt64
	}
	for _, e := range h.Events {
		v, ok := e.Sample()[name]
		if e.Kind != history.Metrics || !ok || e.At > to {
			continue
		}
		before, known := last[e.Subject]
		last[e.Subject] = v
		switch {
		case !known || e.At < from:
		case v >= before:
			sum += v - before
		default:
			sum += v
		}
	}
	return sum
}
