package sim

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim/disk"
)

// A Machine says how fast the simulated hosts are. The zero value has a solid-state disk, and a core
// that is always free.
type Machine struct {
	Flush time.Duration // the mean time that a sync takes; 0: a millisecond
	Wait  time.Duration // the mean time for which a message waits until its receiver has a core
}

// timing returns that of the disks.
func (m Machine) timing() disk.Timing {
	t := disk.NVMe
	if m.Flush > 0 {
		t.Sync = disk.Latency{Base: m.Flush / 2, Spread: m.Flush / 2}
	}
	return t
}

// New makes the simulation of a plan. Its errors are one line, for the person who wrote the arguments.
func New(p *plan.Plan) (*Simulation, error) { return NewOn(p, Machine{}) }
