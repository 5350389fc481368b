package check

import "github.com/reckon-bench/reckon/reckon/history"

// OnOwnKeys runs one workload's check without the reads and writes of keys that the workload does not own. Transactions
// and leases stay, because they may change its keys. The result still counts the reads of the whole run.
func OnOwnKeys(h *history.History, owns func(key string) bool, run func(*history.History) Result) Result {
	isForeign := func(o *history.Op) bool {
		isPlain := o.Txn == nil && o.Verb == history.Data
		return isPlain && o.Stage != history.Probing && !owns(o.Key)
	}
	hasForeign := false
	for _, o := range h.Each() {
		if hasForeign = isForeign(o); hasForeign {
			break
		}
	}
	if !hasForeign {
		return run(h)
	}
	own := *h
	own.Ops = nil
	if h.Log != nil {
		own.Log = &history.Log{}
	}
	for _, o := range h.Each() {
		if !isForeign(o) {
			own.Add(*o)
		}
	}
	r := run(&own)
	switch {
	case r.Reads == nil:
	case r.Reads.Stale > 0:
		r.Reads = StaleReads(h)
	default:
		r.Reads.Answered = answeredReads(h)
	}
	return r
}
