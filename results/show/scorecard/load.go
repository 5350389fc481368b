package scorecard

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

func peakRows(r run) []Row {
	if r.Ops.Offered == 0 || r.Throughput.Peak == nil {
		return nil
	}
	rate := human.Count(int(math.Round(*r.Throughput.Peak))) + " ops/s"
	return []Row{{Label: "peak throughput", Value: rate, Detail: human.Count(r.Load.InFlight) + " in flight"}}
}

func unansweredRows(r run) []Row {
	a := r.Answers.All
	if a == nil {
		return nil
	}
	row := Row{Label: labelOf(measure.Unanswered), Value: human.OutOf(a.Unanswered, a.Sent), Detail: "operations"}
	if worst := suspectNode(r); worst != nil {
		row.Detail += ", " + human.Count(worst.Unanswered) + " of them through " + worst.Node
	}
	return []Row{row}
}

// suspectNode returns the node that most unanswered operations went through, if it was down for twice as long as any
// other. Healthy nodes also lose the writes that they forward to a lost leader. If no node was down, the operations
// may have been lost on their clients' links.
func suspectNode(r run) *results.NodeUnanswered {
	worst := r.Answers.WorstNode
	if worst == nil {
		return nil
	}
	var own, others float64
	for _, m := range nodesDown(run{Summary: r.Summary}) {
		if m.Member == worst.Node {
			own = m.Length
		} else {
			others = max(others, m.Length)
		}
	}
	if own+others > 0 {
		if own < 2*others {
			return nil
		}
		return worst
	}
	hitsOthers := func(k results.Injection) bool {
		return k.TookLeader || (k.Clients && !slices.Contains(k.LinksOf, worst.Node))
	}
	if worst.Unanswered < minSuspectOps || slices.ContainsFunc(r.Injections, hitsOthers) {
		return nil
	}
	return worst
}

// minSuspectOps is how many unanswered operations it takes to name a node that was never down.
const minSuspectOps = 10

// missedSLO returns the share of all operations that were not within SLO, or "" if it was not measured.
func missedSLO(r run) string {
	if r.Degradation == nil || r.Degradation.WithinSLO.All == nil {
		return ""
	}
	return formatMissed(*r.Degradation.WithinSLO.All)
}

func missedSLORows(r run) []Row {
	share := missedSLO(r)
	if share == "" {
		return nil
	}
	detail := "unanswered, or slower than " + human.Length(r.Degradation.Limit)
	return []Row{{Label: labelOf(measure.MissedSLO), Value: share, Detail: detail}}
}

// maxRegions is the most regions whose medians are all shown.
const maxRegions = 5

// regionRows returns the median latency of each region's clients, the best first.
func regionRows(r run) []Row {
	var regions []results.Slice
	for _, s := range r.Slices {
		if s.Label == results.ByRegion && s.Kind == "" && s.Answers.All != nil {
			regions = append(regions, s)
		}
	}
	if len(regions) == 0 {
		return nil
	}
	median := func(s results.Slice) float64 {
		if s.Answers.All.P50 == nil || s.Latency.All == nil { // the few answers would flatter it
			return math.Inf(1)
		}
		return s.Latency.All.P50
	}
	slices.SortStableFunc(regions, func(a, b results.Slice) int { return cmp.Compare(median(a), median(b)) })
	var texts []string
	for _, s := range regions {
		text := measure.NoAnswer
		if ms := median(s); !math.IsInf(ms, 1) {
			text = human.Length(ms)
		}
		texts = append(texts, s.Name+": "+text)
	}
	if n := len(texts); n > maxRegions {
		texts = []string{"best " + texts[0], "worst " + texts[n-1], human.Count(n) + " regions"}
	}
	return []Row{{Label: "p50 by region", Detail: joinDetails(texts...)}}
}

func operationRows(r run) []Row {
	if r.Ops.Offered == 0 {
		return nil
	}
	outcomes := fmt.Sprintf("%s ok, %s failed, %s unknown",
		human.Count(r.Ops.OK), human.Count(r.Ops.Failed), human.Count(r.Ops.Unknown))
	return []Row{{Label: "operations", Value: human.Count(r.Ops.Offered), Detail: outcomes}}
}

func errorRows(r run) (rows []Row) {
	for _, e := range r.Errors {
		detail := e.Text
		if e.Took != nil {
			detail += ", after " + e.Took.String()
		}
		rows = append(rows, Row{Label: "error", Value: human.Count(e.N) + " " + e.Outcome, Detail: detail})
	}
	return rows
}

func degradationRows(r run) []Row {
	d := r.Degradation
	if d == nil || d.From == nil || d.Degraded == nil {
		return nil
	}
	detail := "within " + span(*d.From, *d.To)
	return []Row{{Label: labelOf("degraded"), Value: human.Length(*d.Degraded), Detail: detail}}
}

// LagText returns the text of the row with the load generator's share of the p99 latency, or "" if there is none.
func LagText(s results.Summary) string { return textOf(lagRows(run{Summary: &s})) }

func lagRows(r run) []Row {
	baseline := r.Latency.Before
	lag := r.Load.InP99
	if baseline == nil || lag == nil || baseline.P99 == 0 || r.Links.Backend == results.Simulated {
		return nil
	}
	detail := "the load generator's share of the baseline p99 of " + human.Length(baseline.P99)
	return []Row{{Label: "lag in p99", Value: human.Length(*lag), Detail: detail}}
}
