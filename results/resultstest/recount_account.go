package resultstest

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func (rc *recount) isLocalRead(o *history.Op) bool {
	return o.Serializable || (rc.info.LocalReads && o.Kind == history.Read)
}

// countAllowedAnomalies recounts late writes and stale serializable reads, by comparing pairs of operations.
func (rc *recount) countAllowedAnomalies(f results.Findings) {
	if slices.ContainsFunc(rc.h.Events, func(e history.Event) bool { return e.Kind == history.Salvaged }) {
		return
	}
	writers := map[int64]*history.Op{}
	changed := map[string][]*history.Op{}
	last := map[string]int64{}
	written := map[[2]string]int64{}
	keys := map[int64][]string{}
	for i := range rc.h.Ops {
		if o := &rc.h.Ops[i]; acknowledgedWrite(o) {
			writers[o.Revision] = o
		}
	}
	for _, x := range rc.h.Changes {
		if w := writers[x.Revision]; w != nil {
			changed[x.Key] = append(changed[x.Key], w)
		}
		keys[x.Revision] = append(keys[x.Revision], x.Key)
		written[[2]string{x.Key, x.Value}], last[x.Key] = x.Revision, max(last[x.Key], x.Revision)
	}
	var late, said results.LateWrites
	stale := 0
	oldest := time.Duration(0)
	for _, o := range rc.load {
		actions := []history.Action{{Key: o.Key, Value: o.Value}}
		revision := int64(0)
		if o.Txn != nil {
			actions = o.Txn.Then
		}
		for _, a := range actions {
			if a.Value != "" && o.Outcome == history.Unknown && (o.Txn == nil || o.Txn.If == nil) {
				revision = max(revision, written[[2]string{a.Key, a.Value}])
			}
		}
		newer := func(w *history.Op) bool { return w.Call > o.Return && w.Revision < revision }
		over := false
		for _, key := range keys[revision] {
			if slices.ContainsFunc(changed[key], newer) {
				if over = true; last[key] == revision {
					late.Remain++
				}
			}
		}
		if over {
			late.N++
		}
		missed := false
		for _, w := range changed[o.Key] {
			isSerializable := o.Serializable || (rc.info.Raft && rc.isLocalRead(o))
			if isSerializable && o.Outcome == history.OK && o.Store > 0 && w.Revision > o.Store && w.Return < o.Call {
				missed = true
				oldest = max(oldest, o.Call-w.Return)
			}
		}
		if missed {
			stale++
		}
	}
	if f.LateWrites != nil {
		said = *f.LateWrites
	}
	rc.same("late writes", said, late)
	if f.Serializable != nil {
		rc.same("stale serializable reads", f.Serializable.N, stale)
		rc.checkRoundedSum("the oldest write that a serializable read missed", f.Serializable.Oldest, millis(oldest))
	} else if f.Stale == nil || f.Stale.N == 0 {
		rc.same("stale serializable reads", 0, stale)
	}
}
