package check

import (
	"context"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// AfterSalvage runs a check on a history in which the cluster was rebuilt from one member or a snapshot (events of kind
// history.Salvaged). A rebuild loses newer writes and reuses their revisions. So the history is checked without the
// lost writes, the reads that saw them, and the watch streams, which Watch checks on the whole history. The part before
// the rebuild is checked separately, including the lost writes.
//
// The result counts the reads of the whole history. A read that returns a value that a lost write had replaced is no
// violation, but it is still stale for its client.
//
// A lost write is excused only if it was acknowledged before the rebuild, at a revision that the survivor did not have.
// A write that is older than the snapshot is never excused. If a write's revision is unknown, so is the cause of its
// loss. A history without a rebuild is checked unchanged.
func AfterSalvage(ctx context.Context, h *history.History, run func(context.Context, *history.History) Result) Result {
	rebuilds := salvageEvents(h)
	if len(rebuilds) == 0 {
		return run(ctx, h)
	}
	h = h.Unpacked()
	r := afterSalvage(ctx, h, rebuilds, run)
	if r.Reads != nil {
		r.Reads = StaleReads(h)
	}
	return r
}

// salvageEvents returns the events that record a rebuild of the cluster.
func salvageEvents(h *history.History) (rebuilds []history.Event) {
	for _, e := range h.Events {
		if e.Kind == history.Salvaged {
			rebuilds = append(rebuilds, e)
		}
	}
	return rebuilds
}

// afterSalvage runs the check on the history without the lost writes, and on its part before the first rebuild.
func afterSalvage(
	ctx context.Context, h *history.History, rebuilds []history.Event,
	run func(context.Context, *history.History) Result,
) Result {
	rest, lost, unplaced := withoutLostWrites(h, rebuilds)
	r := run(ctx, rest)
	if before := run(ctx, beforeSalvage(h, rebuilds)); before.Verdict == Invalid && r.Verdict != Invalid {
		before.Detail = "before the cluster was rebuilt: " + before.Detail
		return before
	}
	if unplaced > 0 && r.Verdict == Valid {
		return Result{Name: r.Name, Detail: fmt.Sprintf("%s of what is gone since the cluster was rebuilt: "+
			"without a revision it is not known whether that had it", count(unplaced, "answer"))}
	}
	if r.Kept != nil && r.Verdict == Valid && lost > 0 {
		r.Kept.WithQuorum = lost
		writes := human.Count(lost) + " acknowledged writes were"
		if lost == 1 {
			writes = "1 acknowledged write was"
		}
		r.Detail += fmt.Sprintf("; %s lost with the disks, as the cluster was rebuilt from what did not have them",
			writes)
	}
	return r
}

// withoutLostWrites returns the history without the writes lost in a rebuild and the reads that saw them. lost counts
// the acknowledged writes among them. unplaced counts the operations whose value is gone but whose revision is unknown.
func withoutLostWrites(h *history.History, rebuilds []history.Event) (rest *history.History, lost, unplaced int) {
	logged := map[string]bool{} // the IDs of the changes in the store's change log
	for i := range h.Changes {
		c := &h.Changes[i]
		logged[changeID(c.Key, c.Value, c.Deleted, c.Revision)] = true
	}
	lastRebuild := rebuilds[len(rebuilds)-1].At
	kept := *h
	kept.Notices = nil
	kept.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool {
		return e.Kind == history.Hash && e.At <= lastRebuild // its revision may have been reused
	})
	kept.Ops = make([]history.Op, 0, len(h.Ops))
	for _, o := range h.Ops {
		switch rebuildEffectOn(&o, rebuilds, logged) {
		case opUnaffected:
			kept.Ops = append(kept.Ops, o)
		case opUnplaced:
			unplaced++
		case writeLost:
			if o.Revision > 0 && o.Stage != history.Probing {
				lost++
			}
		case readMoved:
			o.Store = max(o.Revision, min(o.Store, salvagedRevision(rebuilds, &o)))
			kept.Ops = append(kept.Ops, o)
		case readDropped:
		}
	}
	return &kept, lost, unplaced
}

// A rebuildEffect is what the rebuilds of a cluster mean for an operation.
type rebuildEffect int

