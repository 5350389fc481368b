package history

import (
	"math"
	"time"
)

// data is shorthand for an event's numbers.
type data map[string]float64

// When returns the event with the instant at which it happened; without it, the run gives it the
// instant at which it was recorded.
func (e Event) When(at time.Duration) Event {
	e.At = at
	return e
}

// NewPhase: the run entered a phase.
func NewPhase(name string) Event { return Event{Kind: Phase, Subject: name} }

// NewBuild: the run entered its first phase; epoch is the wall clock's time of its epoch.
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

// Counts is how many of each kind were recorded; -1 where the record does not say.
type Counts struct{ Ops, Changes, Passes, Notices int }

// NewDone: the run ended, and recorded so many of each.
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
	return Counts{count("ops"), count("changes"), count("passes"), count("notices")}, e.Kind == Phase && e.Subject == "done"
}

// An Injection is a strike that took effect.
type Injection struct {
	Strike                 int
	Fault                  string
	Target                 string        // for people: "killed n2"
	PlannedFrom, PlannedTo time.Duration // since the start of the load
	// from its first action to when it was in effect
	Took  time.Duration
	Tries int
}

// NewStruck: a strike took effect.
func NewStruck(i Injection) Event {
	return Event{Kind: Struck, Subject: i.Fault, Detail: i.Target, Data: data{
		"strike": float64(i.Strike), "planned_from": i.PlannedFrom.Seconds(),
		"planned_to": i.PlannedTo.Seconds(), "tries": float64(i.Tries), "took_s": i.Took.Seconds(),
	}}
}

// Injection returns the facts of a Struck event. Took is 0 in older records, which do not have it.
func (e Event) Injection() Injection {
	n, _ := e.Strike()
	return Injection{
		Strike: n, Fault: e.Subject, Target: e.Detail, Tries: int(e.Data["tries"]),
		PlannedFrom: seconds(e.Data["planned_from"]), PlannedTo: seconds(e.Data["planned_to"]),
		Took: max(0, seconds(e.Data["took_s"])),
	}
}

func seconds(s float64) time.Duration { return time.Duration(math.Round(s * 1e9)) }

// maxStrike bounds the numbers of strikes: a higher number means that the record is damaged.
const maxStrike = 1 << 20

// Strike returns the number of the strike that the event belongs to, and whether it has one.
func (e Event) Strike() (int, bool) {
	n, ok := e.Data["strike"]
	if !ok || n < 0 || n >= maxStrike {
		return 0, false
	}
	return int(n), true
}

func strikeData(n int) data { return data{"strike": float64(n)} }

// NewTriggered: the condition for which the strike waited held; why says how that was seen.
func NewTriggered(strike int, fault, why string) Event {
	return Event{Kind: Triggered, Subject: fault, Detail: why, Data: strikeData(strike)}
}

// NewHealed: the strike was healed.
func NewHealed(strike int, fault string) Event {
	return Event{Kind: Healed, Subject: fault, Data: strikeData(strike)}
}

// NewVerified: an end of the strike was observed, on the subject: a node, a worker, "links", or ""
// for links that the injector observed itself. seen is the observation, for people.
func NewVerified(strike int, end End, subject, seen string) Event {
	return Event{Kind: Verified, Subject: subject, Detail: string(end) + ": " + seen, Data: strikeData(strike), End: end}
}

// NewMissed: the strike did not take effect, or its heal did not.
func NewMissed(strike int, fault, why string) Event {
	return Event{Kind: Missed, Subject: fault, Detail: why, Data: strikeData(strike)}
}

// Attempted returns the Missed event of a strike that began to act so long before, and did not reach its effect.
func (e Event) Attempted(ago time.Duration) Event {
	e.Data["took_s"] = ago.Seconds()
	return e
}

// Attempt returns that time of a Missed event; 0 if the strike did nothing.
func (e Event) Attempt() time.Duration { return max(0, seconds(e.Data["took_s"])) }

// NewStopped: the strike was not injected, as a member did not serve that it needs to.
func NewStopped(strike int, fault, why string) Event {
	e := NewMissed(strike, fault, why)
	e.Data["stopped"] = 1
	return e
}

// Stopped reports whether a Missed event is one of a strike that stopped because a member did not serve.
func (e Event) Stopped() bool { return e.Data["stopped"] == 1 }

// NewUnseen: what the strike did to the subject took place, and was not observed.
func NewUnseen(strike int, end End, subject string, why error) Event {
	e := NewMissed(strike, subject, string(end)+", but "+why.Error())
	e.End = end
	return e
}

// NewHeld: the strike put the node into the state.
func NewHeld(strike int, node string, s State) Event {
	return Event{Kind: Held, Subject: node, Detail: string(s), Data: strikeData(strike), State: s}
}

