package foreign

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
)

// register judges a value that is written and read: whether it is linearizable. That every value was
// written is known.
func (h History) register(p Promise, limit time.Duration) (Verdict, error) {
	begins := "; registers begin empty"
	if p.Initial != "" {
		begins = "; registers begin with " + p.Initial
	}
	h = slices.DeleteFunc(slices.Clone(h), func(o Op) bool { return o.Failed })
	decide := h.searchOrder
	if h.readsIdentifyWrites(p.Initial) {
		decide = h.constructOrder
	}
	switch verdict, proof := decide(p.Initial, limit); verdict {
	case check.Invalid:
		return Verdict{check.Invalid, fmt.Sprintf("not linearizable: %.200v contradicts what came before%s", proof[len(proof)-1], begins), proof}, nil
	case check.Unknown:
		return Verdict{Detail: "no order was found within the limits of time and memory (1 GB), nor that there is none"}, nil
	}
	return Verdict{check.Valid, fmt.Sprintf("%s linearizable%s", operations(len(h)), begins), nil}, nil
}

// searchOrder decides any history of a register, but may take exponential time. The last operation of the proof
// contradicts the others.
func (h History) searchOrder(initial string, limit time.Duration) (_ check.Verdict, proof History) {
	s := newSearch(h.needed(initial))
	s.whole = true
	verdict := s.run(initial, limit)
	if verdict == check.Invalid {
		proof = h.upTo(s.proof())
	}
	return verdict, proof
}

func operations(n int) string {
	if n == 1 {
		return "1 operation is"
	}
	return fmt.Sprintf("%d operations are", n)
}

// findUnwrittenValue looks, without a search, for a value that was read or compared, and that no operation can
// have written.
func (h History) findUnwrittenValue(initial string) (v Verdict) {
	writers := map[string]int{"": -1, initial: -1} // of each value: one that did not fail, if there is one
	for i, o := range h {
		switch at, known := writers[o.Value]; {
		case o.Do == "append":
			return v // what is read is put together from several
		case o.Do == "read" || o.Unmatched:
		case !known || at >= 0 && h[at].Failed:
			writers[o.Value] = i
		}
	}
	for _, o := range h {
		value := o.Value
		switch {
		case o.Do == "write" || o.Failed || o.Unknown || o.Unmatched:
			continue
		case o.Do == "cas":
			value = o.From
		}
		at, known := writers[value]
		switch {
		case !known && initial == "":
			return Verdict{check.Invalid, fmt.Sprintf("%.200s was found, and nobody wrote it; registers begin empty, unless --initial gives their value", value), History{o}}
		case !known:
			return Verdict{check.Invalid, fmt.Sprintf("%.200s was found, and nobody wrote it; registers begin with %s", value, initial), History{o}}
		case at >= 0 && h[at].Failed:
			return Verdict{check.Invalid, fmt.Sprintf("%.200s was written only by an operation that reported :fail, which promises that it has no effect; a time-out must be :info", value), History{h[at], o}}
		}
	}
	return v
}

// needed returns the operations without writes of unknown outcome whose value nobody found: any order
// with one of them is an order without it, too. Where one alone can have written what was found, it
// took effect before that. Neither is so where a cas was answered that the value was another, or where
// values are put together.
func (h History) needed(initial string) History {
	found := map[string]int64{} // by value: when somebody had certainly found it, or after
	writers := map[string]int{initial: 1, "": 1}
	for _, o := range h {
		value := o.Value
		end := o.End
		if o.Do == "append" || o.Unmatched {
			return slices.Clone(h)
		}
		if o.Do != "read" {
			writers[o.Value]++
			value = o.From
		}
		if o.Do == "write" {
			continue
		}
		if o.Unknown {
			end = after
		}
		if first, known := found[value]; !known || end < first {
			found[value] = end
		}
	}
	kept := make(History, 0, len(h))
	for _, o := range h {
		if o.Unknown {
			end, known := found[o.Value]
			if !known {
				continue
			}
			if writers[o.Value] == 1 && o.Call <= end && end < after {
				o.Unknown = false
				o.End = end
			}
		}
		kept = append(kept, o)
	}
	return kept
}

// upTo returns the operations that matter up to the instant at which an operation ended: those that
// had ended, writes that were under way, and at last that operation.
func (h History) upTo(end int64) History {
	h = slices.DeleteFunc(slices.Clone(h), func(o Op) bool {
		return o.Call > end || o.End > end && o.Do == "read"
	})
	i := slices.IndexFunc(h, func(o Op) bool { return o.End == end && !o.Unknown })
	last := h[i]
	return append(slices.Delete(h, i, i+1), last)
}
