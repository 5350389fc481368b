package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// An AppendTxn is a transaction that appends to lists and reads them: from what was read, the order of
// all appends can be recovered (Kingsbury & Alvaro, Elle, VLDB 2020).
type AppendTxn struct {
	Name    string // for people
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
// Reads of one list must also be beginnings of each other, without anything that nobody appended. Where
// the transactions have times, it judges strict serializability: a cycle may then also need that one
// transaction ended before another began ("G-single-realtime").
//
// That there is no anomaly is enough: any order that keeps to all dependencies explains every read.
// The verdict is Unknown where two transactions may have appended one value to a list: then a read does not
// tell whose it is. One that failed has appended nothing.
// involved are the places of the transactions that prove a violation.
func Cycles(txns []AppendTxn) (r Result, involved []int) {
	r, involved, _ = judgeAppends(txns)
	return r, involved
}

// judgeAppends is Cycles. premature says that the violation is a read of what was appended only later.
func judgeAppends(txns []AppendTxn) (r Result, involved []int, premature bool) {
	g := appendOrder{txns: txns, author: map[element]author{}, longest: map[string][]string{}}
	for _, t := range txns {
		g.timed = g.timed || t.Call != 0 || t.Return != 0
	}
	if twice := g.index(); twice != "" {
		return Result{Name: "cycles", Detail: "validity check failed: " + twice}, nil, false
	}
	for _, ask := range []func() (string, []int){g.order, g.elements, g.look, g.cycle} {
		if wrong, who := ask(); wrong != "" {
			but := "not serializable: "
			if g.byTime {
				but = "serializable, but not strictly: "
			}
			return Result{Name: "cycles", Verdict: Invalid, Detail: but + wrong}, who, g.premature
		}
	}
	if g.seen == 0 {
		return Result{Name: "cycles", Detail: "no list was read, so there is nothing to judge by"}, nil, false
	}
	promise := "serializable"
	if g.timed {
		promise = "strictly serializable"
	}
	return Result{Name: "cycles", Verdict: Valid, Detail: fmt.Sprintf("%s: %s with %s read, and no cycle among %d dependencies",
		promise, count(len(txns), "transaction"), count(g.seen, "list"), g.graph.dependencies)}, nil, false
}

type element struct{ key, value string }

// An author is who appended an element, and as which of those that it appended to the list.
type author struct {
	txn, nth int
	last     bool
}

// A view is what a transaction saw of a list that others had written.
type view struct {
	txn  int
	key  string
	list []string
}

type appendOrder struct {
	txns      []AppendTxn
	timed     bool
	author    map[element]author
	longest   map[string][]string // of each list that was read: what was read of it at most
	seen      int
	views     []view
	graph     graph
	byTime    bool // what was found depends on when the transactions were
	premature bool // it is a read of what was appended only later
}

// index notes who appended each element. It returns what two may have appended.
func (g *appendOrder) index() (twice string) {
	for i, t := range g.txns {
		last := map[string]element{}
		for _, p := range t.Parts {
			if p.Read {
				continue
			}
			e := element{p.Key, p.Value}
			other, again := g.author[e]
			switch {
			case again && t.Outcome == history.Failed:
				continue
			case again && g.txns[other.txn].Outcome != history.Failed:
				return fmt.Sprintf("%s was appended to %s twice, by %s and %s", p.Value, p.Key, g.txns[other.txn].Name, t.Name)
			}
			nth := 0
			if before, more := last[p.Key]; more {
				nth = g.author[before].nth + 1
			}
			g.author[e], last[p.Key] = author{txn: i, nth: nth}, e
		}
		for _, e := range last {
			a := g.author[e]
			a.last = true
			g.author[e] = a
		}
	}
	return ""
}

// writer returns who appended the n-th element of the longest list that was read.
func (g *appendOrder) writer(key string, n int) int {
	return g.author[element{key, g.longest[key][n]}].txn
}

// answered calls do for every list that an acknowledged transaction read.
func (g *appendOrder) answered(do func(i int, p *AppendPart) string) (wrong string, who []int) {
	for i := range g.txns {
		if g.txns[i].Outcome != history.OK {
			continue
		}
		for j := range g.txns[i].Parts {
			if p := &g.txns[i].Parts[j]; p.Read {
				if wrong := do(i, p); wrong != "" {
					return wrong, []int{i}
				}
			}
		}
	}
	return "", nil
}

// order recovers the order of the appends to each key: the longest list that was read.
func (g *appendOrder) order() (string, []int) {
	by := map[string]int{}
	_, _ = g.answered(func(i int, p *AppendPart) string {
		g.seen++
		if best, read := g.longest[p.Key]; !read || len(p.List) > len(best) {
			g.longest[p.Key], by[p.Key] = p.List, i
		}
		return ""
	})
	other := 0
	wrong, who := g.answered(func(i int, p *AppendPart) string {
		if slices.Equal(p.List, g.longest[p.Key][:len(p.List)]) {
			return ""
		}
		other = by[p.Key]
		return fmt.Sprintf("%s read %s as [%s], and %s read [%s]: neither is the beginning of the other",
			g.txns[i].Name, p.Key, strings.Join(p.List, " "), g.txns[other].Name, strings.Join(g.longest[p.Key], " "))
	})
	if wrong != "" && other != who[0] {
		who = append(who, other)
	}
	return wrong, who
}

// elements judges the elements that were read by who appended them.
func (g *appendOrder) elements() (string, []int) {
	for _, key := range slices.Sorted(maps.Keys(g.longest)) {
		read := map[string]bool{}
		var last author
		for n, v := range g.longest[key] {
			a, known := g.author[element{key, v}]
			name := g.txns[a.txn].Name
			switch {
			case !known:
				return fmt.Sprintf("%s is in the list %s, and nobody appended it", v, key), g.reader(key, v)
			case read[v]:
				return fmt.Sprintf("%s is in the list %s twice", v, key), append(g.reader(key, v), a.txn)
			case g.txns[a.txn].Outcome == history.Failed:
				return fmt.Sprintf("G1a: %s is in the list %s, and %s, which appended it, failed", v, key, name), append(g.reader(key, v), a.txn)
			case n > 0 && last.txn == a.txn && last.nth > a.nth:
				return fmt.Sprintf("%s is in the list %s after what %s appended later", v, key, name), append(g.reader(key, v), a.txn)
			}
			read[v], last = true, a
		}
	}
	return "", nil
}

// reader returns a transaction that read the element.
func (g *appendOrder) reader(key, value string) []int {
	_, who := g.answered(func(_ int, p *AppendPart) string {
		if p.Key == key && slices.Contains(p.List, value) {
			return "found"
		}
		return ""
	})
	return who
}

// look holds each transaction to what it did itself, and each list that it read to who appended last.
func (g *appendOrder) look() (string, []int) {
	for i := range g.txns {
		if g.txns[i].Outcome != history.OK {
			continue
		}
		if wrong := g.outside(i); wrong != "" {
			return "internal: " + wrong, []int{i}
		}
	}
	for _, v := range g.views {
		if n := len(v.list); n > 0 {
			if a := g.author[element{v.key, v.list[n-1]}]; !a.last {
				return fmt.Sprintf("G1b: %s read %s up to %s, from the middle of %s", g.txns[v.txn].Name, v.key, v.list[n-1], g.txns[a.txn].Name), []int{v.txn, a.txn}
			}
		}
	}
	return "", nil
}

// outside notes what the transaction saw of others in each list that it read. It returns how it
// contradicts itself: a list that it reads has what it saw there before, and then all that it has
// appended itself.
func (g *appendOrder) outside(i int) (wrong string) {
	name, own, saw := g.txns[i].Name, map[string][]string{}, map[string][]string{}
	for _, p := range g.txns[i].Parts {
		if !p.Read {
			own[p.Key] = append(own[p.Key], p.Value)
			continue
		}
		mine, read := own[p.Key], fmt.Sprintf("%s read %s as [%s]", name, p.Key, strings.Join(p.List, " "))
		others := len(p.List) - len(mine)
		if others < 0 || !slices.Equal(p.List[others:], mine) {
			return fmt.Sprintf("%s after it had appended %s", read, strings.Join(mine, " "))
		}
		list := p.List[:others]
		before, again := saw[p.Key]
		switch {
		case again && !slices.Equal(before, list):
			return fmt.Sprintf("%s after it had read [%s] of others there", read, strings.Join(before, " "))
		case again:
			continue
		case slices.ContainsFunc(list, func(v string) bool { return g.author[element{p.Key, v}].txn == i }):
			return read + " before it appended that"
		}
		saw[p.Key] = list
		g.views = append(g.views, view{i, p.Key, list})
	}
	return ""
}
