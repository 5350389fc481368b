package history

import (
	"slices"
	"strings"
)

// This file has the events of observed clusters, where the user injects the faults and members may be down from the
// start.

// NewMarked records that the user marked the start of a fault. reckon does not verify it.
func NewMarked(injection int, what string) Event {
	e := NewInjected(Injection{Number: injection, Fault: what, Tries: 1})
	e.Data["marked"] = 1
	return e
}

// NewUnmarked records that the user marked the end of a fault.
func NewUnmarked(injection int, what string) Event {
	e := NewHealed(injection, what)
	e.Data["marked"] = 1
	return e
}

// Marked reports whether the event comes from a user's mark.
func (e Event) Marked() bool { return e.Data["marked"] == 1 }

// ButDown adds to a marked end the members that did not answer at that time. For them the fault is not over.
func (e Event) ButDown(members ...string) Event { return e.withMarks("down ", members) }

// StillDown returns the members that did not answer when the user marked the end.
func (e Event) StillDown() []string { return e.markedMembers("down ") }

// NewAbsent records that the node had been down before the run began.
func NewAbsent(node string, why error) Event {
	e := NewDown(node, why)
	e.Data = data{"from_before": 1}
	return e
}

// Without adds to a Settled event the members that were not waited for, because they were down before the run began.
// It adds to an Unsettled or Lifted event those that did not serve.
func (e Event) Without(absent ...string) Event { return e.withMarks("without ", absent) }

// Waived returns the members that Without added to the event.
func (e Event) Waived() []string { return e.markedMembers("without ") }

// withMarks returns the event with a mark for each member.
func (e Event) withMarks(mark string, members []string) Event {
	for _, m := range members {
		if e.Data == nil {
			e.Data = data{}
		}
		e.Data[mark+m] = 1
	}
	return e
}

// markedMembers returns the members that have the mark, in order.
func (e Event) markedMembers(mark string) (members []string) {
	for name := range e.Data {
		if m, ok := strings.CutPrefix(name, mark); ok {
			members = append(members, m)
		}
	}
	slices.Sort(members)
	return members
}
