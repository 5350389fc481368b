package history

import (
	"regexp"
	"time"
)

// This file has the events of fault injections and their heals.

// An Injection describes a fault injection that took effect.
type Injection struct {
	Number                 int // the injection's number, counted from 0 across all faults
	Fault                  string
	Target                 string        // for people: "killed n2"
	PlannedFrom, PlannedTo time.Duration // since the start of the load
	// Took is the time from its first action until it was in effect.
	Took  time.Duration
	Tries int
	Rate  float64 // the operations per second to which it raises the load; 0 for other faults
	// Ineffective is true if a condition on which the fault relies did not hold.
	Ineffective bool
	Control     bool   // the fault's size is 0, so nothing was done
	Region      string // that a regional fault cut off; it has no meaning for other faults
}

// NewInjected records that an injection took effect.
func NewInjected(i Injection) Event {
	e := Event{Kind: Injected, Subject: i.Fault, Detail: i.Target, Region: i.Region, Data: data{
		"strike": float64(i.Number), "planned_from": i.PlannedFrom.Seconds(),
		"planned_to": i.PlannedTo.Seconds(), "tries": float64(i.Tries), "took_s": i.Took.Seconds(),
	}}
	if i.Rate > 0 {
		e.Data["rate_per_s"] = i.Rate
	}
	if i.Ineffective {
		e.Data["ineffective"] = 1
	}
	if i.Control {
		e.Data["control"] = 1
	}
	return e
}

// Injection returns the facts of an Injected event. Took is 0 in older records, which do not have it.
func (e Event) Injection() Injection {
	n, _ := e.InjectionNumber()
	return Injection{
		Number: n, Fault: e.Subject, Target: e.Detail, Tries: int(e.Data["tries"]),
		PlannedFrom: seconds(e.Data["planned_from"]), PlannedTo: seconds(e.Data["planned_to"]),
		Took: max(0, seconds(e.Data["took_s"])), Rate: e.Data["rate_per_s"], Ineffective: e.Data["ineffective"] > 0,
		Control: e.Data["control"] > 0, Region: e.cutRegion(),
	}
}

// formerRegionCut matches the text of a cut region, which is all that older records have of it.
var formerRegionCut = regexp.MustCompile(`^cut (.+) \([^()]*\) from all others$`)

func (e Event) cutRegion() string {
	if e.Region != "" {
		return e.Region
	}
	if m := formerRegionCut.FindStringSubmatch(e.Detail); m != nil {
		return m[1]
	}
	return ""
}

// maxInjection bounds injection numbers. A higher number means that the record is damaged.
const maxInjection = 1 << 20

// InjectionNumber returns the number of the injection that the event belongs to, and whether it has one.
func (e Event) InjectionNumber() (int, bool) {
	n, ok := e.Data["strike"]
	if !ok || n < 0 || n >= maxInjection {
		return 0, false
	}
	return int(n), true
}

func injectionData(n int) data { return data{"strike": float64(n)} }

// NewTriggered records that the condition that the injection waited for held. why says how that was observed.
func NewTriggered(injection int, fault, why string) Event {
	return Event{Kind: Triggered, Subject: fault, Detail: why, Data: injectionData(injection)}
}

// NewHealed records that the injection was healed.
func NewHealed(injection int, fault string) Event {
	return Event{Kind: Healed, Subject: fault, Data: injectionData(injection)}
}

// NewVerified records that an end of the injection was observed. subject is a node, a worker, "links", or "" for links
// that the injector observed itself. seen describes the observation.
func NewVerified(injection int, end End, subject, seen string) Event {
	detail := string(end) + ": " + seen
	return Event{Kind: Verified, Subject: subject, Detail: detail, Data: injectionData(injection), End: end}
}

// AsKilled returns the Verified event with the fact that SIGKILL ended its node's process.
func (e Event) AsKilled() Event {
	e.Data["killed"] = 1
	return e
}

// WithBackup returns the Verified event with the fact that a snapshot of its node has arrived.
func (e Event) WithBackup(isDamaged bool) Event {
	e.Data["backup_damaged"] = 0
	if isDamaged {
		e.Data["backup_damaged"] = 1
	}
	return e
}

// Backup reports whether the event is one of WithBackup, and whether its snapshot is damaged.
func (e Event) Backup() (hasArrived, isDamaged bool) {
	damaged, ok := e.Data["backup_damaged"]
	return ok, damaged == 1
}

// Killed reports whether the event is one of AsKilled.
func (e Event) Killed() bool { return e.Kind == Verified && e.Data["killed"] == 1 }

// NewTooShort is NewVerified for an injection that ended before its effect could be observed.
func NewTooShort(injection int, end End, subject, seen string) Event {
	e := NewVerified(injection, end, subject, seen)
	e.Data["too_short"] = 1
	return e
}

