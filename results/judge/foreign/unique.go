package foreign

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// readsIdentifyWrites reports whether the history has only reads and writes, and no value that was read has two
// sources. The initial value counts as one.
func (h History) readsIdentifyWrites(initial string) bool {
	sources := map[string]int{initial: 1}
	for _, o := range h {
		if o.Do == "write" {
			sources[o.Value]++
		} else if o.Do != "read" {
			return false
		}
	}
	return !slices.ContainsFunc(h, func(o Op) bool { return o.Do == "read" && sources[o.Value] > 1 })
}

// constructOrder is searchOrder for a history whose reads identify their writes. It uses the check of reckon's own
// runs, which takes O(n log n). The limit only bounds that check's second opinion.
func (h History) constructOrder(initial string, limit time.Duration) (_ check.Verdict, proof History) {
	writer := map[string]int{}
	for i, o := range h {
		if o.Do == "write" {
			writer[o.Value] = i
		}
	}
	// Each operation gets its index as its process, and each write its index as its value.
	record := history.History{Ops: make([]history.Op, len(h))}
	hasReads := false
	for i, o := range h {
		call := time.Duration(o.Call)
		end := time.Duration(o.End)
		op := history.Op{Process: i, Kind: history.Read, Due: call, Call: call, Return: end, Outcome: o.outcome()}
		w, isWritten := writer[o.Value]
		switch {
		case o.Do == "write":
			op.Kind = history.Write
			op.Value = strconv.Itoa(i)
		case o.Value == initial: // the check's registers begin absent
		case !isWritten:
			return check.Invalid, History{o}
		case o.End < h[w].Call: // the check would suspect the clocks
			return check.Invalid, History{h[w], o}
		default:
			op.Value = strconv.Itoa(w)
		}
		record.Ops[i] = op
		hasReads = hasReads || o.Do == "read"
	}
	if !hasReads {
		return check.Valid, nil
	}
	result := check.Linearizable(context.Background(), &record, check.Bounds{Total: limit})
	for _, o := range result.Evidence {
		proof = append(proof, h[o.Process])
	}
	return result.Verdict, proof.withLatestReadLast()
}

// withLatestReadLast moves the read that ended last to the end.
func (h History) withLatestReadLast() History {
	reads := slices.DeleteFunc(slices.Clone(h), func(o Op) bool { return o.Do != "read" })
	if len(reads) == 0 {
		return h
	}
	latest := slices.MaxFunc(reads, func(a, b Op) int { return cmp.Compare(a.End, b.End) })
	i := slices.IndexFunc(h, func(o Op) bool { return o.Do == "read" && o.End == latest.End })
	return append(slices.Delete(h, i, i+1), latest)
}
