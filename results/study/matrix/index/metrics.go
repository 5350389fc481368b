package index

import (
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Metrics are the numbers of a run that a matrix compares. Null means that it did not happen or was
// not measured.
type Metrics struct {
	// TTR is the slowest recovery from a fault. It is null where no fault was injected, where
	// service did not recover from one, and where no operation was offered.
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
	// Measures has every measure that the run has a value of, by name and in the measure's unit; null for an unbounded one.
	Measures map[string]*float64 `json:"measures,omitempty"`
	// Uncertain names the measures that unclear gaps may make clearly larger.
	Uncertain []string `json:"uncertain,omitempty"`
}

// Value returns the measure of that name: NaN where the run has none, +Inf where it is unbounded.
func (m *Metrics) Value(name string) float64 {
	switch v, ok := m.Measures[name]; {
	case !ok && strings.HasPrefix(name, measure.MissedSLO): // the index of an earlier release has only its complement
		return 100 - m.Value("good operations"+strings.TrimPrefix(name, measure.MissedSLO))
	case !ok:
		return math.NaN()
	case v == nil:
		return math.Inf(1)
	default:
		return *v
	}
}

// Tails are quantiles of latency in milliseconds.
type Tails struct {
	P50  float64 `json:"p50"`
	P99  float64 `json:"p99"`
	P999 float64 `json:"p999"`
}

// Phases returns the phases of a run by which latencies are grouped: the whole load, and its parts
// before, during and after faults.
func Phases() []string { return []string{"all", "before", "during", "after"} }

// metricsOf returns the metrics of a run's summary. They have copies of its numbers, so that it can be freed.
func metricsOf(s results.Summary) *Metrics {
	m := &Metrics{
		Latency: map[string]*Tails{}, Ops: s.Ops, Throughput: s.Throughput.OK, LeaderChanges: s.Leaders.Changes,
		InFault: s.InFault, AtHeal: s.AtHeal, Kept: s.Writes, Fresh: s.Reads,
	}
	l := s.Latency
	for phase, q := range map[string]*results.Quantiles{"all": l.All, "before": l.Before, "during": l.During, "after": l.After} {
		if q != nil {
			m.Latency[phase] = &Tails{q.P50, q.P99, q.P999}
		}
	}
	if acknowledged, sent := measure.From(s).Acknowledged(); sent > 0 {
		r := float64(acknowledged) / float64(sent)
		m.OKRatio, m.Unavailability = &r, new(s.Unavailability.LongestGap)
	}
	isRecovers := func(r check.Result) bool { return check.KindOf(r) == check.KindRecovers }
	if i := slices.IndexFunc(s.Checks, isRecovers); i >= 0 {
		m.Recovers = new(s.Checks[i].Verdict)
	}
	m.parts(s)
	m.Measures = measuresOf(s)
	m.Uncertain = uncertainMeasures(s)
	m.Member = m.Measures[measure.NodeOutage]
	m.Lasted, m.PartLasted = math.IsInf(m.Value(measure.Unavailability), 1), math.IsInf(m.Value(measure.PartOutage), 1)
	of, slowest := s.Unavailability.Slowest()
	if m.Censored = math.IsInf(slowest, 1); of >= 0 && !m.Censored {
		m.TTR = &slowest
	}
	return m
}

// measuresOf returns Metrics.Measures.
func measuresOf(s results.Summary) map[string]*float64 {
	all, o := map[string]*float64{}, measure.From(s)
	for _, m := range measure.All() {
		switch v, _ := m.Of(o); {
		case math.IsInf(v, 0):
			all[m.Name] = nil
		case !math.IsNaN(v):
			all[m.Name] = &v
		}
	}
	return all
}

// uncertainMeasures returns Metrics.Uncertain.
func uncertainMeasures(s results.Summary) (names []string) {
	o := measure.From(s)
	for _, m := range measure.All() {
		if m.Uncertainty(o) != "" {
			names = append(names, m.Name)
		}
	}
	return names
}

// parts takes the outages of parts and the degradation from the summary.
func (m *Metrics) parts(s results.Summary) {
	o := s.Outages
	if m.Part = m.Unavailability; m.Part != nil {
		for _, p := range o.Parts() {
			if p.Outage() && p.Length > *m.Part {
				m.Part = new(p.Length)
			}
		}
	}
	if p := results.Worst(o.Clients); p != nil {
		m.Client = new(p.Length)
	}
	if o.Reads != nil {
		m.Reads = new(o.Reads.Length)
	}
	if o.Writes != nil {
		m.Writes = new(o.Writes.Length)
	}
	if d := s.Degradation; d != nil {
		m.Degraded = d.Degraded
		if d.WithinSLO.During != nil {
			m.WithinSLODuring = new(d.WithinSLO.During.Ratio)
		}
	}
	for _, r := range s.Unavailability.Recoveries {
		if r.AfterHeal != nil && (m.AfterHeal == nil || *r.AfterHeal > *m.AfterHeal) {
			m.AfterHeal = r.AfterHeal
		}
	}
}
