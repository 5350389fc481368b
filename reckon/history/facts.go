package history

import (
	"math"
	"time"
)

// data is shorthand for an event's numbers.
type data map[string]float64

// When returns the event with At set. An event without At gets the time at which it is recorded.
func (e Event) When(at time.Duration) Event {
	e.At = at
	return e
}

// NewPhase records that the run entered a phase.
func NewPhase(name string) Event { return Event{Kind: Phase, Subject: name} }

// NewBuild records that the run entered its first phase; epoch is the wall clock's time of its epoch.
func NewBuild(epoch time.Time) Event {
	return Event{Kind: Phase, Subject: "build", Data: data{"unix_s": float64(epoch.UnixMicro()) / 1e6}}
}

// Epoch returns the wall clock's time of the run's epoch, where the event holds it.
func (e Event) Epoch() (time.Time, bool) {
	s, ok := e.Data["unix_s"]
	if !ok || e.Kind != Phase {
		return time.Time{}, false
	}
	return time.UnixMicro(int64(math.Round(s * 1e6))), true
}

// Counts holds the number of records of each kind. A field is -1 if the recording does not state it.
type Counts struct{ Ops, Changes, Passes, Notices int }

// NewDone records that the run ended, with the number of records that it wrote.
func NewDone(c Counts) Event {
	return Event{Kind: Phase, Subject: "done", Data: data{
		"ops": float64(c.Ops), "changes": float64(c.Changes), "passes": float64(c.Passes), "notices": float64(c.Notices),
	}}
}

// Done returns the counts in the run's last event, and whether e is that event.
func (e Event) Done() (Counts, bool) {
	count := func(name string) int {
		if n, ok := e.Data[name]; ok {
			return int(n)
		}
		return -1
	}
	c := Counts{Ops: count("ops"), Changes: count("changes"), Passes: count("passes"), Notices: count("notices")}
	return c, e.Kind == Phase && e.Subject == "done"
}

// An Injection describes a fault injection that took effect.
type Injection struct {
	Strike                 int // the injection's number, counted from 0 across all faults
	Fault                  string
	Target                 string        // for people: "killed n2"
	PlannedFrom, PlannedTo time.Duration // since the start of the load
	// Took is the time from its first action until it was in effect.
	Took  time.Duration
	Tries int
	Rate  float64 // the operations per second to which it raises the load; 0 for other faults
	// Ineffective is true if a condition on which the fault relies did not hold.
	Ineffective bool
	Control     bool // the fault's size is 0, so nothing was done
}

