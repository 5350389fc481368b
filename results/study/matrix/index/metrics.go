package index

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Metrics are the numbers of a run that a matrix compares. A number of a measure is null unless its reading is exact.
type Metrics struct {
	// TTR is the slowest recovery from a fault.
	TTR            *float64          `json:"ttr_ms"`
	Censored       bool              `json:"ttr_censored"` // service did not recover from some fault
	Unavailability *float64          `json:"unavailability_ms"`
	Latency        map[string]*Tails `json:"latency_ms"` // by phase
	Ops            results.Ops       `json:"ops"`
	OKRatio        *float64          `json:"ok_ratio"`
	Throughput     float64           `json:"ok_per_s"`
	LeaderChanges  int               `json:"leader_changes"`
	InFault        *results.Stretch  `json:"in_fault"`
	AtHeal         *results.Stretch  `json:"at_heal"`
	// Part is the longest outage of any client, region, reads or writes, or of all together.
	Part *float64 `json:"part_gap_ms"`
	// Lasted and PartLasted: the outage of Unavailability, or of Part, or a later one, had not ended when the load did,
	// so its number is only the least that it may be.
	Lasted     bool `json:"unavailability_lasted"`
	PartLasted bool `json:"part_gap_lasted"`
	// Client and Member are the longest outages of a client, and through a member.
	Client *float64 `json:"client_gap_ms"`
	Member *float64 `json:"member_gap_ms"`
	Reads  *float64 `json:"reads_gap_ms"`
	Writes *float64 `json:"writes_gap_ms"`
	// WithinSLODuring is the share of operations within SLO during the fault, from 0 to 1; Degraded is how
	// long that share was lower than before.
	WithinSLODuring *float64 `json:"good_ratio_during"`
	Degraded        *float64 `json:"degraded_ms"`
	// AfterHeal is how long after a heal service came back, at the longest, where it did so only
	// then.
	AfterHeal *float64 `json:"after_heal_ms"`
	// Kept and Fresh say what became of acknowledged writes, and how many answers were stale.
	Kept  *results.Writes `json:"acknowledged_writes,omitempty"`
	Fresh *check.Reads    `json:"answered_reads,omitempty"`
	// Recovers is the verdict of the check of that name: whether every member served after the load.
	Recovers *check.Verdict `json:"recovers,omitempty"`
	// Measures has Reading.Number of every measure, by name and in the measure's unit. It has null for +Inf, and
	// leaves out NaN.
	Measures map[string]*float64 `json:"measures,omitempty"`
	// Marks has the readings that Measures does not describe in full, by name.
	Marks map[string]Mark `json:"marks,omitempty"`
	// Uncertain is what earlier releases had in place of Marks: the names of unclear values in Measures.
	Uncertain []string `json:"uncertain,omitempty"`
}

// Tails are quantiles of latency in milliseconds.
type Tails struct {
	P50  *float64 `json:"p50"`
	P99  *float64 `json:"p99"`
	P999 *float64 `json:"p999"`
}

// Phases returns the phases of a run by which latencies are grouped: the whole load, and its parts
// before, during and after faults.
func Phases() []string { return []string{"all", "before", "during", "after"} }

// LatencyName returns the name of the measure of a quantile, such as "p99", in one of Phases.
func LatencyName(quantile, phase string) string {
	return strings.TrimSuffix(quantile+" "+phase, " all")
}

// metricsOf returns the metrics of a run's summary. They have copies of its numbers, so that it can be freed.
func metricsOf(s results.Summary) *Metrics {
	m := &Metrics{
		Latency: map[string]*Tails{}, Ops: s.Ops, Throughput: s.Throughput.OK, LeaderChanges: s.Leaders.Changes,
		InFault: s.InFault, AtHeal: s.AtHeal, Kept: s.Writes, Fresh: s.Reads,
	}
	o := measure.From(s)
	readings := map[string]measure.Reading{}
	for _, one := range measure.All() {
		readings[one.Name] = one.Read(o)
	}
	m.Measures = measure.Numbers(readings)
	m.Marks = marksOf(readings)
	m.setNamedKeys(readings)
	if acknowledged, sent := o.Acknowledged(); sent > 0 {
		m.OKRatio = new(float64(acknowledged) / float64(sent))
	}
	if d := s.Degradation; d != nil && d.WithinSLO.During != nil {
		m.WithinSLODuring = new(d.WithinSLO.During.Ratio)
	}
	isRecovers := func(r check.Result) bool { return check.KindOf(r) == check.KindRecovers }
	if i := slices.IndexFunc(s.Checks, isRecovers); i >= 0 {
		m.Recovers = new(s.Checks[i].Verdict)
	}
	return m
}

// setNamedKeys repeats readings in the keys that are older than Measures.
func (m *Metrics) setNamedKeys(readings map[string]measure.Reading) {
	exact := func(name string) *float64 { return finite(readings[name].Number()) }
	boundOrExact := func(name string) (_ *float64, lasted bool) {
		if r := readings[name]; r.State == measure.AtLeast {
			return finite(r.Low), true
		}
		return exact(name), false
	}
	m.TTR = exact(measure.TimeToRecover)
	m.Censored = readings[measure.TimeToRecover].State == measure.AtLeast
	m.Unavailability, m.Lasted = boundOrExact(measure.Unavailability)
	m.Part, m.PartLasted = boundOrExact(measure.PartOutage)
	m.Client = exact(measure.ClientOutage)
	m.Member = exact(measure.NodeOutage)
	m.Reads = exact(measure.ReadsOutage)
	m.Writes = exact(measure.WritesOutage)
	m.Degraded = exact(measure.Degraded)
	m.AfterHeal = exact(measure.AfterHeal)
	for _, phase := range Phases() {
		t := Tails{
			exact(LatencyName("p50", phase)), exact(LatencyName("p99", phase)), exact(LatencyName("p99.9", phase)),
		}
		if t != (Tails{}) {
			m.Latency[phase] = &t
		}
	}
}
