package export

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A moment is an operation's invocation or its completion.
type moment struct {
	at   time.Duration
	op   int32
	done bool
}

// writeEDN writes a Jepsen history. Keys are independent of each other, so a value is the vector
// [key value], as jepsen.independent prints its tuples. An operation of unknown outcome ends as
// :info, after which its process does nothing more. The preload is always included, because without
// it a checker would see reads of values that nobody wrote. A read whose answer the client did not
// report is left out, because it would claim that nothing was found. Times are nanoseconds since
// the run's epoch.
//
// A deletion writes nil, which is what a register without a value holds. What a history of registers
// cannot say is refused: a checker would hold the store to something that it never promised.
func writeEDN(w io.Writer, r Run) error {
	var ops []*history.Op
	var block []history.Op // makes room for many at once, and is never copied, as a growing slice is
	err := r.each(func(o *history.Op) error {
		if o.Unobserved {
			return nil
		}
		if what := noRegister(o); what != "" {
			return InexpressibleError{Err: fmt.Errorf("the run has %s, but a Jepsen history can only hold reads and writes of "+
				"single keys; export csv or parquet, or a run of uniform with linearizable reads", what)}
		}
		if len(block) == cap(block) {
			block = make([]history.Op, 0, 4096)
		}
		block = append(block, *o)
		ops = append(ops, &block[len(block)-1])
		return nil
	}, history.Preload)
	if err != nil {
		return err
	}
	var b []byte
	for i, m := range moments(ops) {
		b = appendEDN(b[:0], ops[m.op], m, i)
		if _, err := w.Write(b); err != nil {
			return err
		}
	}
	return nil
}

// noRegister returns what the operation is that is no linearizable read or write of one key; "" where it is one.
func noRegister(o *history.Op) string {
	switch {
	case o.Txn != nil:
		return "transactions"
	case o.Verb == history.API:
		return "requests of the workload api"
	case o.Verb != history.Data || o.Lease != 0:
		return "keys with a lease"
	case o.Lock != "":
		return "writes under a lock"
	case o.Serializable:
		return "reads that may be old"
	}
	return ""
}

// moments returns all invocations and completions in order of time. Those of one process at one
// instant keep the process's order: an operation ends before the next begins.
func moments(ops []*history.Op) []moment {
	all := make([]moment, 0, 2*len(ops))
	for i := range ops {
		all = append(all, moment{ops[i].Call, int32(i), false}, moment{ops[i].Return, int32(i), true})
	}
	slices.SortFunc(all, func(a, b moment) int {
		p := ops[a.op]
		q := ops[b.op]
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(p.Process, q.Process), cmp.Compare(p.Call, q.Call),
			cmp.Compare(a.op, b.op), cmp.Compare(b2i(a.done), b2i(b.done)))
	})
	return all
}

func b2i(b bool) int {
	if b {
		return 1
	}
	return 0
}

// appendEDN appends the line of a moment of the operation.
func appendEDN(b []byte, o *history.Op, m moment, index int) []byte {
	b = append(b, "{:type "...)
	b = append(b, typeOf(o, m)...)
	b = append(b, ", :f :"...)
	b = append(b, o.Kind.String()...)
	b = append(b, ", :value ["...)
	b = appendEDNString(b, o.Key)
	b = append(b, ' ')
	answered := m.done && o.Outcome == history.OK && (o.Version > 0 || o.Value != "")
	if o.Kind == history.Write && !o.Delete || answered {
		b = appendEDNString(b, o.Value)
	} else {
		b = append(b, "nil"...)
	}
	b = append(b, "], :process "...)
	b = strconv.AppendInt(b, int64(o.Process), 10)
	b = append(b, ", :time "...)
	b = strconv.AppendInt(b, int64(m.at), 10)
	b = append(b, ", :index "...)
	b = strconv.AppendInt(b, int64(index), 10)
	if m.done && o.Via != "" {
		b = append(b, ", :via "...)
		b = appendEDNString(b, o.Via)
	}
	if m.done && o.Error != "" {
		b = append(b, ", :error "...)
		b = appendEDNString(b, o.Error)
	}
	return append(b, "}\n"...)
}

// typeOf returns the type of the moment in a Jepsen history.
func typeOf(o *history.Op, m moment) string {
	switch {
	case !m.done:
		return ":invoke"
	case o.Outcome == history.OK:
		return ":ok"
	case o.Outcome == history.Failed:
		return ":fail"
	}
	return ":info"
}

// appendEDNString appends s as a string literal that Clojure's reader reads.
func appendEDNString(b []byte, s string) []byte {
	b = append(b, '"')
	for _, c := range s {
		switch {
		case c == '"' || c == '\\':
			b = append(b, '\\', byte(c))
		case c == '\n':
			b = append(b, `\n`...)
		case c == '\t':
			b = append(b, `\t`...)
		case c == '\r':
			b = append(b, `\r`...)
		case c < 0x20 || c == 0x7f:
			b = fmt.Appendf(b, `\u%04x`, c)
		default:
			b = append(b, string(c)...)
		}
	}
	return append(b, '"')
}
