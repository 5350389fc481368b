package history

import (
	"strconv"
	"time"
)

// The steps of Felt events.
const (
	Taken    Step = "taken"     // a lease
	NotReady Step = "not ready" // a node
	Ready    Step = "ready"
	Evicted  Step = "evicted"    // a pod
	Rolled   Step = "rolled out" // a change of a Deployment
)

// NewFelt: the component started or finished, the node was or was not ready, the pod was evicted; or the control plane
// gave up to be as it was before the load. why is for people.
func NewFelt(step Step, subject, why string) Event {
	return Event{Kind: Felt, Subject: subject, Detail: why, Step: step}
}

// NewFelled: the component ended because a fault struck it, or its host.
func NewFelled(component string) Event {
	e := NewFelt(Finished, component, "by a fault")
	e.Data = data{"with_host": 1}
	return e
}

// Felled reports whether the component of a Felt event ended because a fault struck it, or its host.
func (e Event) Felled() bool { return e.Data["with_host"] == 1 }

// NewTaken: the component on that node took the lease of its kind, which nobody had renewed for so long.
func NewTaken(lease, node string, vacant time.Duration) Event {
	return Event{Kind: Felt, Subject: lease, Detail: node, Step: Taken, Data: data{"vacant_s": vacant.Seconds()}}
}

// Vacant returns for how long nobody had renewed the lease of a Felt event.
func (e Event) Vacant() time.Duration { return seconds(e.Data["vacant_s"]) }

// NewRolled: a pod with the n-th change of a Deployment ran, so long after the change was due.
func NewRolled(n int, took time.Duration) Event {
	return Event{Kind: Felt, Subject: strconv.Itoa(n), Step: Rolled, Data: data{"took_s": took.Seconds()}}
}

// NewUnrolled: the load ended before a pod with the n-th change ran, which had been due for so long.
func NewUnrolled(n int, since time.Duration) Event {
	e := NewRolled(n, since)
	e.Step = GaveUp
	return e
}

// Took returns how long the change of a Felt event took, or had been due.
func (e Event) Took() time.Duration { return seconds(e.Data["took_s"]) }
