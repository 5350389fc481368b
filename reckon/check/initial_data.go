package check

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// InitialData checks that each node that served after the load still has the data with which the cluster started. As
// many keys may differ as the load has changed. With hasOtherWriters, programs whose requests are not on record used
// the store too, so every change in the store's history counts as one of the load.
//
// It is Unknown if a node did not answer. It is also Unknown if keys differ, and the history was not collected or the
// user ran a command on a host. It does not apply if no node was compared.
func InitialData(in Recording, hasOtherWriters bool) (r Result, applies bool) {
	r = Result{Name: string(KindInitialData), Kind: KindInitialData}
	var worst history.InitialData
	var worstNode string
	nodes := 0
	for _, e := range in.Events() {
		if e.Kind != history.InitialDataKind {
			continue
		}
		nodes++
		if e.Detail != "" {
			r.Detail = e.Subject + " did not return the initial data: " + e.Detail
		}
		if d := e.InitialData(); worstNode == "" || d.Missing+d.Changed > worst.Missing+worst.Changed {
			worst = d
			worstNode = e.Subject
		}
	}
	differing := worst.Missing + worst.Changed
	explained := 0
	if differing > 0 {
		explained = initialKeysChanged(in, hasOtherWriters)
	}
	switch {
	case differing > explained:
		r.Detail = fmt.Sprintf("of %s, %s lacks %s and has changed %s", count(worst.Keys, "initial key"), worstNode,
			human.Count(worst.Missing), human.Count(worst.Changed))
		isTyped := eventOf(&history.History{Events: in.Events()}, history.Typed) != nil
		if isTyped || !isCollected(in) || in.Err() != nil {
			r.Detail += ", but the record does not show whether clients did that"
			break
		}
		r.Verdict = Invalid
		r.Brief = r.Detail
	case r.Detail == "":
		r.Verdict = Valid
		r.Detail = fmt.Sprintf("%s kept %s", count(nodes, "node"), count(worst.Keys, "initial key"))
		if differing > 0 {
			r.Detail += fmt.Sprintf(", except %s that the load changed", human.Count(differing))
		}
	}
	return r, nodes > 0
}

// initialKeysChanged counts the keys that existed before the run, and that a client has changed according to the
// store's history.
func initialKeysChanged(in Recording, hasOtherWriters bool) (n int) {
	requested := changedKeys{keys: map[string]bool{}, prefixes: map[string]bool{}}
	for _, o := range in.Ops() {
		requested.add(o)
		if o.Kind == history.Write && o.Txn == nil {
			requested.keys[o.Key] = true
		}
	}
	seen := map[string]bool{}
	for c := range in.Changes() {
		existedBefore := !seen[c.Key] && (c.Deleted || c.Version > 1)
		seen[c.Key] = true
		if existedBefore && (hasOtherWriters || requested.has(c.Key)) {
			n++
		}
	}
	return n
}
