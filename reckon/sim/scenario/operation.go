package scenario

import (
	"cmp"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// parse reads the operation.
func (o Operation) parse() (op history.Op, err error) {
	op.Due = o.At
	op.Client = cmp.Or(o.Client, "c1")
	op.Via = o.Through
	verb, rest, _ := strings.Cut(o.Do, " ")
	switch key, value, assigned := strings.Cut(rest, "="); {
	case verb == "read" && rest != "":
		op.Key = rest
	case verb == "delete" && rest != "":
		op.Kind = history.Write
		op.Delete = true
		op.Key = rest
	case verb == "write" && assigned && key != "":
		op.Kind = history.Write
		op.Key = key
		op.Value = value
	default:
		return op, fmt.Errorf("%q: want read KEY, write KEY=VALUE or delete KEY", o.Do)
	}
	return op, nil
}

// Key returns the key that the operation is about.
func (o Operation) Key() string {
	_, rest, _ := strings.Cut(o.Do, " ")
	key, _, _ := strings.Cut(rest, "=")
	return key
}

// OperationOf returns the operation as a scenario has it.
func OperationOf(op history.Op) Operation {
	o := Operation{At: op.Due, Client: op.Client, Through: op.Via, Do: "read " + op.Key}
	switch {
	case op.Delete:
		o.Do = "delete " + op.Key
	case op.Kind == history.Write:
		o.Do = "write " + op.Key + "=" + op.Value
	}
	return o
}

// ops yields what the clients do, in order of Due: what the scenario lists, or draws.
func (s Scenario) ops() iter.Seq[history.Op] {
	if s.Load != nil {
		return s.Load.draw(seed.Stream(s.Seed, "load"), s.clients(), s.Lasts)
	}
	inOrder := slices.Clone(s.Operations)
	slices.SortStableFunc(inOrder, func(a, b Operation) int { return cmp.Compare(a.At, b.At) })
	return func(yield func(history.Op) bool) {
		for _, o := range inOrder {
			op, err := o.parse()
			if err != nil || !yield(op) { // Validate has found every error
				return
			}
		}
	}
}

func (l *Load) draw(rng *rand.Rand, clients []string, lasts time.Duration) iter.Seq[history.Op] {
	return func(yield func(history.Op) bool) {
		for i := 0; ; i++ {
			op := history.Op{Due: time.Duration(float64(i) / l.Rate * float64(time.Second)), Client: clients[i%len(clients)], Key: strconv.Itoa(rng.IntN(l.Keys))}
			if rng.Float64() < l.Writes {
				op.Kind = history.Write
				op.Value = strconv.Itoa(i)
			}
			if op.Due >= lasts || !yield(op) {
				return
			}
		}
	}
}

// Listed returns the scenario with its load as a list of operations.
func (s Scenario) Listed() Scenario {
	if s.Load == nil {
		return s
	}
	s.Operations = []Operation{}
	for op := range s.ops() {
		s.Operations = append(s.Operations, OperationOf(op))
	}
	s.Load = nil
	return s
}

// keys lists those that any operation uses, in the order of their first use.
func (s Scenario) keys() (all []string) {
	if s.Load != nil {
		for k := range s.Load.Keys {
			all = append(all, strconv.Itoa(k))
		}
		return all
	}
	seen := map[string]bool{}
	for op := range s.ops() {
		if !seen[op.Key] {
			seen[op.Key] = true
			all = append(all, op.Key)
		}
	}
	return all
}
