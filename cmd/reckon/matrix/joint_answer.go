package matrix

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// answer returns the scorecard's headline for the runs together. Each run counts as a region.
func (j *Joint) answer(runs []*run) string {
	s := results.Summary{Verdict: j.Verdict}
	s.Findings.Outages = j.All.downtimes(results.OfAll, "")
	lost := new(results.LostWrites)
	followed := true
	for i, p := range j.Parts {
		own := runs[i].sum
		s.Findings.Outages = append(s.Findings.Outages, p.downtimes(results.OfRegion, p.Name)...)
		s.Ops.Offered += own.Ops.Offered
		lost.N = lost.N + p.Writes.Lost
		lost.Of = lost.Of + p.Writes.Followed
		if p.Writes.Followed == 0 {
			followed = false
			s.Stages = own.Stages
		}
		if p.Verdict == j.Verdict && s.Reason == "" {
			s.Reason = p.Name + ": " + own.Reason
		}
	}
	if followed || lost.N > 0 {
		s.Findings.Lost = lost
	}
	slices.SortStableFunc(s.Findings.Outages, func(a, b results.Downtime) int {
		return cmp.Compare(b.Length, a.Length)
	})
	return headline.Answer(s)
}

// downtimes returns the outages as a summary lists them.
func (s JointService) downtimes(scope results.Scope, of string) (all []results.Downtime) {
	for _, o := range s.Outages {
		all = append(all, results.Downtime{
			Scope: scope, Of: of, From: o.At[0], Length: 1e3 * (o.At[1] - o.At[0]), Lasted: o.Open,
		})
	}
	return all
}
