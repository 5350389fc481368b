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
		Name: "set",
		Doc:  "a growing set: each key is written once, and earlier ones are read; for stores that need not be linearizable",
		New: func(fs *pflag.FlagSet) reckon.Workload {
			s := &set{}
			RateVar(fs, &s.rate)
			return s
		},
	})
}

// RateVar declares --rate, which workloads share.
func RateVar(fs *pflag.FlagSet, rate *float64) {
	fs.Float64Var(rate, "rate", 100, "operations per second, over all clients")
}

// set is a workload on a growing set. Client n mod len(s.Clients) sends arrival n. An even arrival adds element n/2,
// and an odd one reads a random earlier element.
type set struct{ rate float64 }

// maxElements limits the elements of a run, because each is read through every node at the end.
const maxElements = 100_000

var _ reckon.Validator = (*set)(nil)

// Validate returns an error for a load that cannot be sent or whose history could not be checked.
func (st *set) Validate(s reckon.Setting) error {
	if !(st.rate > 0 && st.rate <= 1e6) {
		return fmt.Errorf("--rate %v: must be above 0 and at most 1,000,000", st.rate)
	}
	if n := st.elements(s); n < 1 || n > maxElements {
		return fmt.Errorf("--rate %v for %v adds %d elements: want 1 to %d", st.rate, s.Duration, n, maxElements)
	}
	return nil
}

// elements returns how many elements are added during the load.
func (st *set) elements(s reckon.Setting) int {
	p := NewPace(s, st.rate)
	n := int(p.Arrivals()/2) + 1
	for n > 0 && p.Due(2*(n-1)) >= s.Duration {
		n--
	}
	return n
}

func elementKey(n int) string { return "e" + strconv.Itoa(n) }

func (st *set) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	p := NewPace(s, st.rate)
	return func(yield func(reckon.Op) bool) {
		for n := client; ; n += len(s.Clients) {
			op := reckon.Op{Stage: history.Load, Due: p.Due(n)}
			if n%2 == 0 {
				op.Kind = history.Write
				op.Key = elementKey(n / 2)
				op.Value = "v" + strconv.Itoa(n/2)
			} else {
				op.Key = elementKey(rng.IntN(n/2 + 1))
			}
			if !yield(op) {
				return
			}
		}
	}
}

var _ reckon.FinalReader = (*set)(nil)

// Final reads every element.
func (st *set) Final(s reckon.Setting) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for n := range st.elements(s) {
			if !yield(reckon.Op{Stage: history.Final, Kind: history.Read, Key: elementKey(n)}) {
				return
			}
		}
	}
}

// Checks verify that the store converges and keeps every element that it acknowledged.
func (st *set) Checks(s reckon.Setting) []reckon.Check {
	return withOwnKeys(func(key string) bool { return isNumbered(key, "e") },
		convergenceCheck(s),
		HistoryCheck("set", func(h *reckon.History) check.Result { return check.Set(h, false) }),
		HistoryCheck("no-thin-air", check.NoThinAir),
		HistoryCheck("stale", check.Stale),
	)
}
