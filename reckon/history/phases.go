package history

import "strings"

// A PhaseName names a phase of a run.
type PhaseName string

// The phases of every run.
const (
	PhaseBuild   PhaseName = "build"
	PhaseProbe   PhaseName = "probe"
	PhaseStart   PhaseName = "start"
	PhaseReady   PhaseName = "ready"
	PhasePreload PhaseName = "preload"
	PhaseLoad    PhaseName = "load"
	PhaseDrain   PhaseName = "drain"
	PhaseSettle  PhaseName = "settle"
	PhaseFinal   PhaseName = "final"
	PhaseCollect PhaseName = "collect"
	PhaseDone    PhaseName = "done"
)

const finishPrefix = "finish "

// FinishPhase returns the phase in which the workload's workers finish. It follows PhaseSettle.
func FinishPhase(workload string) PhaseName { return PhaseName(finishPrefix + workload) }

// Phases returns the phases of a complete run, in order. A cluster that did not settle, and whose data cannot be read,
// skips from settle to done.
func Phases() []PhaseName {
	return []PhaseName{
		PhaseBuild, PhaseProbe, PhaseStart, PhaseReady, PhasePreload, PhaseLoad,
		PhaseDrain, PhaseSettle, PhaseFinal, PhaseCollect, PhaseDone,
	}
}

// PhaseName returns the phase that an event of the kind Phase begins.
func (e Event) PhaseName() PhaseName { return PhaseName(e.Subject) }

// Begins reports whether the event is the start of the phase.
func (e Event) Begins(phase PhaseName) bool { return e.Kind == Phase && e.PhaseName() == phase }

// BeginsFinishPhase reports whether the event is the start of the FinishPhase of any workload.
func (e Event) BeginsFinishPhase() bool {
	return e.Kind == Phase && strings.HasPrefix(e.Subject, finishPrefix)
}