// TooShort reports whether the event is one of NewTooShort.
func (e Event) TooShort() bool { return e.Kind == Verified && e.Data["too_short"] == 1 }

// Reclaimed is what a compaction or a defragmentation removed from a member's database.
type Reclaimed struct {
	Revisions *int64 `json:"revisions,omitempty"` // by a compaction
	Bytes     *int64 `json:"bytes,omitempty"`     // by a defragmentation
}

// WithReclaimed adds to a Verified event what the injection reclaimed.
func (e Event) WithReclaimed(r Reclaimed) Event {
	if r.Revisions != nil {
		e.Data["reclaimed_revisions"] = float64(*r.Revisions)
	}
	if r.Bytes != nil {
		e.Data["reclaimed_bytes"] = float64(*r.Bytes)
	}
	return e
}

// Reclaimed returns what WithReclaimed added, or nil.
func (e Event) Reclaimed() *Reclaimed {
	if n, ok := e.Data["reclaimed_revisions"]; ok {
		return &Reclaimed{Revisions: new(int64(n))}
	}
	if n, ok := e.Data["reclaimed_bytes"]; ok {
		return &Reclaimed{Bytes: new(int64(n))}
	}
	return nil
}

// NewMissed records that the injection, or its healing, did not take effect.
func NewMissed(injection int, fault, why string) Event {
	return Event{Kind: Missed, Subject: fault, Detail: why, Data: injectionData(injection)}
}

// Attempted adds to a Missed event how long ago the failed injection began to act.
func (e Event) Attempted(ago time.Duration) Event {
	e.Data["took_s"] = ago.Seconds()
	return e
}

// Attempt returns the time that Attempted added to a Missed event; 0 if the injection did nothing.
func (e Event) Attempt() time.Duration { return max(0, seconds(e.Data["took_s"])) }

// WithRefusal adds to a Missed, Compacted or Defragmented event the answer with which the store refused the step. It
// adds nothing if the answer is "".
func (e Event) WithRefusal(answer string) Event {
	if answer != "" {
		e.Data["refused"] = 1
		e.Finding = answer
	}
	return e
}

// Refusal returns the answer that WithRefusal added, or "".
func (e Event) Refusal() string {
	if e.Data["refused"] != 1 {
		return ""
	}
	return e.Finding
}

// NewStopped records that the injection was skipped because a member that it needs did not serve.
func NewStopped(injection int, fault, why string) Event {
	e := NewMissed(injection, fault, why)
	e.Data["stopped"] = 1
	return e
}

// Stopped reports whether a Missed event comes from NewStopped.
func (e Event) Stopped() bool { return e.Data["stopped"] == 1 }

// NewUnseen records that the injection acted on the subject, but its effect was not observed.
func NewUnseen(injection int, end End, subject string, why error) Event {
	e := NewMissed(injection, subject, string(end)+", but "+why.Error())
	e.End = end
	return e
}

// NewHeld records that the injection put the node into the state.
func NewHeld(injection int, node string, s State) Event {
	return Event{Kind: Held, Subject: node, Detail: string(s), Data: injectionData(injection), State: s}
}

// NewTerminated records that the injection ended the node's process with SIGTERM, and keeps it dead.
func NewTerminated(injection int, node string) Event {
	e := NewHeld(injection, node, Dead)
	e.Data["terminated"] = 1
	return e
}

// Terminated reports whether the process of a Held event was ended by SIGTERM.
func (e Event) Terminated() bool { return e.Data["terminated"] == 1 }

// NewUnpowered records that the injection cut the node's power, and keeps it dead.
func NewUnpowered(injection int, node string) Event {
	e := NewHeld(injection, node, Dead)
	e.Data["power_cut"] = 1
	return e
}

// Unpowered reports whether the node of a Held event lost its power.
func (e Event) Unpowered() bool { return e.Data["power_cut"] == 1 }

// NewReleased records that the injection released the node.
func NewReleased(injection int, node string, s State) Event {
	e := NewHeld(injection, node, s)
	e.Kind = Released
	return e
}

// NewDegraded records that the injection applied an overlay to the links. text describes the overlay.
func NewDegraded(injection int, overlay []Layer, text string) Event {
	return Event{Kind: Degraded, Detail: text, Data: injectionData(injection), Overlay: overlay}
}

// NewRestored records that the injection removed the overlay.
func NewRestored(injection int, overlay []Layer, text string) Event {
	e := NewDegraded(injection, overlay, text)
	e.Kind = Restored
	return e
}

// NewServed records that a node that the injection affected answers clients again. after counts from the healing.
func NewServed(injection int, node string, after time.Duration) Event {
	e := Event{Kind: Served, Subject: node, Data: injectionData(injection)}
	e.Data["after_s"] = after.Seconds()
	return e
}

// After returns the time from the healing until the node of a Served event answered clients again.
func (e Event) After() time.Duration { return seconds(e.Data["after_s"]) }
