package check

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Appends runs Cycles on the history's list-append transactions. It is Unknown if a transaction read a value before its
// append was called, because the recorded clocks then disagree.
func Appends(h *history.History) Result { return AppendsOf(inMemory{h}) }

// AppendsOf is Appends for a recording that need not be in memory. Only the append transactions are kept in memory.
func AppendsOf(in Recording) Result {
	var txns []AppendTxn
	var places []int32
	for i, o := range in.Ops() {
		if o.Txn != nil && hasAppend(o.Txn.Then) {
			txns = append(txns, appendTxn(o))
			places = append(places, i)
		}
	}
	if err := in.Err(); err != nil {
		return Result{Name: "cycles", Detail: err.Error()}
	}
	r, involved, premature := judgeAppends(txns)
	if premature {
		return clocksDisagree(r.Detail).withName(r.Name)
	}
	for _, i := range involved {
		r.Evidence = append(r.Evidence, *opAt(in, places[i]))
	}
	if len(r.Evidence) > 0 {
		r.withBrief("no order explains the transactions on key %s", sharedKey(r.Evidence))
	}
	return r
}

// sharedKey returns a key that most of the transactions use.
func sharedKey(txns []history.Op) (key string) {
	users := map[string]int{}
	for i := range txns {
		counted := map[string]bool{}
		for _, a := range txns[i].Txn.Then {
			if !counted[a.Key] {
				counted[a.Key] = true
				users[a.Key]++
			}
			if users[a.Key] > users[key] {
				key = a.Key
			}
		}
	}
	return key
}

// appendTxn converts o to an AppendTxn. Unless o was acknowledged, it uses the actions of the Then branch.
func appendTxn(o *history.Op) AppendTxn {
	t := AppendTxn{Name: processName(o), Outcome: o.Outcome, Call: o.Call, Return: o.Return}
	actions := o.Txn.Then
	if o.Outcome == history.OK {
		actions = o.Txn.Taken()
	}
	for n, a := range actions {
		switch {
		case a.Do == history.Append:
			t.Parts = append(t.Parts, AppendPart{Key: a.Key, Value: a.Value})
		case a.Do == history.Get && n < len(o.Txn.Answers):
			p := AppendPart{Key: a.Key, Read: true}
			for _, kv := range o.Txn.Answers[n].Keys {
				p.List = strings.Fields(kv.Value)
			}
			t.Parts = append(t.Parts, p)
		}
	}
	return t
}

func hasAppend(actions []history.Action) bool {
	for i := range actions {
		if actions[i].Do == history.Append {
			return true
		}
	}
	return false
}
