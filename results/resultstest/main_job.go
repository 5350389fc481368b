package resultstest

import (
	"github.com/reckon-bench/reckon/results"
)

// MainJob returns the summary of a run with operations and workers, without its outage.
func MainJob() results.Summary {
	s := results.Summary{Verdict: results.StatusValid, Kibishii: &results.Kibishii{Distinct: 40}}
	s.Ops.Offered = 3000
	s.Answers.All = &results.AnswerStats{Sent: 3000, Unanswered: 70, P50: new(123.0)}
	s.Latency.All = &results.Quantiles{P50: 122, P99: 960}
	s.Degradation = &results.Degradation{Limit: 1220, Basis: "before"}
	s.Degradation.WithinSLO.All = &results.Share{Ratio: 0.967}
	s.Findings.Lost = &results.LostWrites{Of: 1595}
	s.Kibishii.Outcomes.Passed = 29
	s.Kibishii.LoadOutcomes.Passed = 28
	s.Kibishii.Standstill.All = new(2190.0)
	return s
}
