package results

import (
	"fmt"
	"strings"
)

// Links compares the planned links with measurements taken before the load. It also has the fabric's packet counters,
// which count from its creation.
type Links struct {
	Backend string `json:"backend"`
	// Details are priority, seed and kernel, as the backend reports them.
	Details  string    `json:"details,omitempty"`
	Late     *Lateness `json:"late_us"` // from due to delivered, in microseconds
	Packets  float64   `json:"packets"`
	Lost     float64   `json:"lost"`     // packets dropped by the planned loss
	Cut      float64   `json:"cut"`      // packets dropped on cut paths
	Overflow float64   `json:"overflow"` // packets dropped because a queue was full

	Probed *Probed    `json:"probed"` // null if the links were never measured
	Paths  []LinkPath `json:"paths"`  // paths that were measured or carried traffic, in order
}

// Probed says how much was measured before the load.
type Probed struct {
	Paths   int     `json:"paths"`  // the number of paths between all hosts
	Probed  int     `json:"probed"` // how many of them were measured
	Packets int     `json:"packets"`
	Took    float64 `json:"took_s"`
}

// A LinkPath is one directed path, with its plan, its measurements from before the load, and its counters since the
// links were created. Delays are one-way, in milliseconds. The planned delay is the mean that the impairments specify.
// Losses are shares from 0 to 1.
type LinkPath struct {
	Path         string      `json:"path"`
	Shape        string      `json:"shape"` // the planned impairments: "20ms ±2ms, loss 1%"
	Planned      *float64    `json:"planned_ms"`
	Measured     *Measured   `json:"measured_ms"`
	Bounds       *[2]float64 `json:"bounds_ms"` // the allowed range of the measured median
	PlannedLoss  *float64    `json:"planned_loss"`
	MeasuredLoss *float64    `json:"measured_loss"`
	LostBounds   *[2]int     `json:"probes_lost_bounds"`
	ProbesSent   int         `json:"probes"`
	ProbesLost   int         `json:"probes_lost"`
	Packets      float64     `json:"packets"`
	Lost         float64     `json:"lost"`
	Cut          float64     `json:"cut"`
	Overflow     float64     `json:"overflow"`

	// Duplicated, Corrupted and Reordered count the packets that were impaired as planned. netem does not count them.
	Duplicated float64 `json:"duplicated,omitempty"`
	Corrupted  float64 `json:"corrupted,omitempty"`
	Reordered  float64 `json:"reordered,omitempty"`

	// Jittered is true if the plan has jitter, so the median of a few probes is expected to deviate.
	Jittered bool `json:"-"`
}

// Measured is the delay of a path's probes.
type Measured struct {
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"` // with ten probes, this is the slowest
}

// Lateness is a distribution of delays behind schedule, in microseconds.
type Lateness struct {
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"`
	Max float64 `json:"max"`
}

// Ends returns the hosts of the path.
func (p LinkPath) Ends() (from, to string) {
	from, to, _ = strings.Cut(p.Path, ">")
	return from, to
}

// Wrong describes how the path's measurement contradicts the plan. It returns "" if it does not.
func (p LinkPath) Wrong() string {
	switch {
	case p.ProbesSent == 0:
		return ""
	case p.LostBounds != nil && (p.ProbesLost < p.LostBounds[0] || p.ProbesLost > p.LostBounds[1]):
		return fmt.Sprintf("lost %d of %d probes, expected %s",
			p.ProbesLost, p.ProbesSent, formatRange(p.LostBounds[0], p.LostBounds[1]))
	case p.Measured == nil || p.Bounds == nil:
		return ""
	case p.Measured.P50 < p.Bounds[0]:
		return fmt.Sprintf("delays by only %.3g ms", p.Measured.P50)
	case p.Measured.P50 > p.Bounds[1]:
		return fmt.Sprintf("delays by %.3g ms, the bound is %.4g ms", p.Measured.P50, p.Bounds[1])
	}
	return ""
}

func formatRange(least, most int) string {
	if least == most {
		return fmt.Sprint(least)
	}
	return fmt.Sprintf("%d to %d", least, most)
}

// Off returns by how much the measured median misses the plan, in milliseconds, 0 where one of them
// is missing.
func (p LinkPath) Off() float64 {
	if p.Measured == nil || p.Planned == nil {
		return 0
	}
	return p.Measured.P50 - *p.Planned
}

// Captured counts the packets of a host that were captured, and those that could not be.
type Captured struct {
	Host      string  `json:"host"`
	Packets   float64 `json:"packets"`   // packets in the file
	Bytes     float64 `json:"bytes"`     // the size of the file
	Dropped   float64 `json:"dropped"`   // packets dropped because the buffer was full
	Unwritten float64 `json:"unwritten"` // packets that arrived after the file had reached its size limit
}
