package workloads

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"strconv"
	"time"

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
			a := &appends{}
			rateVar(fs, &a.rate)
			return a
		},
	})
}

// appends has lists that are used by a few transactions each, so that a whole list stays on record.
type appends struct{ rate float64 }

const (
	// sharing is how many transactions use the same lists, of which there are listsShared.
	sharing     = 8
	listsShared = 3
	// mostAppends bounds a run: so many elements have up to five digits, and eight of those fit into
	// history.AbridgeOver.
	mostAppends = 36 * 36 * 36 * 36 * 36 / 2
)

// Needs returns the operations that the workload uses: transactions.
func (*appends) Needs() []reckon.Power { return []reckon.Power{reckon.Transactions} }

// Validate refuses settings that cannot be offered or could not be checked.
func (a *appends) Validate(s reckon.Setting) error {
	switch {
	case !(a.rate > 0 && a.rate <= 1e6):
		return fmt.Errorf("--rate %v: must be above 0 and at most 1,000,000", a.rate)
	case a.rate*s.Duration.Seconds() > mostAppends:
		return fmt.Errorf("--rate %v for %v: at most %d transactions", a.rate, s.Duration, mostAppends)
	}
	return nil
}

func (a *appends) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for n := client; ; n += len(s.Clients) {
			first := rng.IntN(listsShared)
			t := &history.Txn{}
			for i, list := range []int{first, (first + 1) % listsShared} {
				key := fmt.Sprintf("append/%d/%d", n/sharing, list)
				t.If = append(t.If, history.Compare{Key: key, What: history.ModifiedOf, Is: "=", Number: history.LastSeen})
				get := history.Action{Do: history.Get, Key: key}
				t.Then = append(t.Then, get, history.Action{Do: history.Append, Key: key, Value: "a" + strconv.FormatInt(int64(2*n+i), 36)})
				t.Else = append(t.Else, get)
			}
			due := time.Duration(float64(n) / a.rate * float64(time.Second))
			if !yield(reckon.Op{Stage: history.Load, Kind: history.Write, Due: due, Txn: t}) {
				return
			}
		}
	}
}

// Checks hold the transactions to serializability, by their dependencies and by revisions.
func (*appends) Checks(reckon.Setting) []reckon.Check {
	return []reckon.Check{whole("cycles", check.Appends), whole("revisions", check.Revisions)}
}
