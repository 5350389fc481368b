package simulate

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// sliceCounts has, for the whole load and each phase, the operations that were sent, unanswered, acknowledged and
// within SLO.
type sliceCounts [4][4]int

func (c *sliceCounts) add(
	a results.ByPhase[*results.AnswerStats], l results.ByPhase[*results.Quantiles], g results.ByPhase[*results.Share],
) {
	for p, answers := range []*results.AnswerStats{a.All, a.Before, a.During, a.After} {
		if answers == nil {
			continue
		}
		c[p][0] += answers.Sent
		c[p][1] += answers.Unanswered
		c[p][2] += cmp.Or([]*results.Quantiles{l.All, l.Before, l.During, l.After}[p], &results.Quantiles{}).N
		c[p][3] += []*results.Share{g.All, g.Before, g.During, g.After}[p].WithinSLO
	}
}

// checkSlices expects that the slices of each label add up to the whole, with and without their kinds. It also
// recomputes each slice from the operations.
func checkSlices(t *testing.T, h *history.History, info summary.Info, s results.Summary) {
	t.Helper()
	var whole sliceCounts
	whole.add(s.Answers.ByPhase(), s.Latency.ByPhase(), s.Degradation.WithinSLO)
	labels := []results.SliceLabel{"", results.ByClient, results.ByNode}
	if len(info.Regions) > 0 {
		labels = append(labels, results.ByRegion)
	}
	for _, label := range labels {
		for _, byKind := range []bool{true, label == ""} {
			var sum sliceCounts
			throughput := 0.0
			for _, one := range s.Slices {
				if one.Label == label && (one.Kind != "") == byKind {
					sum.add(one.Answers, one.Latency, one.WithinSLO)
					throughput += one.Throughput.OK
				}
			}
			assert.Equal(t, whole, sum,
				"slices by %q, by kind %v: want %v and %v ops/s", label, byKind, whole, s.Throughput.OK)
			assert.InDelta(t, s.Throughput.OK, throughput, 0.01,
				"slices by %q, by kind %v: want %v and %v ops/s", label, byKind, whole, s.Throughput.OK)
		}
	}
	for _, one := range s.Slices {
		checkSlice(t, h, info, s, one)
	}
}

// checkSlice recounts the slice's operations. It also recomputes their median, unless an outage held some up.
func checkSlice(t *testing.T, h *history.History, info summary.Info, s results.Summary, slice results.Slice) {
	t.Helper()
	start, _ := h.PhaseStart("load")
	leader := s.Leaders.At(*cmp.Or(s.FaultFrom, &s.Warmup))
	var sent int
	var latencies []float64
	for _, o := range h.Ops {
		node := cmp.Or(o.Via, info.Pinned[o.Client], "unknown")
		role := "follower"
		if node == leader {
			role = "leader"
		} else if node == "unknown" {
			role = ""
		}
		name := map[results.SliceLabel]string{
			"region": info.Regions[o.Client], "client": o.Client, "node": node, "role": role,
		}[slice.Label]
		inSlice := name == slice.Name && (slice.Kind == "" || slice.Kind == o.Kind.String())
		if o.Stage != history.Load || o.Due < start+info.Warmup || !inSlice {
			continue
		}
		if sent++; o.Outcome == history.OK {
			latencies = append(latencies, float64(o.Latency().Microseconds())/1e3)
		}
	}
	what := fmt.Sprintf("%s=%s %s", slice.Label, slice.Name, slice.Kind)
	if got := cmp.Or(slice.Answers.All, &results.AnswerStats{}).Sent; got != sent {
		t.Errorf("%s: got %d operations, want %d", what, got, sent)
	}
	slices.Sort(latencies)
	if q := slice.Latency.All; q != nil && q.N == len(latencies) && q.P50 != latencies[(q.N-1)/2] {
		t.Errorf("%s: got a median of %v ms, want %v", what, q.P50, latencies[(q.N-1)/2])
	}
}
