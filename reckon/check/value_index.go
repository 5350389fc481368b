package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A valueIndex indexes a history by key and by value, for the checks of stores that are not linearizable.
//
// A write of the empty value is a deletion. Values are unique, so a read identifies its write. One write certainly
// precedes another if it was acknowledged before the other was called. Nothing else is known about their order, and no
// check relies on the store's own timestamps.
type valueIndex struct {
	h      *history.History
	keys   []string          // in order of name
	writes map[string][]int  // of each key, by Call
	reads  map[string][]int  // answered ones of each key, by Call
	writer map[[2]string]int // key and value -> its write
}

func newValueIndex(h *history.History) *valueIndex {
	p := &valueIndex{h: h, writes: map[string][]int{}, reads: map[string][]int{}, writer: map[[2]string]int{}}
	for i := range h.Ops {
		o := &h.Ops[i]
		switch {
		case o.Stage == history.Probing: // not all of its writes are on record
		case o.Kind == history.Write:
			p.writes[o.Key] = append(p.writes[o.Key], i)
			if o.Value != "" {
				p.writer[[2]string{o.Key, o.Value}] = i
			}
		case o.Outcome == history.OK && !o.Unobserved:
			p.reads[o.Key] = append(p.reads[o.Key], i)
		}
	}
	seen := map[string]bool{}
	for _, opsByKey := range []map[string][]int{p.writes, p.reads} {
		for key, ops := range opsByKey {
			slices.SortFunc(ops, func(a, b int) int {
				return cmp.Or(cmp.Compare(h.Ops[a].Call, h.Ops[b].Call), cmp.Compare(a, b))
			})
			if !seen[key] {
				seen[key] = true
				p.keys = append(p.keys, key)
			}
		}
	}
	slices.Sort(p.keys)
	return p
}

// checkUniqueValues returns an Unknown result if a value was written to the same key twice, and nil otherwise.
func (v *valueIndex) checkUniqueValues() *Result {
	for _, key := range v.keys {
		for _, i := range v.writes[key] {
			o := &v.h.Ops[i]
			if j := v.writer[[2]string{key, o.Value}]; o.Value != "" && j != i {
				return validityFailure("one value was written twice", *o, v.h.Ops[j])
			}
		}
	}
	return nil
}

// writeReadBy returns the write whose value o read, or nil.
func (v *valueIndex) writeReadBy(o *history.Op) *history.Op {
	if i, ok := v.writer[[2]string{o.Key, o.Value}]; ok && o.Value != "" {
		return &v.h.Ops[i]
	}
	return nil
}

// precedes reports whether write a was certainly before write b.
func precedes(a, b *history.Op) bool { return a.Outcome == history.OK && a.Return < b.Call }

// finalReads returns each member's last answered final read of the key. The client of a final read is named after the
// member that it asks.
func (v *valueIndex) finalReads(key string) (ops []*history.Op) {
	byMember := map[string]*history.Op{}
	for _, i := range v.reads[key] {
		if o := &v.h.Ops[i]; o.Stage == history.Final {
			byMember[o.Client] = o
		}
	}
	for _, o := range byMember {
		ops = append(ops, o)
	}
	slices.SortFunc(ops, func(a, b *history.Op) int { return cmp.Compare(a.Client, b.Client) })
	return ops
}

// laterAckedWrite returns the last acknowledged write of the key that was called after o was acknowledged, or nil.
func (v *valueIndex) laterAckedWrite(o *history.Op) *history.Op {
	for _, i := range slices.Backward(v.writes[o.Key]) {
		if w := &v.h.Ops[i]; w.Outcome == history.OK && precedes(o, w) {
			return w
		}
	}
	return nil
}

// nothingToJudge returns the Unknown result of a check that had no data.
func nothingToJudge(what string) Result {
	return Result{Detail: what + ", so there is nothing to judge by"}
}

// joinFirstFew joins the first five items and says how many more there are.
func joinFirstFew(all []string) string {
	const shown = 5
	s := strings.Join(all[:min(len(all), shown)], ", ")
	if more := len(all) - shown; more > 0 {
		s += fmt.Sprintf(", and %d more", more)
	}
	return s
}

// milliseconds formats d in milliseconds, or in seconds from 10 s on.
func milliseconds(d time.Duration) string {
	if d < 10*time.Millisecond {
		return fmt.Sprintf("%.1f ms", float64(d)/float64(time.Millisecond))
	}
	if d < 10*time.Second {
		return fmt.Sprintf("%d ms", d.Milliseconds())
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}
