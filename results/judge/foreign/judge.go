package foreign

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A Promise is what a store is to behave like.
type Promise struct {
	Model        string
	Initial      string // of registers, keys and counters: the value before the history; "" is none
	Total        string // of a bank: what all accounts have together; "" is what the first read says
	Linearizable bool   // of a set or a bank: a read must not miss an element, or a transfer, from before it
	Overdrafts   bool   // of a bank: an account may have less than nothing
}

// Valid returns an error for what its model does not have.
func (p Promise) Valid() error {
	for _, o := range []struct {
		flag   string
		given  bool
		models []string
	}{
		{"initial", p.Initial != "", []string{"register", "cas-register", "key-value", "counter"}},
		{"total", p.Total != "", []string{"bank"}},
		{"negative-balances", p.Overdrafts, []string{"bank"}},
		{"linearizable", p.Linearizable, []string{"set", "bank"}},
	} {
		if o.given && !slices.Contains(o.models, p.Model) {
			return fmt.Errorf("--%s only applies to --model %s, not to %s", o.flag, strings.Join(o.models, ", "), p.Model)
		}
	}
	for flag, n := range map[string]string{"--initial": p.Initial, "--total": p.Total} {
		if _, err := number(flag, n); n != "" && err != nil && (p.Model == "bank" || p.Model == "counter") {
			return err
		}
	}
	return nil
}

// A model is what a history can be held to.
type model struct {
	name, doc string
	does      []string // the operations that it knows
	timeless  bool     // it needs no beginnings of operations
	// judge judges the operations of a key.
	judge func(ops History, p Promise, limit time.Duration) (Verdict, error)
}

var models = []model{
	{"register", "a value that is read and written", []string{"read", "write"}, false, History.register},
	{"cas-register", "one that can be compared and set as well", []string{"read", "write", "cas"}, false, History.register},
	{"key-value", "one to which can be appended", []string{"read", "write", "append"}, false, History.register},
	{"list-append", "transactions that append to lists and read them, as Elle judges them", []string{"txn"}, true, History.cycles},
	{"set", "elements that are added, and all read at once, as in jepsen.checker/set-full", []string{"read", "add"}, false, History.set},
	{"counter", "a number to which is added; each read must lie within its bounds", []string{"read", "add"}, false, History.counter},
	{"bank", "accounts between which money is transferred; the total is constant", []string{"read", "transfer"}, true, History.bank},
}

// Models returns the names of the models, each with what it is.
func Models() (names, docs []string) {
	for _, m := range models {
		names = append(names, m.name)
		docs = append(docs, m.doc)
	}
	return names, docs
}

// A Verdict is what came of judging a history.
type Verdict struct {
	check.Verdict
	Detail   string
	Evidence History // the operations that prove a violation
}

// Notes returns what a reader of the verdict should know about the history under that promise.
func (h History) Notes(p Promise) []string {
	if p.Model != "counter" || !slices.ContainsFunc(h, func(o Op) bool { return o.Final }) {
		return nil
	}
	return []string{"some reads carry :final?. Maelstrom judges only those, by another rule: each must be the sum of " +
		"all acknowledged additions and any of the unknown ones. reckon holds every read to its bounds, " +
		"so the two verdicts may differ"}
}

