package workloads

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"strconv"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func init() {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "append",
		Doc:  "transactions that read two lists and append to them, as in Jepsen; checked for dependency cycles",
		New: func(fs *pflag.FlagSet) reckon.Workload {
			a := &appendWorkload{}
			RateVar(fs, &a.rate)
			return a
		},
	})
}

// appendWorkload appends to lists in transactions. Only a few transactions use each list, so that it stays short enough
// to be recorded in full.
type appendWorkload struct{ rate float64 }

const (
	// txnsPerGroup transactions use the same group of listsPerGroup lists.
	txnsPerGroup  = 8
	listsPerGroup = 3
	// maxAppendTxns limits the transactions of a run. Elements then have at most five digits in base 36, and eight of
	// them fit into history.AbridgeOver.
	maxAppendTxns = 36 * 36 * 36 * 36 * 36 / 2
)

var _ reckon.Describer[reckon.WorkloadInfo] = (*appendWorkload)(nil)

func (*appendWorkload) Info() reckon.WorkloadInfo {
	return reckon.WorkloadInfo{Needs: []reckon.Feature{reckon.Transactions}}
}

var _ reckon.Validator = (*appendWorkload)(nil)

// Validate returns an error for a load that cannot be sent or whose history could not be checked.
func (a *appendWorkload) Validate(s reckon.Setting) error {
	switch {
	case !(a.rate > 0 && a.rate <= 1e6):
		return fmt.Errorf("--rate %v: must be above 0 and at most 1,000,000", a.rate)
	case NewPace(s, a.rate).Arrivals() > maxAppendTxns:
		return fmt.Errorf("--rate %v for %v: at most %d transactions", a.rate, s.Duration, maxAppendTxns)
	}
	return nil
}

func (a *appendWorkload) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	p := NewPace(s, a.rate)
	return func(yield func(reckon.Op) bool) {
		for n := client; ; n += len(s.Clients) {
			first := rng.IntN(listsPerGroup)
			t := &history.Txn{}
			for i, list := range []int{first, (first + 1) % listsPerGroup} {
				key := fmt.Sprintf("append/%d/%d", n/txnsPerGroup, list)
				t.If = append(t.If, history.Compare{Key: key, What: history.ModifiedOf, Is: "=", Number: history.LastSeen})
				get := history.Action{Do: history.Get, Key: key}
				element := "a" + strconv.FormatInt(int64(2*n+i), 36)
				t.Then = append(t.Then, get, history.Action{Do: history.Append, Key: key, Value: element})
				t.Else = append(t.Else, get)
			}
			if !yield(reckon.Op{Stage: history.Load, Kind: history.Write, Due: p.Due(n), Txn: t}) {
				return
			}
		}
	}
}

// Checks verify that transactions are serializable, by their dependencies and by revisions.
func (*appendWorkload) Checks(reckon.Setting) []reckon.Check {
	return []reckon.Check{SharedCheck("cycles", check.Appends), SharedCheck("revisions", check.Revisions)}
}
