// Package apprecord defines the events of a user's application in the record, and the check that judges them. It is
// pure. The subject of each event is an instance: "app on c1".
package apprecord

import (
	"cmp"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Kind is the kind of all these events.
const Kind history.EventKind = "app"

// The steps of an instance.
const (
	Started     = history.Started              // a process started
	Exited      = history.Finished             // it exited by itself; see Exit
	Killed      = history.Step("killed")       // a fault killed it
	Ready       = history.Ready                // all instances served, before the load; see Group
	Probed      = history.Step("probe")        // a probe asked whether it serves; see Probe
	LeaderProbe = history.Step("leader probe") // a probe asked whether it leads; see Probe
	GaveUp      = history.GaveUp               // it did not serve in time after the cluster settled; Detail says why
)

// The steps of the Whole application while it starts.
const (
	Unseen  = history.Step("unseen") // it did not start, and no instance was seen to use etcd
	Advised = history.Step("advice") // Detail says what may be keeping it from starting
)

// AdvicePrefix begins the line in which a run's progress shows an Advised event.
const AdvicePrefix = "hint: "

// Group returns the service of a Ready event's instance, or the group of services that count as one with it.
func Group(ready history.Event) string { return cmp.Or(ready.Detail, Service(ready.Subject)) }

// Instance returns the name of the service's instance on the host.
func Instance(service, host string) string {
	return history.Instance{Program: service, Host: host}.String()
}

// Service returns the service of an instance.
func Service(instance string) string { return history.ParseInstance(instance).Program }

// Host returns the host of an instance.
func Host(instance string) string { return history.ParseInstance(instance).Host }

// New returns an event of the instance.
func New(step history.Step, instance, detail string) history.Event {
	return history.Event{Kind: Kind, Step: step, Subject: instance, Detail: detail}
}

// NewExit returns the event of an exit with a status such as "exit status 1". note names the instance's log.
func NewExit(instance, status, note string) history.Event {
	return New(Exited, instance, status+"\n"+note)
}

// Exit returns the status and the note of an Exited event. Earlier releases had the log's last line as the note.
func Exit(e history.Event) (status, note string) {
	status, note, _ = strings.Cut(e.Detail, "\n")
	return status, note
}

// A Probe is one question to an instance. Its times count from the run's epoch.
type Probe struct {
	Call, Return time.Duration
	OK           bool
}

// NewProbe returns the event of a probe, whose step is Probed or LeaderProbe. answer is for people.
func NewProbe(step history.Step, instance string, p Probe, answer string) history.Event {
	e := New(step, instance, answer)
	e.At = p.Return
	e.Data = map[string]float64{"took_ns": float64(p.Return - p.Call)}
	if p.OK {
		e.Data["ok"] = 1
	}
	return e
}

// ProbeOf returns the probe of a Probed or LeaderProbe event.
func ProbeOf(e history.Event) Probe {
	return Probe{Call: e.At - time.Duration(e.Data["took_ns"]), Return: e.At, OK: e.Data["ok"] == 1}
}
