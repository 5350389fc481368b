package apprecord

import (
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Whole is the subject of events that are about no single instance.
const Whole = "the application"

// The steps that are observed from etcd's side.
const (
	Connected  = history.Step("connected")  // the instance sent a request to etcd at some time
	Registered = history.Step("registered") // it kept a leased key alive before the first fault; see Holding
	Watching   = history.Step("watching")   // it had a lasting watch then; see Holding
	Baseline   = history.Step("baseline")   // the holdings have been noted; see IsTraced
	Used       = history.Step("usage")      // see Usage
	UsedNode   = history.Step("used node")  // a fault asked which node it depends on most; that is the subject
	// HeldLock says that a fault asked for the instances that lead. See LockHolders.
	HeldLock = history.Step("held lock")
	// LoadEnded says that the load of a scenario ended before its planned time, because all faults were over.
	LoadEnded = history.Step("load ended")
	// Drilled says that the run is part of a drill, which judges only the application.
	Drilled = history.Step("drilled")
	// Absent says that the application lacked a holding that a drill expects before the first fault; Detail names it.
	Absent = history.Step("absent")
	// Stalled says that a stall of etcd, or a view that could not be taken, left the subject's rule undecided.
	Stalled = history.Step("stalled")
	// Reopened says that the instance watches a range again, after a fault had dropped its connection in silence.
	Reopened = history.Step("reopened")
	// Unprobed says that the instance has no probe, so its Probed events only show that its process runs.
	Unprobed = history.Step("not probed")
	// Measured says that later probes and exits count in no measure. The run only waits for the rules.
	Measured = history.Step("measured")
)

// A Holding is a leased key or a watched range.
type Holding struct {
	Instance, Keys string
	TTL            time.Duration // of a leased key
	Since          time.Duration // from the run's epoch
}

// NewHolding returns a Registered or Watching event.
func NewHolding(step history.Step, h Holding) history.Event {
	e := New(step, h.Instance, h.Keys)
	e.Data = map[string]float64{"ttl_ns": float64(h.TTL), "since_ns": float64(h.Since)}
	return e
}

// HoldingOf returns the holding of a Registered or Watching event.
func HoldingOf(e history.Event) Holding {
	return Holding{e.Subject, e.Detail, time.Duration(e.Data["ttl_ns"]), time.Duration(e.Data["since_ns"])}
}

// NewBaseline returns a Baseline event.
func NewBaseline(traced bool) history.Event {
	e := New(Baseline, Whole, "")
	if traced {
		e.Data = map[string]float64{"traced": 1}
	}
	return e
}

// IsTraced reports whether a Baseline event comes from an etcd that showed each request.
func IsTraced(e history.Event) bool { return e.Data["traced"] == 1 }

// Usage is what all instances use of etcd at one time.
type Usage struct {
	Watchers, Leases int
	Requests         int // since their start
	Leaderless       int // of these, how many a node refused because it had no leader
	MissingKeys      int // of those that were Registered
}

// NewUsage returns a Used event.
func NewUsage(u Usage) history.Event {
	e := New(Used, Whole, "")
	e.Data = map[string]float64{
		"watchers": float64(u.Watchers), "leases": float64(u.Leases), "requests": float64(u.Requests),
		"leaderless": float64(u.Leaderless), "missing_keys": float64(u.MissingKeys),
	}
	return e
}

// UsageOf returns the usage of a Used event.
func UsageOf(e history.Event) Usage {
	count := func(name string) int { return int(e.Data[name]) }
	return Usage{count("watchers"), count("leases"), count("requests"), count("leaderless"), count("missing_keys")}
}

// LockHolders returns the hosts of a HeldLock event. Its Detail is their list, so that format must not change.
func LockHolders(e history.Event) []string { return strings.Split(e.Detail, ",") }
