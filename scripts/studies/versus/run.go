package main

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// run is what is compared of one run.
type run struct {
	store    string // one of stores
	topology string
	fault    string
	nodes    string
	loss     string
	rate     string
	repeated bool // of the runs with many heals

	verdict  results.Status
	took     map[history.Kind][]float64 // latencies of acknowledged operations, in ms
	good     results.Share              // of the client that was worst off, while the fault lasted
	longest  float64                    // outage through that member that was worst off, in ms
	stale    check.Staleness
	unseen   int // acknowledged writes that were overwritten unseen
	writes   int
	ops      int     // acknowledged
	bytes    float64 // that members sent each other
	cpu      float64 // seconds of processor time of all members
	catchUps []check.CaughtUp
	machine  string
}

// stores are what is compared, in the order of the columns.
var stores = []string{"gossip, ack local", "gossip, ack majority", "etcd, linearizable", "etcd, serializable"}

func read(path string) (run, error) {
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
	if s.Verdict == results.StatusHarness || s.Interrupted || s.Ops.OK == 0 {
		return r, errors.New(s.Reason)
	}
	h, _, err := dir.History()
	if err != nil {
		return r, err
	}
	flag := func(name string) string { return strings.Join(plan.Flags[name], ",") }
	r = run{
		topology: plan.Words.Topology, fault: plan.Words.Fault, nodes: flag("number-nodes"), loss: flag("link-loss"), rate: flag("rate"), repeated: len(plan.Strikes) > 10,
		verdict: s.Verdict, took: map[history.Kind][]float64{}, ops: s.Ops.OK, stale: check.Measure(h), catchUps: check.CatchUps(h),
		machine: plan.Machine["processor"],
	}
	r.store = "etcd, " + flag("reads")
	if plan.Words.System == "gossip" {
		r.store = "gossip, ack " + flag("ack")
	}
	r.unseen, r.writes = check.Unseen(h)
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Stage == history.Load && o.Outcome == history.OK {
			r.took[o.Kind] = append(r.took[o.Kind], float64(o.Return-o.Due)/1e6)
		}
	}
	r.good = worstOff(h, s.Strikes)
	for _, m := range s.Outages.Members {
		r.longest = max(r.longest, m.Length)
	}
	r.bytes = rise(h, "gossip_peer_sent_bytes_total") + rise(h, "etcd_network_peer_sent_bytes_total")
	r.cpu = rise(h, "process_cpu_seconds_total")
	return r, nil
}

// prompt is within what time an operation must be acknowledged to count, of either store.
const prompt = time.Second

// worstOff returns how much was acknowledged promptly of what the client that was worst off wanted
// while a fault was in effect, whether or not it could be sent.
func worstOff(h *history.History, strikes []results.Strike) results.Share {
	load, _ := h.PhaseStart("load") // times of strikes are counted from there
	clients := map[string]results.Share{}
	for i := range h.Ops {
		o := &h.Ops[i]
		due := (o.Due - load).Seconds()
		during := slices.ContainsFunc(strikes, func(s results.Strike) bool {
			return s.Struck != nil && s.Healed != nil && due >= *s.Struck && due < *s.Healed
		})
		if o.Stage != history.Load || !during {
			continue
		}
		c := clients[o.Client]
		c.Offered++
		if o.Outcome == history.OK && o.Return-o.Due <= prompt {
			c.Good++
		}
		clients[o.Client] = c
	}
	worst := results.Share{Ratio: 2}
	for _, name := range slices.Sorted(maps.Keys(clients)) {
		c := clients[name]
		if c.Ratio = float64(c.Good) / float64(c.Offered); c.Ratio < worst.Ratio {
			worst = c
		}
	}
	return worst
}

// rise returns by how much the members' counters rose between the first and the last sample of the
// load, all together. A counter that fell began anew.
func rise(h *history.History, name string) (sum float64) {
	last := map[string]float64{}
	from, _ := h.PhaseStart("load")
	to, ended := h.PhaseStart("settle")
	if !ended {
		to = time.Duration(1<<63 - 1)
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
