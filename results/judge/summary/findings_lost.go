package summary

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// addLostWrites sets f.Lost, unless the record does not show what became of the writes.
func addLostWrites(f *results.Findings, s *results.Summary, r reading) {
	l := lostWrites(s)
	if l == nil || (l.N+l.Unseen == 0 && clusterVanished(s, *f)) {
		return
	}
	if l.Unseen > 0 {
		l.Raced = slices.ContainsFunc(s.Checks, func(c check.Result) bool {
			return check.KindOf(c) == check.KindLinearizable && c.Verdict == check.Valid
		})
	}
	if l.N > 0 && l.N == len(l.Keys) {
		traceLostWrites(s, r, l)
	}
	l.Revocations = r.LostRevocations()
	addSnapshots(l, s, r)
	f.Lost = l
}

// addSnapshots sets when the restored snapshots were saved, and counts the newer writes that their restores lost.
func addSnapshots(l *results.LostWrites, s *results.Summary, r reading) {
	var saved float64
	for _, k := range s.Injections {
		if !k.Has(reckon.Restores) || k.Acted == nil {
			continue
		}
		if k.Prepares {
			saved = *k.Acted
			continue
		}
		first := slices.IndexFunc(r.H.Events, func(e history.Event) bool {
			return e.Kind == history.Salvaged && r.Since(e.At) >= *k.Acted
		})
		if first < 0 {
			continue
		}
		l.Saved = append(l.Saved, saved)
		restore := r.H.Events[first]
		for i, o := range r.H.Rows() {
			isNewer := saved <= r.Since(o.Return) && o.Return <= restore.At
			if isNewer && o.Kind == history.Write && o.Outcome == history.OK && o.Stage != history.Probing {
				if revision, _, _ := r.H.Revisions(i); revision > restore.Salvaged() {
					l.Newer++
				}
			}
		}
	}
}

// lostWrites returns what became of the acknowledged writes, according to the check that tracked the most of them. It
// returns nil if no check tracked any.
func lostWrites(s *results.Summary) (l *results.LostWrites) {
	acknowledged := s.Stages.Writes()
	for _, c := range s.Checks {
		switch kept := c.Kept; {
		case c.Missing != nil:
			l = &results.LostWrites{N: c.Missing.Writes, Of: cmp.Or(c.Missing.Of, acknowledged)}
			l.Partly = l.Of < acknowledged
			if c.NotGuaranteed {
				l.Allowed = results.NotPromised
			} else {
				l.Keys = c.Missing.Keys
			}
			return l
		case c.Verdict != check.Valid:
		case kept != nil && (l == nil || kept.Writes+kept.WithQuorum > l.Of):
			l = &results.LostWrites{N: kept.WithQuorum, Of: kept.Writes + kept.WithQuorum, Unseen: kept.Unseen}
			if kept.WithQuorum > 0 {
				l.Allowed = results.QuorumLost
			}
		case kept == nil && check.KindOf(c) == check.KindDurable: // as earlier releases recorded it
			l = &results.LostWrites{Of: acknowledged}
		}
	}
	if l != nil {
		l.Of = max(l.Of, min(acknowledged, keptByWorkloads(s.Checks)+l.N))
		l.Partly = l.Of < acknowledged
	}
	return l
}

// keptByWorkloads adds up the writes that the checks of several workloads tracked, each on its own keys.
func keptByWorkloads(checks []check.Result) (sum int) {
	most := map[string]int{} // by workload
	for _, c := range checks {
		workload, isOwn := strings.CutSuffix(c.Name, " "+string(check.KindOf(c)))
		if isOwn && c.Verdict == check.Valid && c.Kept != nil {
			most[workload] = max(most[workload], c.Kept.Writes)
		}
	}
	for _, writes := range most {
		sum += writes
	}
	return sum
}

// clusterVanished reports whether an observed cluster was down when the load of an inconclusive run ended, and
// answered no final read. What its watch had delivered before does not show that it kept anything.
func clusterVanished(s *results.Summary, f results.Findings) bool {
	outage := f.LongestOutage()
	downAtEnd := outage != nil && outage.Lasted && s.Stages.Final.OK == 0
	return downAtEnd && s.Verdict == results.StatusInconclusive && slices.Contains(s.Args, plan.ObservedTopology)
}
