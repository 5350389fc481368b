package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// An AppendTxn is a transaction that appends to lists and reads them. The reads reveal the order of all appends
// (Kingsbury & Alvaro, Elle, VLDB 2020).
type AppendTxn struct {
	Name    string // shown in messages
	Outcome history.Outcome
	Parts   []AppendPart
	// Call and Return are when it began and ended, on one clock. Where they are 0 for all
	// transactions, nothing is known of their order in time.
	Call, Return time.Duration
}

// An AppendPart appends Value to the list Key, or reads it.
type AppendPart struct {
	Key   string
	Read  bool
	Value string   // appended; unique for its key
	List  []string // read
}

// Cycles judges append transactions by the anomalies of Adya (Weak Consistency, 1999) that a
// serializable store does not have:
//
//	internal  a transaction's read contradicts what it read or appended before
//	G1a       a read of what a failed transaction appended
//	G1b       a read from the middle of another transaction
//	G0        a cycle of appends that follow each other
//	G1c       one that needs reads of appends as well
//	G-single  one with exactly one read that missed a later append
//	G2-item   one with several
//
// Reads of one list must also be prefixes of each other, and contain only values that were appended. If
// the transactions have times, it judges strict serializability: a cycle may then also need that one
// transaction ended before another began ("G-single-realtime").
//
// The absence of anomalies is sufficient: any order that respects all dependencies explains every read. The verdict is
// Unknown if two transactions may have appended the same value to a list, because a read cannot tell them apart. A
// failed transaction has appended nothing. involved holds the indexes of the transactions that prove a violation.
func Cycles(txns []AppendTxn) (r Result, involved []int) {
	r, involved, _ = judgeAppends(txns)
	return r, involved
}

// judgeAppends implements Cycles. premature reports that the violation is a read of a value before it was appended.
func judgeAppends(txns []AppendTxn) (r Result, involved []int, premature bool) {
	g := appendOrder{txns: txns, author: map[element]author{}, longest: map[string][]string{}}
	for _, t := range txns {
		g.timed = g.timed || t.Call != 0 || t.Return != 0
	}
	if duplicate := g.indexAuthors(); duplicate != "" {
		return Result{Name: "cycles", Detail: "validity check failed: " + duplicate}, nil, false
	}
	for _, find := range []func() (string, []int){g.recoverOrder, g.checkElements, g.checkReads, g.findCycle} {
		if anomaly, culprits := find(); anomaly != "" {
			prefix := "not serializable: "
			if g.byTime {
				prefix = "serializable, but not strictly: "
			}
			return Result{Name: "cycles", Verdict: Invalid, Detail: prefix + anomaly}, culprits, g.premature
		}
	}
	if g.listsRead == 0 {
		return Result{Name: "cycles", Detail: "no list was read, so there is nothing to judge by"}, nil, false
	}
	guarantee := "serializable"
	if g.timed {
		guarantee = "strictly serializable"
	}
	detail := fmt.Sprintf("%s: %s with %s read, and no cycle among %d dependencies",
		guarantee, count(len(txns), "transaction"), count(g.listsRead, "list"), g.graph.dependencies)
	return Result{Name: "cycles", Verdict: Valid, Detail: detail}, nil, false
}

// An element is a value in the list of a key.
type element struct{ key, value string }

// An author identifies the transaction that appended an element, and the element's position among that transaction's
// appends to the list.
type author struct {
	txn, nth int
	last     bool
}

// A view is the part of a list that a transaction read and other transactions had appended.
type view struct {
	txn  int
	key  string
	list []string
}

// An appendOrder recovers the order of appends from the reads of a history, and looks for anomalies in it.
type appendOrder struct {
	txns      []AppendTxn
	timed     bool // the transactions have call and return times
	author    map[element]author
	longest   map[string][]string // by key: the longest list that was read
	listsRead int
	views     []view
	graph     graph
	byTime    bool // the anomaly depends on real-time order
	premature bool // the anomaly is a read of a value before it was appended
}

// indexAuthors records the author of each element. If two transactions may have appended the same element, it returns a
// message that names them.
func (o *appendOrder) indexAuthors() (duplicate string) {
	for i, t := range o.txns {
		last := map[string]element{}
		for _, p := range t.Parts {
			if p.Read {
				continue
			}
			e := element{p.Key, p.Value}
			other, repeated := o.author[e]
			switch {
			case repeated && t.Outcome == history.Failed:
				continue
			case repeated && o.txns[other.txn].Outcome != history.Failed:
				return fmt.Sprintf("%s was appended to %s twice, by %s and %s",
					p.Value, p.Key, o.txns[other.txn].Name, t.Name)
			}
			nth := 0
			if previous, ok := last[p.Key]; ok {
				nth = o.author[previous].nth + 1
			}
			o.author[e] = author{txn: i, nth: nth}
			last[p.Key] = e
		}
		for _, e := range last {
			a := o.author[e]
			a.last = true
			o.author[e] = a
		}
	}
	return ""
}

// writer returns the transaction that appended the n-th element of the longest list that was read.
func (o *appendOrder) writer(key string, n int) int {
	return o.author[element{key, o.longest[key][n]}].txn
}