// NewTerminated: the strike ended the node's process by SIGTERM, and holds it dead from then on.
func NewTerminated(strike int, node string) Event {
	e := NewHeld(strike, node, Dead)
	e.Data["terminated"] = 1
	return e
}

// Terminated reports whether the process of a Held event was ended by SIGTERM.
func (e Event) Terminated() bool { return e.Data["terminated"] == 1 }

// NewUnpowered: the strike cut the node's power, and holds it dead from then on.
func NewUnpowered(strike int, node string) Event {
	e := NewHeld(strike, node, Dead)
	e.Data["power_cut"] = 1
	return e
}

// Unpowered reports whether the node of a Held event lost its power.
func (e Event) Unpowered() bool { return e.Data["power_cut"] == 1 }

// NewReleased: the strike released the node.
func NewReleased(strike int, node string, s State) Event {
	e := NewHeld(strike, node, s)
	e.Kind = Released
	return e
}

// NewDegraded: the strike applied an overlay to the links; text is the overlay for people.
func NewDegraded(strike int, overlay []Layer, text string) Event {
	return Event{Kind: Degraded, Detail: text, Data: strikeData(strike), Overlay: overlay}
}

// NewRestored: the strike removed the overlay.
func NewRestored(strike int, overlay []Layer, text string) Event {
	e := NewDegraded(strike, overlay, text)
	e.Kind = Restored
	return e
}

// NewServed: the node, which the strike had affected, answers clients again, that long after the
// strike was healed.
func NewServed(strike int, node string, after time.Duration) Event {
	e := Event{Kind: Served, Subject: node, Data: strikeData(strike)}
	e.Data["after_s"] = after.Seconds()
	return e
}

// After returns how long after its strike's heal the node of a Served event answered clients again.
func (e Event) After() time.Duration { return seconds(e.Data["after_s"]) }

// NewSettled: the cluster was stable, led by the node, according to its members.
func NewSettled(leader string) Event { return Event{Kind: Settled, Subject: leader} }

// NewServing: the cluster was stable, led by the node ("" where the system has no leader), and
// clients were served through each of so many members alone.
func NewServing(leader string, members int) Event {
	e := NewSettled(leader)
	e.Data = data{"members": float64(members)}
	return e
}

// Members returns how many members of a Settled event served clients; 0 where none was asked to.
func (e Event) Members() int { return int(e.Data["members"]) }

// NewUnsettled: the cluster did not become stable within the bound.
func NewUnsettled(bound time.Duration, missing string) Event {
	return Event{Kind: Unsettled, Detail: missing, Data: data{"bound_s": bound.Seconds()}}
}

// Bound returns the bound of an Unsettled event.
func (e Event) Bound() time.Duration { return seconds(e.Data["bound_s"]) }

// NewEnded: the node's process ended by itself.
func NewEnded(node, how string) Event { return Event{Kind: Ended, Subject: node, Detail: how} }

// NewLeads: the node was first seen leading the term.
func NewLeads(node string, term uint64) Event {
	return Event{Kind: Leads, Subject: node, Data: data{"term": float64(term)}}
}

// NewLeaderless: no node leads any more.
func NewLeaderless() Event { return Event{Kind: Leads} }

// Term returns the term of a Leads event; 0 where no node leads.
func (e Event) Term() uint64 { return uint64(e.Data["term"]) }

// NewUp: the node began to answer.
func NewUp(node string) Event { return Event{Kind: Up, Subject: node} }

// NewDown: the node ceased to answer.
func NewDown(node string, why error) Event {
	return Event{Kind: Down, Subject: node, Detail: why.Error()}
}

// NewExited: the node is down, as its process ended under a fault that accounts for it. It may have been down before.
func NewExited(node string, why error) Event {
	e := NewDown(node, why)
	e.Data = data{"exited": 1}
	return e
}

// Exited reports whether the event is one of NewExited.
func (e Event) Exited() bool { return e.Kind == Down && e.Data["exited"] == 1 }

// NewNoise: a sample of what the host machine did, in percent by name.
func NewNoise(sample map[string]float64) Event { return Event{Kind: Noise, Data: sample} }

// NewMetrics: a sample of the member's own metrics by name.
func NewMetrics(member string, sample map[string]float64) Event {
	return Event{Kind: Metrics, Subject: member, Data: sample}
}

// Sample returns the numbers of a Noise or Metrics event by name.
func (e Event) Sample() map[string]float64 { return e.Data }

// NewHash: the member returned this hash for the state at the revision.
func NewHash(member string, revision int64, hash uint32) Event {
	return Event{Kind: Hash, Subject: member, Data: data{"revision": float64(revision), "hash": float64(hash)}}
}

