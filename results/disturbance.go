package results

// A Disturbance is a time in which other work took the CPU and delayed the run, in which a disk was busy with writes
// that are not known to be the run's, or in which the machine stood still.
type Disturbance struct {
	Cause DisturbanceCause `json:"cause"`
	Span  [2]float64       `json:"at_s"` // from, to
	// Percent is the share of the CPU time that other work took, or of the time that some task waited for a disk. It is
	// absent if the machine stood still.
	Percent float64 `json:"pct,omitempty"`
	// Excuses is true if the store cannot have caused the disturbance. Only then can it make a run inconclusive. It is
	// false for a busy disk if the record does not say who wrote to it.
	Excuses bool `json:"excuses"`
}

// A DisturbanceCause is the cause of a Disturbance.
type DisturbanceCause string

// The causes of disturbances.
const (
	DisturbedByCPU        DisturbanceCause = "cpu"        // other work, or the hypervisor, took the CPUs
	DisturbedByDisk       DisturbanceCause = "disk"       // tasks waited for a disk, and no fault explains that
	DisturbedByStandstill DisturbanceCause = "standstill" // reckon itself did not run
)
