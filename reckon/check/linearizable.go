package check

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

func (b Bounds) orDefault() Bounds {
	b.Key = cmp.Or(b.Key, time.Second)
	b.Total = cmp.Or(b.Total, 5*time.Second)
	b.Memory = cmp.Or(b.Memory, 64<<20)
	b.Parallel = cmp.Or(b.Parallel, runtime.GOMAXPROCS(0))
	return b
}

func linearizable(ctx context.Context, h *history.History, b Bounds) Result {
	h = h.Packed()
	serializable := func(at int32) bool { return h.Row(int(at)).Serializable() }
	r := recordOf(h, slices.DeleteFunc(h.RegisterPlaces(), serializable))
	if invalid := r.checkValidity(); invalid != nil {
		return *invalid
	}
	if skew := checkCausality(r.h); skew != nil {
		return r.judgeWithoutTimes(*skew)
	}
	return r.summarise(ctx, judgeAll(ctx, r, b.orDefault()))
}

// judgeWithoutTimes checks only what needs no clock: that every value read was written. If so, it returns skew.
func (r *record) judgeWithoutTimes(skew Result) Result {
	var all []judgement
	for _, key := range r.keys {
		if _, f := r.observedUnknownWrites(key); f != nil {
			all = append(all, judgement{done: true, verdict: Invalid, finding: f})
		}
	}
	if len(all) == 0 {
		return skew
	}
	return r.summarise(context.Background(), all)
}

// A judgement is the result for one key.
type judgement struct {
	done    bool     // false if ctx ended first
	verdict Verdict  // Unknown if the two methods disagree
	finding *finding // set if Invalid
	reason  string   // set if Unknown
}

// A finding is a violation: its description and the operations that prove it.
type finding struct {
	detail   string
	evidence []history.Op  // in order of Call
	at       time.Duration // when it became visible

	brief     string // see Result.Brief
	staleRead bool
}

// betterThan reports whether f should be reported instead of g. The smaller proof wins, then the earlier one.
func (f *finding) betterThan(g *finding) bool {
	if g == nil {
		return true
	}
	return cmp.Or(cmp.Compare(len(f.evidence), len(g.evidence)), cmp.Compare(f.at, g.at)) < 0
}

// judgeAll judges the keys, b.Parallel at a time. The results are in the order of r.keys.
func judgeAll(ctx context.Context, r *record, b Bounds) []judgement {
	var (
		all      = make([]judgement, len(r.keys))
		deadline = time.Now().Add(b.Total)
		next     atomic.Int64
		wg       sync.WaitGroup
	)
	for range min(b.Parallel, len(r.keys)) {
		wg.Go(func() {
			for ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= len(all) {
					return
				}
				until := time.Now().Add(b.Key)
				if until.After(deadline) {
					until = deadline
				}
				all[i] = r.judge(r.keys[i], newBudget(ctx, until, b.Memory))
			}
		})
	}
	wg.Wait()
	return all
}

// judge checks one key in two independent ways.
//
// First it constructs the one order that must work if any does, and replays it (order.go). If that works, the order is
// a certificate of Valid that anyone can replay. If not, it yields a few operations, and porcupine confirms that those
// alone are not linearizable. That is a certificate of Invalid, because a history stays linearizable when reads are
// removed, or writes together with all their reads.
//
// Then porcupine searches the whole key (search.go). If it contradicts the first result, one of the two is wrong, and
// the key is Unknown. If it exceeds its budget, the certificate stands.
func (r *record) judge(key keyOps, b *budget) judgement {
	reg, f := r.register(key)
	if f != nil { // a value from nowhere: there is no register to search
		return confirmEvidence(judgement{done: true, verdict: Invalid, finding: f})
	}
	j := judgement{done: true}
	j.verdict, j.finding = reg.decide()
	searched := reg.search(b)
	j.done = !b.ctxEnded()
	j.verdict, j.reason = reconcileVerdicts(key.name, j.verdict, searched)
	return confirmEvidence(j)
}

// reconcileVerdicts returns the decided verdict, or Unknown with a reason if there is none or the search contradicts
// it.
func reconcileVerdicts(key string, decided, searched Verdict) (v Verdict, reason string) {
	switch {
	case decided == Unknown:
		return Unknown, fmt.Sprintf("key %s: there is neither an order that works nor a proof that none does: "+
			"a defect of this check", key)
	case searched != Unknown && searched != decided:
		return Unknown, fmt.Sprintf("key %s: ordering by zones says %s and porcupine says %s: a defect of this check",
			key, decided, searched)
	}
	return decided, ""
}

// confirmEvidence runs porcupine on the evidence of an Invalid judgement alone. If the evidence is linearizable, the
// verdict becomes Unknown.
func confirmEvidence(j judgement) judgement {
	if j.verdict == Invalid && isLinearizable(j.finding.evidence) {
		j.verdict = Unknown
		j.reason = j.finding.detail + ": but its evidence is legal by itself: a defect of this check"
	}
	if j.verdict == Invalid {
		j.done = true // a proof stands even if the rest was cut short
	}
	return j
}

// summarise combines the judgements of all keys into one result.
func (r *record) summarise(ctx context.Context, all []judgement) Result {
	var invalid, unjudged int
	var best *finding
	var reason string
	for i := range all {
		j := &all[i]
		switch {
		case !j.done:
			unjudged++
		case j.verdict == Invalid:
			invalid++
			if j.finding.betterThan(best) {
				best = j.finding
			}
		case j.verdict == Unknown && reason == "":
			reason = j.reason
		}
	}
	switch {
	case best != nil:
		detail := best.detail
		if invalid > 1 {
			detail += affectedSuffix(invalid, len(all))
		}
		result := best.result()
		result.Detail = detail
		return result
	case reason != "":
		return Result{Detail: reason}
	case unjudged > 0:
		return Result{Detail: fmt.Sprintf("cut short (%v): %d of %s not judged",
			context.Cause(ctx), unjudged, count(len(all), "key"))}
	}
	return Result{Verdict: Valid, Detail: fmt.Sprintf("%s, %s answered, %s acknowledged, %s unknown",
		count(len(all), "key"), count(r.reads, "read"), count(r.acked, "write"), human.Count(r.unknown))}
}