// Hash returns the facts of a Hash event, and whether it has both. A number that does not fit into
// 32 bits is no hash: truncated, it might equal another.
func (e Event) Hash() (revision int64, hash uint32, ok bool) {
	r, okR := e.Data["revision"]
	h, okH := e.Data["hash"]
	whole := h == math.Trunc(h) && h >= 0 && h <= math.MaxUint32
	return int64(r), uint32(h), e.Kind == Hash && okR && okH && whole
}

// NewCollected: the member's own account of its past has been recorded completely.
func NewCollected(member string, changes int, newest int64) Event {
	return Event{Kind: Collected, Subject: member, Data: data{"changes": float64(changes), "revision": float64(newest)}}
}

// NewFollowed is NewCollected for an account that comes of a watch: of a store that had changes before, but
// none to the run's keys.
func NewFollowed(member string, changes int, newest int64) Event {
	e := NewCollected(member, changes, newest)
	e.Data["from_before"] = 1
	return e
}

// FromBefore reports whether a Collected event says that the account begins before the run's first write,
// whatever its revision, and a Down event that the node had been down before the run began.
func (e Event) FromBefore() bool { return e.Data["from_before"] == 1 }

// Changes returns how many changes were recorded according to a Collected event.
func (e Event) Changes() int { return int(e.Data["changes"]) }

// NewWorked: the worker reported a step of its part in a pass.
func NewWorked(worker string, step Step, pass string) Event {
	return Event{Kind: Worked, Subject: worker, Detail: string(step) + " " + pass, Step: step, Pass: pass}
}

// NewViolated: at that step of a simulation the invariant was violated.
func NewViolated(invariant string, step uint64, how string) Event {
	return Event{Kind: Violated, Subject: invariant, Detail: how, Data: data{"step": float64(step)}}
}

// ViolatedAt returns the step of a Violated event.
func (e Event) ViolatedAt() uint64 { return uint64(e.Data["step"]) }

// NewTyped: a command that a person ran on the host ended.
func NewTyped(host, line string, took time.Duration, status int) Event {
	return Event{Kind: Typed, Subject: host, Detail: line, Data: data{"took_s": took.Seconds(), "status": float64(status)}}
}

// Typed returns how long the command of a Typed event took, and its exit status.
func (e Event) Typed() (took time.Duration, status int) {
	return max(0, seconds(e.Data["took_s"])), int(e.Data["status"])
}

// NewHarness: something makes the run inconclusive.
func NewHarness(why string) Event { return Event{Kind: Harness, Detail: why} }

// NewInterrupted: the run was cut short.
func NewInterrupted(how string) Event { return Event{Kind: Interrupted, Detail: how} }

// NewCompacted: the store was compacted through the member at the revision; err is nil where it
// was.
func NewCompacted(member string, revision int64, err error) Event {
	return Event{Kind: Compacted, Subject: member, Detail: reason(err), Data: data{"revision": float64(revision)}}
}

// NewSalvaged: the cluster is made anew from what the member has, up to the revision.
func NewSalvaged(member string, revision int64) Event {
	return Event{Kind: Salvaged, Subject: member, Data: data{"revision": float64(revision)}}
}

// NewBumped is NewSalvaged for a cluster whose revisions go on so many above that one.
func NewBumped(member string, revision, by int64) Event {
	e := NewSalvaged(member, revision)
	if by != 0 {
		e.Data["bump"] = float64(by)
	}
	return e
}

// Salvaged returns the revision of a Salvaged event.
func (e Event) Salvaged() int64 { return int64(e.Data["revision"]) }

// Resumed returns the revision that the cluster of a Salvaged event begins with. Where that is above the one that it
// was made of, all before it counts as compacted.
func (e Event) Resumed() int64 { return e.Salvaged() + int64(e.Data["bump"]) }

// NewDefragmented: the member was defragmented; err is nil where it was.
func NewDefragmented(member string, took time.Duration, err error) Event {
	return Event{Kind: Defragmented, Subject: member, Detail: reason(err), Data: data{"took_s": took.Seconds()}}
}

// A Defragmentation is a time during which a member rewrote its database, and may have answered nobody.
type Defragmentation struct {
	Member   string
	From, To time.Duration
	Failed   string // why it did not end as it should; "" if it did
}

// Defragmentation returns the facts of a Defragmented event, and whether e is one.
func (e Event) Defragmentation() (d Defragmentation, ok bool) {
	return Defragmentation{e.Subject, e.At - max(0, seconds(e.Data["took_s"])), e.At, e.Detail}, e.Kind == Defragmented
}

func reason(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
