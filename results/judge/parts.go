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
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results/recording"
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
	values  []int64 // hashes of what was written
	dates   check.Dates
}

func newGlobalFacts() *globalFacts {
	return &globalFacts{turns: history.Turns{}, seed: maphash.MakeSeed()}
}

func (w *globalFacts) add(o *history.Op) {
	w.overlap = w.overlap || !w.turns.Take(o) || o.Return < o.Call
	w.dates.Take(o.Kind, o.Outcome, o.Revision, o.Call, o.Return)
	if o.Kind == history.Write && o.Txn == nil && o.Verb == history.Data && !o.Delete && o.Stage != history.Probing {
		w.values = append(w.values, int64(maphash.String(w.seed, o.Value)>>1))
	}
}

// unsplittableReason returns why per-key verdicts would be unreliable, or "" if they are reliable.
func (w *globalFacts) unsplittableReason() string {
	w.values = stats.Ordered(w.values)
	n := len(w.values)
	switch w.values = slices.Compact(w.values); {
	case w.overlap:
		return "operations of one process overlap in the order of the record"
	case len(w.values) < n:
		return "a value was written twice"
	case !w.dates.InOrder():
		return "revisions contradict time, or are too sparse to tell"
	}
	return ""
}

// decideByKey runs the per-key checks that are still undecided, and updates verdicts.
func (w *globalFacts) decideByKey(
	ctx context.Context, rec *recording.Recording, checks []reckon.Check, verdicts []check.Result, parts int,
) error {
	var open []reckon.Check
	var places []int
	for i, c := range checks {
		if c.ByKey && verdicts[i].Verdict == check.Unknown {
			open, places = append(open, c), append(places, i)
		}
	}
	if len(open) == 0 {
		return nil
	}
	if doubt := w.unsplittableReason(); doubt != "" {
		for _, i := range places {
			verdicts[i].Detail = "keys cannot be judged apart: " + doubt
		}
		return nil
	}
	found, err := checkByKey(ctx, rec, open, parts)
	for i, r := range found {
		verdicts[places[i]] = r
	}
	return err
}

// checkByKey splits the keys into the given number of parts and runs the checks on one part at a time.
func checkByKey(ctx context.Context, rec *recording.Recording, checks []reckon.Check, parts int) (all []check.Result, err error) {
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
		if i == 0 || (all.Verdict != check.Unknown && (r.Verdict == check.Unknown || (all.Verdict == check.Valid && r.Verdict == check.Invalid))) {
			all = r
		}
	}
	if len(parts) > 1 {
		all.Kept, all.Reads, all.Missing = sumCounts(parts)
		all.Detail = fmt.Sprintf("keys judged in %d parts, of which one: %s", len(parts), all.Detail)
	}
	return all
}

// sumCounts adds up the counts of all parts. Kept and Reads are nil if any part lacks them, and Missing is nil if no
// write is missing.
func sumCounts(parts []check.Result) (*check.Kept, *check.Reads, *check.Missing) {
	kept, reads, missing := &check.Kept{}, &check.Reads{}, &check.Missing{}
	of := 0 // writes that could be followed
	for _, r := range parts {
		if r.Kept == nil {
			kept = nil
		} else if of += r.Kept.Writes; kept != nil {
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
		missing.Of += of
	}
	slices.SortFunc(missing.Keys, func(a, b string) int {
		return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	})
	return kept, reads, missing
}
