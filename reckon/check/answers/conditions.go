package answers

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// checkConditions checks that a transaction succeeded exactly if its conditions held. It returns false if it found a
// violation.
func (c *checker) checkConditions(a *Answer) bool {
	if len(a.If) == 0 || a.Store > c.log.last {
		return true
	}
	revision := a.Store
	if a.Kind == Wrote { // the conditions saw the store before the write
		revision--
	}
	failed := slices.IndexFunc(a.If, func(x Condition) bool { return !c.log.holds(x, revision) })
	if held := failed < 0; held == a.Held {
		return true
	}
	x := a.If[max(failed, 0)]
	brief := fmt.Sprintf("%s reported failure, although the conditions on key %s held", nodeOf(a), x.Key)
	if a.Held {
		brief = fmt.Sprintf("%s reported success, although the condition on key %s did not hold", nodeOf(a), x.Key)
	}
	c.add(violation{branchIsRight, a.Return, brief,
		fmt.Sprintf("for a transaction of %s, %s at revision %d: %s", a.Client, brief, revision, x.Compare)})
	return false
}

// holds reports whether the condition holds for all its keys at the revision. If there are none, etcd compares with
// zero, and a comparison of values fails.
func (l *changeLog) holds(x Condition, revision int64) bool {
	keys := l.state(Range{Key: x.Key, End: x.End}, revision)
	if len(keys) == 0 {
		return x.What != history.ValueOf && x.holdsFor(history.Change{})
	}
	return !slices.ContainsFunc(keys, func(k history.Change) bool { return !x.holdsFor(k) })
}

func (c Condition) holdsFor(k history.Change) bool {
	var sign int
	switch c.What {
	case history.ValueOf:
		sign = cmp.Compare(k.Value, c.Value)
	case history.VersionOf:
		sign = cmp.Compare(k.Version, c.Number)
	case history.CreatedOf:
		sign = cmp.Compare(k.Created, c.Number)
	case history.ModifiedOf:
		sign = cmp.Compare(k.Revision, c.Number)
	}
	return check.ConditionHolds(c.Is, sign)
}