// NewStruck records that an injection took effect.
func NewStruck(i Injection) Event {
	e := Event{Kind: Struck, Subject: i.Fault, Detail: i.Target, Data: data{
		"strike": float64(i.Strike), "planned_from": i.PlannedFrom.Seconds(),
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

// Injection returns the facts of a Struck event. Took is 0 in older records, which do not have it.
func (e Event) Injection() Injection {
	n, _ := e.Strike()
	return Injection{
		Strike: n, Fault: e.Subject, Target: e.Detail, Tries: int(e.Data["tries"]),
		PlannedFrom: seconds(e.Data["planned_from"]), PlannedTo: seconds(e.Data["planned_to"]),
		Took: max(0, seconds(e.Data["took_s"])), Rate: e.Data["rate_per_s"], Ineffective: e.Data["ineffective"] > 0,
		Control: e.Data["control"] > 0,
	}
}

func seconds(s float64) time.Duration { return time.Duration(math.Round(s * 1e9)) }

// maxStrike bounds injection numbers. A higher number means that the record is damaged.
const maxStrike = 1 << 20

// Strike returns the number of the injection that the event belongs to, and whether it has one.
func (e Event) Strike() (int, bool) {
	n, ok := e.Data["strike"]
	if !ok || n < 0 || n >= maxStrike {
		return 0, false
	}
	return int(n), true
}

func strikeData(n int) data { return data{"strike": float64(n)} }

// NewTriggered records that the condition that the injection waited for held. why says how that was observed.
func NewTriggered(strike int, fault, why string) Event {
	return Event{Kind: Triggered, Subject: fault, Detail: why, Data: strikeData(strike)}
}

// NewHealed records that the injection was healed.
func NewHealed(strike int, fault string) Event {
	return Event{Kind: Healed, Subject: fault, Data: strikeData(strike)}
}

// NewVerified records that an end of the injection was observed. subject is a node, a worker, "links", or "" for links
// that the injector observed itself. seen describes the observation.
func NewVerified(strike int, end End, subject, seen string) Event {
	detail := string(end) + ": " + seen
	return Event{Kind: Verified, Subject: subject, Detail: detail, Data: strikeData(strike), End: end}
}

// NewTooShort is NewVerified for an injection that ended before its effect could be observed.
func NewTooShort(strike int, end End, subject, seen string) Event {
	e := NewVerified(strike, end, subject, seen)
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
func NewMissed(strike int, fault, why string) Event {
	return Event{Kind: Missed, Subject: fault, Detail: why, Data: strikeData(strike)}
}

// Attempted adds to a Missed event how long ago the failed injection began to act.
func (e Event) Attempted(ago time.Duration) Event {
	e.Data["took_s"] = ago.Seconds()
	return e
}

// Attempt returns the time that Attempted added to a Missed event; 0 if the injection did nothing.
func (e Event) Attempt() time.Duration { return max(0, seconds(e.Data["took_s"])) }

// NewStopped records that the injection was skipped because a member that it needs did not serve.
func NewStopped(strike int, fault, why string) Event {
	e := NewMissed(strike, fault, why)
	e.Data["stopped"] = 1
	return e
}

// Stopped reports whether a Missed event comes from NewStopped.
func (e Event) Stopped() bool { return e.Data["stopped"] == 1 }

// NewUnseen records that the injection acted on the subject, but its effect was not observed.
func NewUnseen(strike int, end End, subject string, why error) Event {
	e := NewMissed(strike, subject, string(end)+", but "+why.Error())
	e.End = end
	return e
}

// NewHeld records that the injection put the node into the state.
func NewHeld(strike int, node string, s State) Event {
	return Event{Kind: Held, Subject: node, Detail: string(s), Data: strikeData(strike), State: s}
}

// NewTerminated records that the injection ended the node's process with SIGTERM, and keeps it dead.
func NewTerminated(strike int, node string) Event {
	e := NewHeld(strike, node, Dead)
	e.Data["terminated"] = 1
	return e
}

// Terminated reports whether the process of a Held event was ended by SIGTERM.
func (e Event) Terminated() bool { return e.Data["terminated"] == 1 }

// NewUnpowered records that the injection cut the node's power, and keeps it dead.
func NewUnpowered(strike int, node string) Event {
	e := NewHeld(strike, node, Dead)
	e.Data["power_cut"] = 1
	return e
}

// Unpowered reports whether the node of a Held event lost its power.
func (e Event) Unpowered() bool { return e.Data["power_cut"] == 1 }

// NewReleased records that the injection released the node.
func NewReleased(strike int, node string, s State) Event {
	e := NewHeld(strike, node, s)
	e.Kind = Released
	return e
}

// NewDegraded records that the injection applied an overlay to the links. text describes the overlay.
func NewDegraded(strike int, overlay []Layer, text string) Event {
	return Event{Kind: Degraded, Detail: text, Data: strikeData(strike), Overlay: overlay}
}

// NewRestored records that the injection removed the overlay.
func NewRestored(strike int, overlay []Layer, text string) Event {
	e := NewDegraded(strike, overlay, text)
	e.Kind = Restored
	return e
}

// NewServed records that a node that the injection affected answers clients again. after counts from the healing.
func NewServed(strike int, node string, after time.Duration) Event {
	e := Event{Kind: Served, Subject: node, Data: strikeData(strike)}
	e.Data["after_s"] = after.Seconds()
	return e
}

// After returns the time from the healing until the node of a Served event answered clients again.
func (e Event) After() time.Duration { return seconds(e.Data["after_s"]) }

// NewSettled records that the cluster was stable, led by the node, according to its members.
func NewSettled(leader string) Event { return Event{Kind: Settled, Subject: leader} }

// NewServing records that the cluster was stable, and how many members each served a client. leader is "" for a
// leaderless system.
func NewServing(leader string, members int) Event {
	e := NewSettled(leader)
	e.Data = data{"members": float64(members)}
	return e
}

// Members returns how many members of a Settled event served clients; 0 where none was asked to.
func (e Event) Members() int { return int(e.Data["members"]) }

// NewUnsettled records that the cluster did not become stable within the bound.
func NewUnsettled(bound time.Duration, missing string) Event {
	return Event{Kind: Unsettled, Detail: missing, Data: data{"bound_s": bound.Seconds()}}
}

// Bound returns how long the cluster of an Unsettled event had to become stable.
func (e Event) Bound() time.Duration { return seconds(e.Data["bound_s"]) }

// NewEnded records that the node's process ended by itself.
func NewEnded(node, how string) Event { return Event{Kind: Ended, Subject: node, Detail: how} }

// NewLeads records that the node was first seen leading the term.
func NewLeads(node string, term uint64) Event {
	return Event{Kind: Leads, Subject: node, Data: data{"term": float64(term)}}
}

// NewLeaderless records that no node leads any more.
func NewLeaderless() Event { return Event{Kind: Leads} }

// Term returns the term of a Leads event; 0 where no node leads.
func (e Event) Term() uint64 { return uint64(e.Data["term"]) }

// NewUp records that the node began to answer.
func NewUp(node string) Event { return Event{Kind: Up, Subject: node} }

// NewDown records that the node ceased to answer.
func NewDown(node string, why error) Event {
	return Event{Kind: Down, Subject: node, Detail: why.Error()}
}

// NewExited records that the node's process exited under a fault that explains it. The node may already have been down.
func NewExited(node string, why error) Event {
	e := NewDown(node, why)
	e.Data = data{"exited": 1}
	return e
}

// Exited reports whether the event is one of NewExited.
func (e Event) Exited() bool { return e.Kind == Down && e.Data["exited"] == 1 }

// NewNoise records a sample of the host machine's activity, as percentages by name.
func NewNoise(sample map[string]float64) Event { return Event{Kind: Noise, Data: sample} }

// NewMetrics records a sample of the member's own metrics by name.
func NewMetrics(member string, sample map[string]float64) Event {
	return Event{Kind: Metrics, Subject: member, Data: sample}
}

// Sample returns the numbers of a Noise or Metrics event by name.
func (e Event) Sample() map[string]float64 { return e.Data }

// NewHash records that the member returned this hash for the state at the revision.
func NewHash(member string, revision int64, hash uint32) Event {
	return Event{Kind: Hash, Subject: member, Data: data{"revision": float64(revision), "hash": float64(hash)}}
}

// Hash returns the facts of a Hash event, and whether it has both. A number that does not fit into
// 32 bits is no hash: truncated, it might equal another.
func (e Event) Hash() (revision int64, hash uint32, ok bool) {
	r, hasRevision := e.Data["revision"]
	h, hasHash := e.Data["hash"]
	isUint32 := h == math.Trunc(h) && h >= 0 && h <= math.MaxUint32
	complete := hasRevision && hasHash && isUint32
	return int64(r), uint32(h), e.Kind == Hash && complete
}

// NewCollected records that the member's change history has been collected completely.
func NewCollected(member string, changes int, newest int64) Event {
	return Event{Kind: Collected, Subject: member, Data: data{"changes": float64(changes), "revision": float64(newest)}}
}

// WithInitialRevision adds to a Collected event the revision of the data that the store started with.
func (e Event) WithInitialRevision(revision int64) Event {
	e.Data["initial_revision"] = float64(revision)
	return e
}

// InitialRevision returns the store's revision before the run's first change, according to a Collected event. It is 0
// if the store started empty.
func (e Event) InitialRevision() int64 { return int64(e.Data["initial_revision"]) }

// NewFollowed is NewCollected for changes that come from a watch. The store had earlier changes, but none to the run's
// keys.
func NewFollowed(member string, changes int, newest int64) Event {
	e := NewCollected(member, changes, newest)
	e.Data["from_before"] = 1
	return e
}

// FromBefore reports, for a Collected event, whether the change history begins before the run's first write, whatever
// its revision. For a Down event, it reports whether the node was down before the run began.
func (e Event) FromBefore() bool { return e.Data["from_before"] == 1 }

// Changes returns how many changes were recorded according to a Collected event.
func (e Event) Changes() int { return int(e.Data["changes"]) }

// NewWorked records that the worker reported a step of its part in a pass.
func NewWorked(worker string, step Step, pass string) Event {
	return Event{Kind: Worked, Subject: worker, Detail: string(step) + " " + pass, Step: step, Pass: pass}
}

// NewViolated records that at that step of a simulation the invariant was violated.
func NewViolated(invariant string, step uint64, how string) Event {
	return Event{Kind: Violated, Subject: invariant, Detail: how, Data: data{"step": float64(step)}}
}

// ViolatedAt returns the step of a Violated event.
func (e Event) ViolatedAt() uint64 { return uint64(e.Data["step"]) }

// NewTyped records the end of a command that the user ran on the host.
func NewTyped(host, line string, took time.Duration, status int) Event {
	return Event{Kind: Typed, Subject: host, Detail: line, Data: data{
		"took_s": took.Seconds(), "status": float64(status),
	}}
}

// Typed returns how long the command of a Typed event took, and its exit status.
func (e Event) Typed() (took time.Duration, status int) {
	return max(0, seconds(e.Data["took_s"])), int(e.Data["status"])
}

// NewHarness records that something makes the run inconclusive.
func NewHarness(why string) Event { return Event{Kind: Harness, Detail: why} }

// NewInterrupted records that the run was cut short.
func NewInterrupted(how string) Event { return Event{Kind: Interrupted, Detail: how} }

// NewCompacted records a compaction up to the revision through the member. err is nil if it succeeded.
func NewCompacted(member string, revision int64, err error) Event {
	return Event{Kind: Compacted, Subject: member, Detail: errorText(err), Data: data{"revision": float64(revision)}}
}

// NewSalvaged records that the cluster is rebuilt from the member's data, up to the revision.
func NewSalvaged(member string, revision int64) Event {
	return Event{Kind: Salvaged, Subject: member, Data: data{"revision": float64(revision)}}
}

// NewBumped is NewSalvaged for a cluster whose revisions resume at revision+by.
func NewBumped(member string, revision, by int64) Event {
	e := NewSalvaged(member, revision)
	if by != 0 {
		e.Data["bump"] = float64(by)
	}
	return e
}

// Salvaged returns the revision of a Salvaged event.
func (e Event) Salvaged() int64 { return int64(e.Data["revision"]) }

// Resumed returns the revision at which the cluster of a Salvaged event resumes. If that is above the salvaged
// revision, everything before it counts as compacted.
func (e Event) Resumed() int64 { return e.Salvaged() + int64(e.Data["bump"]) }

// WithSaved adds to a Salvaged event that its snapshot must have every write that was acknowledged before the time.
func (e Event) WithSaved(at time.Duration) Event {
	e.Data["saved_s"] = at.Seconds()
	return e
}

// Saved returns what WithSaved added, or 0.
func (e Event) Saved() time.Duration { return time.Duration(e.Data["saved_s"] * float64(time.Second)) }

// NewDefragmented records a defragmentation of the member. err is nil if it succeeded.
func NewDefragmented(member string, took time.Duration, err error) Event {
	return Event{Kind: Defragmented, Subject: member, Detail: errorText(err), Data: data{"took_s": took.Seconds()}}
}

// A Defragmentation is a time during which a member rewrote its database, and may not have served clients.
type Defragmentation struct {
	Member   string
	From, To time.Duration
	Failed   string // the error; "" if it succeeded
}

// Defragmentation returns the facts of a Defragmented event, and whether e is one.
func (e Event) Defragmentation() (d Defragmentation, ok bool) {
	took := max(0, seconds(e.Data["took_s"]))
	return Defragmentation{Member: e.Subject, From: e.At - took, To: e.At, Failed: e.Detail}, e.Kind == Defragmented
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
