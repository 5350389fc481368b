package apprecord

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Lane is the state of one kind of key, or of one watch, in one instance over time. It has no span while etcd did not
// answer, or while another instance had taken the holding over.
type Lane struct {
	Instance string `json:"instance"`
	Keys     string `json:"keys"` // as in a Problem
	Watch    bool   `json:"watch,omitzero"`
	Spans    []Span `json:"spans"`
}

// A Span is a time in which a lane had one state. Its times count from the run's epoch.
type Span struct {
	State LaneState     `json:"state"`
	From  time.Duration `json:"from_ns"`
	To    time.Duration `json:"to_ns"`
}

// LaneState is the state of a holding.
type LaneState string

// The states of a holding.
const (
	Held    LaneState = "held"
	Behind  LaneState = "behind" // it is watched, but a change has not reached the instance
	Missing LaneState = "missing"
)

// NewLane returns a LaneDrawn event.
func NewLane(l Lane) history.Event { return encode(LaneDrawn, l.Instance, l) }

// LanesIn returns the lanes of a run.
func LanesIn(events []history.Event) []Lane { return decodeAll[Lane](events, LaneDrawn) }