// eachRead calls do for every read of an acknowledged transaction. It stops at the first non-empty message, and returns
// it with the transaction's index.
func (o *appendOrder) eachRead(do func(i int, p *AppendPart) string) (anomaly string, involved []int) {
	for i := range o.txns {
		if o.txns[i].Outcome != history.OK {
			continue
		}
		for j := range o.txns[i].Parts {
			if p := &o.txns[i].Parts[j]; p.Read {
				if anomaly := do(i, p); anomaly != "" {
					return anomaly, []int{i}
				}
			}
		}
	}
	return "", nil
}

// recoverOrder takes the longest read of each key as the order of its appends, and checks that every other read is a
// prefix of it.
func (o *appendOrder) recoverOrder() (string, []int) {
	longestReader := map[string]int{}
	_, _ = o.eachRead(func(i int, p *AppendPart) string {
		o.listsRead++
		if best, read := o.longest[p.Key]; !read || len(p.List) > len(best) {
			o.longest[p.Key] = p.List
			longestReader[p.Key] = i
		}
		return ""
	})
	other := 0
	anomaly, involved := o.eachRead(func(i int, p *AppendPart) string {
		if slices.Equal(p.List, o.longest[p.Key][:len(p.List)]) {
			return ""
		}
		other = longestReader[p.Key]
		return fmt.Sprintf("%s read %s as [%s], and %s read [%s]: neither is the beginning of the other",
			o.txns[i].Name, p.Key, strings.Join(p.List, " "), o.txns[other].Name, strings.Join(o.longest[p.Key], " "))
	})
	if anomaly != "" && other != involved[0] {
		involved = append(involved, other)
	}
	return anomaly, involved
}

// checkElements checks each element that was read against the transaction that appended it.
func (o *appendOrder) checkElements() (string, []int) {
	for _, key := range slices.Sorted(maps.Keys(o.longest)) {
		read := map[string]bool{}
		var last author
		for n, v := range o.longest[key] {
			a, known := o.author[element{key, v}]
			if !known {
				return fmt.Sprintf("%s is in the list %s, and nobody appended it", v, key), o.findReader(key, v)
			}
			anomaly := ""
			switch writer := &o.txns[a.txn]; {
			case read[v]:
				anomaly = fmt.Sprintf("%s is in the list %s twice", v, key)
			case writer.Outcome == history.Failed:
				anomaly = fmt.Sprintf("G1a: %s is in the list %s, and %s, which appended it, failed",
					v, key, writer.Name)
			case n > 0 && last.txn == a.txn && last.nth > a.nth:
				anomaly = fmt.Sprintf("%s is in the list %s after what %s appended later", v, key, writer.Name)
			}
			if anomaly != "" {
				return anomaly, append(o.findReader(key, v), a.txn)
			}
			read[v] = true
			last = a
		}
	}
	return "", nil
}

// findReader returns a transaction that read the element.
func (o *appendOrder) findReader(key, value string) []int {
	_, readers := o.eachRead(func(_ int, p *AppendPart) string {
		if p.Key == key && slices.Contains(p.List, value) {
			return "found"
		}
		return ""
	})
	return readers
}

// checkReads looks for internal inconsistencies and intermediate reads (G1b).
func (o *appendOrder) checkReads() (string, []int) {
	for i := range o.txns {
		if o.txns[i].Outcome != history.OK {
			continue
		}
		if anomaly := o.checkInternal(i); anomaly != "" {
			return "internal: " + anomaly, []int{i}
		}
	}
	for _, v := range o.views {
		if n := len(v.list); n > 0 {
			if a := o.author[element{v.key, v.list[n-1]}]; !a.last {
				reader := o.txns[v.txn].Name
				writer := o.txns[a.txn].Name
				anomaly := fmt.Sprintf("G1b: %s read %s up to %s, from the middle of %s",
					reader, v.key, v.list[n-1], writer)
				return anomaly, []int{v.txn, a.txn}
			}
		}
	}
	return "", nil
}

// checkInternal records the views of transaction i, and describes how it contradicts itself, if it does. Each list that
// it reads must consist of what it saw there before, followed by all of its own appends.
func (o *appendOrder) checkInternal(i int) (anomaly string) {
	name := o.txns[i].Name
	own := map[string][]string{}
	viewed := map[string][]string{}
	for _, p := range o.txns[i].Parts {
		if !p.Read {
			own[p.Key] = append(own[p.Key], p.Value)
			continue
		}
		appended := own[p.Key]
		read := fmt.Sprintf("%s read %s as [%s]", name, p.Key, strings.Join(p.List, " "))
		others := len(p.List) - len(appended)
		if others < 0 || !slices.Equal(p.List[others:], appended) {
			return fmt.Sprintf("%s after it had appended %s", read, strings.Join(appended, " "))
		}
		list := p.List[:others]
		before, readBefore := viewed[p.Key]
		switch {
		case readBefore && !slices.Equal(before, list):
			return fmt.Sprintf("%s after it had read [%s] of others there", read, strings.Join(before, " "))
		case readBefore:
			continue
		case slices.ContainsFunc(list, func(v string) bool { return o.author[element{p.Key, v}].txn == i }):
			return read + " before it appended that"
		}
		viewed[p.Key] = list
		o.views = append(o.views, view{i, p.Key, list})
	}
	return ""
}
