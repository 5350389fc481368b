package judge

import (
	"cmp"
	"context"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// partSize is how many bytes of a record are checked at a time, if keys can be checked separately. A part takes about
// as much memory.
const partSize = 512 << 20

// globalFacts tracks what per-key checks assume and only the whole record shows. No process has overlapping operations,
// no value was written twice, and revisions agree with real time.
type globalFacts struct {
	turns   history.Turns
	overlap bool
	seed    maphash.Seed
	values  []int64        // hashes of what was written
	byKey   []reckon.Check // the per-key checks
	dates   check.Dates
}

func newGlobalFacts(checks []reckon.Check) *globalFacts {
	byKey := slices.DeleteFunc(checks, func(c reckon.Check) bool { return !c.ByKey })
	return &globalFacts{turns: history.Turns{}, seed: maphash.MakeSeed(), byKey: byKey}
}

// isChecked reports whether a per-key check reads the key.
func (g *globalFacts) isChecked(key string) bool {
	return slices.ContainsFunc(g.byKey, func(c reckon.Check) bool { return c.OwnsKey == nil || c.OwnsKey(key) })
}

// add updates the facts with the next operation of the record.
func (g *globalFacts) add(o *history.Op) {
	g.overlap = g.overlap || !g.turns.Take(o) || o.Return < o.Call
	g.dates.Take(o.Kind, o.Outcome, o.Revision, o.Call, o.Return)
	plainWrite := o.Kind == history.Write && o.Txn == nil && o.Verb == history.Data
	if plainWrite && !o.Delete && o.Stage != history.Probing && g.isChecked(o.Key) {
		g.values = append(g.values, int64(maphash.String(g.seed, o.Value)>>1))
	}
}

// unsplittableReason returns why per-key verdicts would be unreliable, or "" if they are reliable.
func (g *globalFacts) unsplittableReason() string {
	g.values = stats.Ordered(g.values)
	n := len(g.values)
	g.values = slices.Compact(g.values)
	switch {
	case g.overlap:
		return "operations of one process overlap in the order of the record"
	case len(g.values) < n:
		return "a value was written twice"
	case !g.dates.InOrder():
		return "revisions contradict time, or are too sparse to tell"
	}
	return ""
}

// decideByKey runs the per-key checks that are still undecided, and updates verdicts.
func (g *globalFacts) decideByKey(
	ctx context.Context, rec *results.Recording, checks []reckon.Check, verdicts []check.Result, parts int,
) error {
	var undecided []reckon.Check
	var indexes []int
	for i, c := range checks {
		if c.ByKey && verdicts[i].Verdict == check.Unknown {
			undecided = append(undecided, c)
			indexes = append(indexes, i)
		}
	}
	if len(undecided) == 0 {
		return nil
	}
	if reason := g.unsplittableReason(); reason != "" {
		for _, i := range indexes {
			verdicts[i].Detail = "keys cannot be judged apart: " + reason
		}
		return nil
	}
	found, err := checkByKey(ctx, rec, undecided, parts)
	for i, r := range found {
		verdicts[indexes[i]] = undecided[i].Label(r)
	}
	return err
}

// checkByKey splits the keys into the given number of parts and runs the checks on one part at a time.
func checkByKey(
	ctx context.Context, rec *results.Recording, checks []reckon.Check, parts int,
) (all []check.Result, err error) {
	found := make([][]check.Result, len(checks))
	for i := range parts {
		h, err := rec.Part(i, parts)
		if err != nil {
			return nil, err
		}
		if h.Len() == 0 {
			continue
		}
		for k, r := range runChecks(ctx, checks, h) {
			found[k] = append(found[k], r)
		}
	}
	for _, parts := range found {
		all = append(all, mergeResults(parts))
	}
	return all, nil
}

// mergeResults combines a check's results for parts of the keys. A violation counts only if every part was decided,
// because whatever left a part undecided, such as clock skew, may also have caused the violation.
func mergeResults(parts []check.Result) check.Result {
	var all check.Result
	for i, r := range parts {
		if i == 0 || mergeRank(r.Verdict) > mergeRank(all.Verdict) {
			all = r
		}
	}
	if len(parts) > 1 {
		all.Kept, all.Reads, all.Missing = sumCounts(parts)
		all.Detail = fmt.Sprintf("keys judged in %d parts, of which one: %s", len(parts), all.Detail)
	}
	return all
}

// mergeRank orders verdicts for mergeResults: Unknown overrides Invalid, which overrides Valid.
func mergeRank(v check.Verdict) int {
	return slices.Index([]check.Verdict{check.Valid, check.Invalid, check.Unknown}, v)
}

// sumCounts adds up the counts of all parts. Kept and Reads are nil if any part lacks them, and Missing is nil if no
// write is missing.
func sumCounts(parts []check.Result) (*check.Kept, *check.Reads, *check.Missing) {
	kept := &check.Kept{}
	reads := &check.Reads{}
	missing := &check.Missing{}
	keptWrites := 0 // writes that could be followed
	for _, r := range parts {
		if r.Kept != nil {
			keptWrites += r.Kept.Writes
		}
		if r.Kept == nil {
			kept = nil
		} else if kept != nil {
			kept.Writes += r.Kept.Writes
			kept.Overwritten += r.Kept.Overwritten
			kept.Unseen += r.Kept.Unseen
		}
		if r.Reads == nil {
			reads = nil
		} else if reads != nil {
			reads.Answered += r.Reads.Answered
			reads.Stale += r.Reads.Stale
		}
		if r.Missing != nil {
			missing.Writes += r.Missing.Writes
			missing.Of += r.Missing.Of
			missing.Keys = append(missing.Keys, r.Missing.Keys...)
		}
	}
	if missing.Writes == 0 {
		return kept, reads, nil
	}
	if missing.Of > 0 {
		missing.Of += keptWrites
	}
	slices.SortFunc(missing.Keys, func(a, b string) int {
		return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	})
	return kept, reads, missing
}