const (
	opUnaffected rebuildEffect = iota
	opUnplaced                 // its value is gone, but its revision is unknown
	writeLost
	readDropped // it may have seen a lost write
	readMoved   // it saw a surviving value, so it moves to a surviving revision
)

// rebuildEffectOn classifies the operation. logged has the IDs of the changes in the store's change log.
func rebuildEffectOn(o *history.Op, rebuilds []history.Event, logged map[string]bool) rebuildEffect {
	isValueGone := func() bool { return !logged[changeID(o.Key, o.Value, false, 0)] }
	mayBeLostUnseen := lacksRevision(o) && o.Return <= rebuilds[len(rebuilds)-1].At
	hasChangeLog := len(logged) > 0
	isWrite := o.Kind == history.Write
	switch {
	case mayBeLostUnseen && hasChangeLog && isValueGone():
		return opUnplaced
	case !isAtLostRevision(o, rebuilds), o.Unobserved:
		return opUnaffected
	case isWrite && writeSurvived(o, logged):
		return opUnaffected
	case isWrite:
		return writeLost
	case o.Txn != nil, foundAbsent(o):
		return readDropped
	case o.Revision > salvagedRevision(rebuilds, o) && isValueGone():
		return readDropped
	}
	return readMoved
}

// isAtLostRevision reports whether the operation was answered at a revision that a later rebuild discarded.
func isAtLostRevision(o *history.Op, rebuilds []history.Event) bool {
	if o.Outcome != history.OK {
		return false
	}
	return slices.ContainsFunc(rebuilds, func(e history.Event) bool {
		isBetweenSaveAndRebuild := e.Saved() <= o.Return && o.Return <= e.At
		return isBetweenSaveAndRebuild && max(o.Store, o.Revision) > e.Salvaged()
	})
}

// lacksRevision reports whether the operation wrote or read a value but its response has no revision. Client programs
// may omit it.
func lacksRevision(o *history.Op) bool {
	if o.Outcome != history.OK || o.Stage == history.Probing || !isSingleKey(o) {
		return false
	}
	hasValue := !o.Delete && !o.Unobserved && !foundAbsent(o)
	return hasValue && o.Store == 0 && o.Revision == 0
}

// changeID identifies a change by its key and its unique value, or a deletion by its key and revision.
func changeID(key, value string, deleted bool, revision int64) string {
	if deleted {
		return fmt.Sprintf("%s deleted at %d", key, revision)
	}
	return key + "=" + value
}

// salvagedRevision returns the last revision kept by the first rebuild after o returned, or o.Store if none followed.
func salvagedRevision(rebuilds []history.Event, o *history.Op) int64 {
	for _, e := range rebuilds {
		if o.Return <= e.At {
			return e.Salvaged()
		}
	}
	return o.Store
}

// writeSurvived reports whether the change log contains what the operation wrote.
func writeSurvived(o *history.Op, logged map[string]bool) bool {
	if o.Txn == nil {
		return logged[changeID(o.Key, o.Value, o.Delete, o.Revision)]
	}
	return slices.ContainsFunc(o.Txn.Taken(), func(a history.Action) bool {
		return a.Do == history.Put && logged[changeID(a.Key, a.Value, false, 0)]
	})
}

// beforeSalvage returns the history up to the first rebuild. Its change log has only the changes that every rebuild
// kept.
func beforeSalvage(h *history.History, rebuilds []history.Event) *history.History {
	at := rebuilds[0].At
	kept := rebuilds[0].Salvaged()
	for _, e := range rebuilds {
		kept = min(kept, e.Salvaged())
	}
	before := &history.History{}
	for _, o := range h.Ops {
		if o.Call >= at {
			continue
		}
		if o.Return > at && o.Outcome == history.OK {
			o.Outcome = history.Unknown
			if o.Kind == history.Read {
				o.Outcome = history.Failed
			}
		}
		before.Ops = append(before.Ops, o)
	}
	for _, e := range h.Events {
		if e.At < at {
			before.Events = append(before.Events, e)
		}
	}
	for _, c := range h.Changes {
		if c.Revision <= kept {
			before.Changes = append(before.Changes, c)
		}
	}
	for _, n := range h.Notices {
		if n.At < at {
			before.Notices = append(before.Notices, n)
		}
	}
	return before
}
