package history

import (
	"strconv"
	"time"
)

// The steps of KubernetesKind events.
const (
	Taken    Step = "taken"     // a lease
	NotReady Step = "not ready" // a node
	Ready    Step = "ready"
	Evicted  Step = "evicted"    // a pod
	Rolled   Step = "rolled out" // a change of a Deployment
)

// NewFelt returns a Kubernetes event: a component started or finished, a node became ready or not ready, a pod was
// evicted, or the control plane did not return to its state before the load. why is for people.
func NewFelt(step Step, subject, why string) Event {
	return Event{Kind: KubernetesKind, Subject: subject, Detail: why, Step: step}
}

// NewFelled records that a fault ended the component or its host.
func NewFelled(component string) Event {
	e := NewFelt(Finished, component, "by a fault")
	e.Data = data{"with_host": 1}
	return e
}

// EndedByFault reports whether the component of a KubernetesKind event ended because of a fault on it or its host.
func (e Event) EndedByFault() bool { return e.Data["with_host"] == 1 }

// NewTaken records that the component on the node took over a lease that nobody had renewed for vacant.
func NewTaken(lease, node string, vacant time.Duration) Event {
	return Event{Kind: KubernetesKind, Subject: lease, Detail: node, Step: Taken, Data: data{"vacant_s": vacant.Seconds()}}
}

// Vacant returns for how long nobody had renewed the lease of a KubernetesKind event.
func (e Event) Vacant() time.Duration { return seconds(e.Data["vacant_s"]) }

// NewRolled records that a pod with the n-th change of a Deployment ran. took counts from when the change was due.
func NewRolled(n int, took time.Duration) Event {
	return Event{Kind: KubernetesKind, Subject: strconv.Itoa(n), Step: Rolled, Data: data{"took_s": took.Seconds()}}
}

// NewUnrolled records that the load ended before a pod with the n-th change ran. since counts from when it was due.
func NewUnrolled(n int, since time.Duration) Event {
	e := NewRolled(n, since)
	e.Step = GaveUp
	return e
}

// Took returns how long the change of a KubernetesKind event took, or had been due.
func (e Event) Took() time.Duration { return seconds(e.Data["took_s"]) }
