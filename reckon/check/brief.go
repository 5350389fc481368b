package check

import (
	"cmp"
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
)

// withBrief sets r.Brief, and returns r.
func (r *Result) withBrief(format string, args ...any) *Result {
	r.Brief = fmt.Sprintf(format, args...)
	return r
}

// withWrongBranch is withBrief for a transaction that reported the wrong branch.
func (r *Result) withWrongBranch(format string, args ...any) *Result {
	r.WrongBranch = true
	return r.withBrief(WrongBranch+": "+format, args...)
}

// withBrief sets what becomes Result.Brief, and returns f.
func (f *finding) withBrief(format string, args ...any) *finding {
	f.brief = fmt.Sprintf(format, args...)
	return f
}

// result returns the Invalid result of the finding.
func (f *finding) result() Result {
	return Result{Verdict: Invalid, Detail: f.detail, Evidence: f.evidence, Brief: f.brief, StaleRead: f.staleRead}
}

// nodeOf names the node that answered the operation. Client programs need not report it.
func nodeOf(o *history.Op) string { return cmp.Or(o.Member, "the store") }

// operationNoun describes the operation without its values: "a write of key 40".
func operationNoun(o *history.Op) string {
	switch {
	case o.Verb != history.Data:
		return fmt.Sprintf("a request for lease %x", o.Lease)
	case o.Txn != nil && o.Txn.IsRange():
		return "a range"
	case o.Txn != nil:
		return "a transaction"
	}
	return fmt.Sprintf("a %s of key %s", o.Kind, o.Key)
}

// knownBy says how the operation made a state known: "acknowledged" or "read".
func knownBy(o *history.Op) string {
	if o.Kind == history.Write {
		return "acknowledged"
	}
	return "read"
}

// withOldRevision sets the brief for o, which got the revision although first had returned a newer one before its call.
func (r *Result) withOldRevision(o *history.Op, revision int64, first *history.Op, newer int64) *Result {
	after := fmt.Sprintf("%s after %d was %s", formatDuration(o.Call-first.Return), newer, knownBy(first))
	r.StaleRead = o.Kind == history.Read
	if r.StaleRead {
		return r.withBrief("%s answered at revision %d, %s", nodeOf(o), revision, after)
	}
	return r.withBrief("%s acknowledged %s at revision %d, %s", nodeOf(o), operationNoun(o), revision, after)
}

// withSharedRevision sets the brief for two writes that have the same revision.
func (r *Result) withSharedRevision(a, b *history.Op, revision int64) *Result {
	nodes := nodeOf(a)
	if nodeOf(b) != nodes {
		nodes += " and " + nodeOf(b)
	}
	return r.withBrief("%s gave revision %d to two writes", nodes, revision)
}
