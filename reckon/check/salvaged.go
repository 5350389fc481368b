package check

import (
	"context"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/history"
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
// If its revision is unknown, so is the cause of its loss. A history without a rebuild is checked unchanged.
func AfterSalvage(ctx context.Context, h *history.History, run func(context.Context, *history.History) Result) Result {
	anew := salvageEvents(h)
	if len(anew) == 0 {
		return run(ctx, h)
	}
	h = h.Unpacked()
	r := afterSalvage(ctx, h, anew, run)
	if r.Reads != nil {
		r.Reads = StaleReads(h)
	}
	return r
}

// salvageEvents returns the events that record a rebuild of the cluster.
func salvageEvents(h *history.History) (anew []history.Event) {
	for _, e := range h.Events {
		if e.Kind == history.Salvaged {
			anew = append(anew, e)
		}
	}
	return anew
}

func afterSalvage(ctx context.Context, h *history.History, anew []history.Event, run func(context.Context, *history.History) Result) Result {
	rest, lost, undated := withoutLostWrites(h, anew)
	r := run(ctx, rest)
	if before := run(ctx, beforeSalvage(h, anew)); before.Verdict == Invalid && r.Verdict != Invalid {
		before.Detail = "before the cluster was rebuilt: " + before.Detail
		return before
	}
	if undated > 0 && r.Verdict == Valid {
		return Result{Name: r.Name, Detail: fmt.Sprintf("%s of what is gone since the cluster was rebuilt: without a revision it is not known whether that had it", count(undated, "answer"))}
	}
	if r.Kept != nil && r.Verdict == Valid && lost > 0 {
		r.Kept.WithQuorum = lost
		writes := amount.Count(lost) + " acknowledged writes were"
		if lost == 1 {
			writes = "1 acknowledged write was"
		}
		r.Detail += fmt.Sprintf("; %s lost with the disks, as the cluster was rebuilt from what did not have them", writes)
	}
	return r
}

// withoutLostWrites returns the history without the writes lost in a rebuild and the reads that saw them. lost counts
// the acknowledged writes among them. undated counts the operations whose value is gone but whose revision is unknown.
func withoutLostWrites(h *history.History, anew []history.Event) (rest *history.History, lost, undated int) {
	has := map[string]bool{} // what the store's change log has
	for i := range h.Changes {
		c := &h.Changes[i]
		has[changeID(c.Key, c.Value, c.Deleted, c.Revision)] = true
	}
	less := *h
	less.Notices = nil
	less.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool { // their revisions were reused
		return e.Kind == history.Hash && e.At <= anew[len(anew)-1].At
	})
	less.Ops = make([]history.Op, 0, len(h.Ops))
	for i := range h.Ops {
		o := h.Ops[i]
		gone := o.Outcome == history.OK && slices.ContainsFunc(anew, func(e history.Event) bool {
			return o.Return <= e.At && max(o.Store, o.Revision) > e.Salvaged()
		})
		switch {
		case len(has) > 0 && lacksRevision(&o) && o.Return <= anew[len(anew)-1].At && !has[changeID(o.Key, o.Value, false, 0)]:
			undated++
			continue
		case !gone, o.Unobserved, o.Kind == history.Write && writeSurvived(&o, has):
		case o.Kind == history.Write:
			if o.Revision > 0 && o.Stage != history.Probing {
				lost++
			}
			continue
		case o.Txn != nil, foundAbsent(&o), o.Revision > salvagedRevision(anew, &o) && !has[changeID(o.Key, o.Value, false, 0)]:
			continue
		default:
			o.Store = max(o.Revision, min(o.Store, salvagedRevision(anew, &o))) // as far as it had come without what was lost
		}
		less.Ops = append(less.Ops, o)
	}
	return &less, lost, undated
}

// lacksRevision reports whether the operation wrote or read a value but its response has no revision. Client programs
// may omit it.
func lacksRevision(o *history.Op) bool {
	return o.Outcome == history.OK && o.Stage != history.Probing && o.Verb == history.Data && o.Txn == nil && !o.Delete && !o.Unobserved && !foundAbsent(o) && o.Store == 0 && o.Revision == 0
}

// changeID identifies a change by its key and its unique value, or a deletion by its key and revision.
func changeID(key, value string, deleted bool, revision int64) string {
	if deleted {
		return fmt.Sprintf("%s deleted at %d", key, revision)
	}
	return key + "=" + value
}

// salvagedRevision returns the last revision kept by the first rebuild after o returned, or o.Store if none followed.
func salvagedRevision(anew []history.Event, o *history.Op) int64 {
	for _, e := range anew {
		if o.Return <= e.At {
			return e.Salvaged()
		}
	}
	return o.Store
}

// writeSurvived reports whether the change log contains what the operation wrote.
func writeSurvived(o *history.Op, has map[string]bool) bool {
	if o.Txn == nil {
		return has[changeID(o.Key, o.Value, o.Delete, o.Revision)]
	}
	return slices.ContainsFunc(o.Txn.Taken(), func(a history.Action) bool { return a.Do == history.Put && has[changeID(a.Key, a.Value, false, 0)] })
}

// beforeSalvage returns the history up to the first rebuild. Its change log has only the changes that every rebuild
// kept.
func beforeSalvage(h *history.History, anew []history.Event) *history.History {
	at, kept := anew[0].At, anew[0].Salvaged()
	for _, e := range anew {
		kept = min(kept, e.Salvaged())
	}
	first := &history.History{}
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
		first.Ops = append(first.Ops, o)
	}
	for _, e := range h.Events {
		if e.At < at {
			first.Events = append(first.Events, e)
		}
	}
	for _, c := range h.Changes {
		if c.Revision <= kept {
			first.Changes = append(first.Changes, c)
		}
	}
	for _, n := range h.Notices {
		if n.At < at {
			first.Notices = append(first.Notices, n)
		}
	}
	return first
}
