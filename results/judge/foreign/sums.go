package foreign

import (
	"fmt"
	"strconv"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
)

func (o *Op) interval() check.Interval {
	return check.Interval{Call: o.Call, Return: o.End, Outcome: o.outcome()}
}

// number returns a whole number that an operation has, or a flag.
func number(what, s string) (int64, error) {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s %.40q: expected a whole number", what, s)
	}
	return n, nil
}

// counter judges additions to a number.
func (h History) counter(p Promise, _ time.Duration) (v Verdict, err error) {
	var initial int64
	if p.Initial != "" {
		if initial, err = number("--initial", p.Initial); err != nil {
			return v, err
		}
	}
	ops := make([]check.CounterOp, len(h))
	for i := range h {
		o := &h[i]
		ops[i] = check.CounterOp{Interval: o.interval(), Read: o.Do == "read"}
		if o.Nil {
			continue // nothing has been added
		}
		if ops[i].N, err = number(o.Do+" of", o.Value); err != nil {
			return v, fmt.Errorf("line %d: %w", o.Line, err)
		}
	}
	r, who := check.Counter(ops, initial)
	if p.Initial == "" {
		r.Detail += "; counters begin at 0"
	}
	return h.proven(r, who), nil
}

// set judges a set that is read as a whole.
func (h History) set(p Promise, _ time.Duration) (v Verdict, err error) {
	var names []string
	places := map[string]int32{}
	place := func(name string) int32 {
		at, known := places[name]
		if !known {
			at = int32(len(names))
			places[name] = at
			names = append(names, name)
		}
		return at
	}
	ops := make([]check.SetOp, len(h))
	for i := range h {
		o := &h[i]
		ops[i] = check.SetOp{Interval: o.interval(), Read: o.Do == "read"}
		switch {
		case o.Do == "add":
			ops[i].Elements = []int32{place(o.Value)}
		case !o.Nil:
			all, err := elements(o.Value)
			if err != nil {
				return v, fmt.Errorf("line %d: %w", o.Line, err)
			}
			ops[i].Elements = make([]int32, len(all))
			for n, e := range all {
				ops[i].Elements[n] = place(plain(e))
			}
		}
	}
	r, who := check.SetFull(names, ops, p.Linearizable)
	return h.proven(r, who...), nil
}

// elements returns those of a set, or of a list that stands for one.
func elements(value string) ([]any, error) {
	v, err := parseEDN(value)
	switch v := v.(type) {
	case ednSet:
		return v, nil
	case []any:
		return v, nil
	}
	if err == nil {
		err = fmt.Errorf("a read of %.40s: expected all elements, such as #{1 2} or [1 2]", value)
	}
	return nil, err
}