// Judge reports whether the history is as promised, each key by itself. It is Unknown where no
// operation was acknowledged, or a search takes longer than limit.
func (h History) Judge(p Promise, limit time.Duration) (v Verdict, err error) {
	at := slices.IndexFunc(models, func(m model) bool { return m.name == p.Model })
	if at < 0 {
		names, _ := Models()
		return v, flags.Suggest("model", p.Model, names)
	}
	m := &models[at]
	by := map[string]History{}
	answered := false
	for _, o := range h {
		if err := m.knows(o); err != nil {
			return v, fmt.Errorf("line %d: %w", o.Line, err)
		}
		by[o.Key] = append(by[o.Key], o)
		answered = answered || !o.Unknown && !o.Failed
	}
	if !answered {
		return Verdict{Detail: "no operation was acknowledged, so there is nothing to judge by"}, nil
	}
	keys := slices.Sorted(maps.Keys(by))
	if slices.Contains(m.does, "write") { // what needs no search comes first: one key may take all the time
		for _, key := range keys {
			if v := by[key].findUnwrittenValue(p.Initial); v.Verdict == check.Invalid {
				return v.of(key), nil
			}
		}
	}
	end := time.Now().Add(limit)
	var verdicts []Verdict
	for _, key := range keys {
		one, err := m.judge(by[key], p, time.Until(end))
		if err != nil {
			return v, err
		}
		if one.Verdict == check.Invalid {
			return one.of(key), nil
		}
		verdicts = append(verdicts, one)
	}
	return together(verdicts, len(h)), nil
}

// of returns the verdict with the name of its key, if it has one.
func (v Verdict) of(key string) Verdict {
	if key != "" {
		v.Detail = "key " + key + ": " + v.Detail
	}
	return v
}

// knows returns an error for an operation that the model cannot judge.
func (m *model) knows(o Op) error {
	if !slices.Contains(m.does, o.Do) {
		var able []string
		for _, m := range models {
			if slices.Contains(m.does, o.Do) {
				able = append(able, m.name)
			}
		}
		return fmt.Errorf("%.200v: model %s cannot judge that; it knows %s; try --model %s",
			o, m.name, strings.Join(m.does, ", "), strings.Join(able, " or "))
	}
	if o.Unbegun && !m.timeless {
		var able []string
		for _, m := range models {
			if m.timeless {
				able = append(able, m.name)
			}
		}
		return fmt.Errorf("process %d ends an operation that it has not begun: model %s needs an :invoke with the same :process before it (%s do not)",
			o.Process, m.name, strings.Join(able, " and "))
	}
	return nil
}

// together returns the verdict on keys of which none is invalid. ops counts the operations of all keys.
func together(keys []Verdict, ops int) Verdict {
	if len(keys) == 1 {
		return keys[0]
	}
	undecided := slices.DeleteFunc(slices.Clone(keys), func(v Verdict) bool { return v.Verdict != check.Unknown })
	if len(undecided) > 0 {
		return Verdict{Detail: fmt.Sprintf("%d of %d keys were not decided; the first: %s", len(undecided), len(keys), undecided[0].Detail)}
	}
	detail := fmt.Sprintf("all %d keys pass, with %d operations in total", len(keys), ops)
	return Verdict{Verdict: check.Valid, Detail: detail}
}

// cycles judges append transactions; its evidence are those that prove a violation.
func (h History) cycles(Promise, time.Duration) (Verdict, error) {
	txns := make([]check.AppendTxn, len(h))
	timeless := false // it is not known when one of them began
	for i, o := range h {
		txns[i] = check.AppendTxn{
			Name: fmt.Sprintf("T%d", i+1), Outcome: o.outcome(), Parts: o.Parts,
			Call: time.Duration(o.Call), Return: time.Duration(o.End),
		}
		timeless = timeless || o.Unbegun && !o.Failed
	}
	r, who := check.Cycles(txns)
	if timeless && r.Verdict == check.Valid { // the order in time was not judged, or not of all
		for i := range txns {
			txns[i].Call = 0
			txns[i].Return = 0
		}
		r, who = check.Cycles(txns)
	}
	return h.proven(r, who...), nil
}

func (o *Op) outcome() history.Outcome {
	switch {
	case o.Failed:
		return history.Failed
	case o.Unknown:
		return history.Unknown
	}
	return history.OK
}

// proven returns the result with the operations at these places as its evidence.
func (h History) proven(r check.Result, places ...int) Verdict {
	v := Verdict{Verdict: r.Verdict, Detail: r.Detail}
	for _, i := range places {
		if i >= 0 {
			v.Evidence = append(v.Evidence, h[i])
		}
	}
	return v
}
