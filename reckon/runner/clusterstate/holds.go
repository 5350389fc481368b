package clusterstate

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Entered returns the event of an injection that puts the node into the state.
func Entered(injection int, node string, s reckon.State) history.Event {
	switch s {
	case reckon.Terminated:
		return history.NewTerminated(injection, node)
	case reckon.PowerOff:
		return history.NewUnpowered(injection, node)
	}
	return history.NewHeld(injection, node, history.State(s.String()))
}

// ByHand is the injection number of commands that a user types at a prompt.
const ByHand = -1

// Holds are the injections that hold one node dead or paused. The zero value is a node that no injection holds. State
// may be called at any time; the other methods are for one goroutine at a time.
type Holds struct {
	injections map[reckon.State][]int
	state      atomic.Uint32
}

// State returns the state in which the node is held: Dead if it is held both dead and paused.
func (h *Holds) State() reckon.State { return reckon.State(h.state.Load()) }

// By returns the injections that hold the node in the state, the first holder first.
func (h *Holds) By(s reckon.State) []int { return slices.Clone(h.injections[s]) }

// Add records that the injection holds the node in the state.
func (h *Holds) Add(s reckon.State, injection int) {
	if h.injections == nil {
		h.injections = map[reckon.State][]int{}
	}
	h.injections[s] = append(h.injections[s], injection)
	h.updateState()
}

// Remove ends one of the injection's holds.
func (h *Holds) Remove(s reckon.State, injection int) {
	h.injections[s] = withoutOne(h.injections[s], injection)
	h.updateState()
}

// Others lists the injections that would still hold the node in the state if one hold of this injection ended.
func (h *Holds) Others(s reckon.State, injection int) []int {
	return withoutOne(h.injections[s], injection)
}

// withoutOne returns a copy of injections without the first occurrence of injection.
func withoutOne(injections []int, injection int) []int {
	i := slices.Index(injections, injection)
	if i < 0 {
		return slices.Clone(injections)
	}
	return slices.Delete(slices.Clone(injections), i, i+1)
}

func (h *Holds) updateState() {
	s := reckon.Running
	switch {
	case len(h.injections[reckon.Dead]) > 0:
		s = reckon.Dead
	case len(h.injections[reckon.Paused]) > 0:
		s = reckon.Paused
	}
	h.state.Store(uint32(s))
}

// Holders names injections as the summary numbers them, from 1.
func Holders(injections []int) string {
	var names []string
	for _, i := range injections {
		name := fmt.Sprintf("fault %d", i+1)
		if i == ByHand {
			name = "a command"
		}
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}
