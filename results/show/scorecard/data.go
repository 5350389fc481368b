package scorecard

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// The rows of this file show what became of the data: writes, reads, leases, locks and watches. They are warnings at
// most, because the checks decide what is a failure.

// lostWriteRows shows how many acknowledged writes were lost, and how many no check could follow.
func lostWriteRows(r run) []Row {
	l := r.Findings.Lost
	acknowledged := r.Stages.Writes()
	switch {
	case l == nil && acknowledged > 0:
		why := "no check could follow the writes"
		c := cmp.Or(headline.FailedCheck(r.Summary, check.KindDurable),
			headline.FailedCheck(r.Summary, check.KindRevisions))
		if c != nil {
			why = "not counted, because " + string(check.KindOf(*c)) + " failed"
		}
		return []Row{{Label: labelOf("lost writes"), Value: headline.UncertainMark, Detail: why}}
	case l == nil || l.Of == 0:
		return nil
	}
	lost := Row{Label: labelOf("lost writes"), Value: human.OutOf(l.N, l.Of), Level: levelIf(l.N > 0, Warning)}
	switch l.Allowed {
	case results.NotPromised:
		lost.Detail = "allowed by this store"
	case results.QuorumLost:
		lost.Detail = "with the disks of a majority"
	}
	lost.Detail = joinDetails(lost.Detail, writers(r))
	rows := []Row{lost}
	if acknowledged > l.Of {
		rows = append(rows, Row{Label: "not followed", Value: human.OutOf(acknowledged-l.Of, acknowledged),
			Detail: "writes that were overwritten or not read back"})
	}
	if l.Unseen > 0 {
		rows = append(rows, Row{"blind overwrites", human.OutOf(l.Unseen, l.Of),
			"overwritten by a write that had not seen them", levelIf(!l.Raced, Warning)})
	}
	if l.Revocations > 0 {
		rows = append(rows, Row{"lost revocations", human.Count(l.Revocations), "of leases", Warning})
	}
	return rows
}

// writers says which stage made the acknowledged writes, and how many of them also count as unanswered.
func writers(r run) string {
	preload := r.Stages.Preload.Writes - r.Stages.Preload.Idle
	load := r.Stages.Writes() - preload
	var ofPreload string
	if preload > 0 {
		ofPreload = "the preload wrote " + human.Count(preload)
	}
	switch late := min(lateAcks(r), load); {
	case late > 0:
		return joinDetails(ofPreload,
			human.OutOf(late, load)+" writes of the load were acknowledged only after its end")
	case preload > 0:
		return ofPreload + ", the load " + human.Count(load)
	}
	return ""
}

// lateAcks counts the writes that an outage held up until the load had ended.
func lateAcks(r run) int {
	if r.Answers.Writes == nil {
		return 0
	}
	return r.Answers.Writes.HeldUp
}

func snapshotRows(r run) []Row {
	l := r.Findings.Lost
	if l == nil || len(l.Saved) == 0 {
		return nil
	}
	var times []string
	for _, at := range l.Saved {
		times = append(times, instant(at))
	}
	detail := "the restore lost " + human.CountOf(l.Newer, "newer write")
	return []Row{{Label: "snapshot saved", Value: human.JoinFirst(times, maxListed), Detail: detail}}
}

func lateWriteRows(r run) []Row {
	w := r.Findings.LateWrites
	if w == nil {
		return nil
	}
	return []Row{{Label: "late writes", Value: human.Count(w.N), Detail: "timed out, then overwrote a newer write"}}
}

func staleReadRows(r run) (rows []Row) {
	if s := r.Findings.Stale; s != nil && s.Of > 0 {
		rows = append(rows,
			Row{labelOf("stale reads"), human.OutOf(s.N, s.Of), staleness(s), levelIf(s.N > 0, Warning)})
	}
	if verdict.HasUncountedStaleRead(r.Checks) {
		rows = append(rows, Row{Label: labelOf("stale reads"), Value: "at least 1", Level: Warning})
	}
	if s := r.Findings.Serializable; s != nil {
		rows = append(rows,
			Row{labelOf("stale reads"), human.OutOf(s.N, s.Of), joinDetails("serializable", staleness(s)), Normal})
	}
	return rows
}

// staleness describes the age of the oldest stale read, or returns "" if there was none.
func staleness(s *results.StaleReads) string {
	if s.N == 0 {
		return ""
	}
	return "up to " + human.Length(s.Oldest) + " old"
}

// forgottenKeyRows shows the nodes that stopped finding keys which they had held, the worst first.
func forgottenKeyRows(r run) []Row {
	mostFirst := func(a, b results.Forgotten) int { return cmp.Compare(b.Keys, a.Keys) }
	nodes := slices.SortedStableFunc(slices.Values(r.Findings.Forgotten), mostFirst)
	return listRows(r, "missing keys", nodes, func(f results.Forgotten) Row {
		return Row{"missing keys", human.Count(f.Keys), "on " + f.Member + ", " + span(f.At[0], f.At[1]), Warning}
	})
}

func leaseRows(r run) []Row {
	l := r.Findings.Leases
	if l == nil {
		return nil
	}
	rows := []Row{{Label: labelOf("ended leases"), Value: human.OutOf(l.N, l.Of), Level: levelIf(l.N > 0, Warning)}}
	if l.Lapsed != nil && *l.Lapsed > 0 {
		rows = append(rows, Row{labelOf("lapsed leases"), human.OutOf(*l.Lapsed, l.Of),
			"expired after keep-alives got no answer", Warning})
	}
	if l.Outlived > 0 {
		rows = append(rows, Row{Label: "late expiry", Value: human.Length(l.Outlived), Detail: "past a lease's TTL"})
	}
	if l.Remain > 0 {
		rows = append(rows, Row{"unexpired keys", human.Count(l.Remain), "past their TTL at the end", Warning})
	}
	if l.Denied > 0 {
		rows = append(rows,
			Row{"false expiries", human.Count(l.Denied), "keep-alives refused for a live lease", Warning})
	}
	return rows
}

func lockRows(r run) (rows []Row) {
	if wait := r.Findings.LockWait; wait > 0 {
		rows = append(rows, Row{
			Label: "lock wait", Value: human.Length(wait), Detail: "at most; not counted as outage",
		})
	}
	if u := r.Findings.Unfenced; u != nil {
		rows = append(rows,
			Row{"unfenced writes", human.OutOf(u.Late, u.Writes), "applied after the lock was lost", Warning})
	}
	return rows
}

func watchRows(r run) (rows []Row) {
	if e := r.Findings.Events; e != nil {
		rows = append(rows, Row{Label: labelOf("watch max"), Value: human.Length(e.Latest)})
		if e.Missing > 0 {
			rows = append(rows, Row{"missing events", human.Count(e.Missing), "never reached a watch", Warning})
		}
	}
	if w := r.Findings.Watchers; w != nil {
		rows = append(rows, Row{"stale watches", human.OutOf(w.Unaware, w.Open), "not told that revisions were lost",
			levelIf(w.Unaware > 0, Warning)})
	}
	return rows
}
