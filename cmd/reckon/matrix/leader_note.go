package matrix

import (
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// leaderNotes advises the flag leader if a threshold or a figure has the latency of single regions, and some cell leaves
// its leader to the seed.
func leaderNotes(f *matrix.File, cells []*matrix.Cell) []string {
	drawn := slices.ContainsFunc(f.Figures(), drawsRegionalLatency)
	gates := func(t measure.Threshold) bool { return isRegionalLatency(t.Measure) }
	for _, c := range cells {
		p := c.Plan()
		if p == nil {
			continue
		}
		canChoose := p.Options.Leader == "" && p.Setting.MovesLeader && len(p.Setting.Regions) > 0 && len(p.Members) > 1
		if canChoose && (drawn || slices.ContainsFunc(c.Limits(), gates)) {
			return []string{"a region's latency depends on where the leader is, which differs between repeats; " +
				"set it under flags, as in leader: " + p.Members[0].Name}
		}
	}
	return nil
}

func drawsRegionalLatency(s plotspec.Spec) bool {
	if s.SliceAxis() == results.ByRegion {
		return s.Has(plotspec.CDF) || slices.ContainsFunc(s.Measures(), isLatency)
	}
	return slices.ContainsFunc(s.Measures(), isRegionalLatency)
}

func isLatency(m measure.Measure) bool { return m.Quantity == "latency" }

func isRegionalLatency(m measure.Measure) bool {
	return isLatency(m) && m.Selector().Label == results.ByRegion
}
