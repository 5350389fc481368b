package numbers

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// loadOps counts the operations of the load by outcome.
func loadOps(h *history.History) (ops results.Ops) {
	for _, o := range h.Rows() {
		if o.Stage == history.Load {
			countOp(&ops, o.Outcome)
		}
	}
	return ops
}

func countOp(ops *results.Ops, outcome history.Outcome) {
	ops.Offered++
	switch outcome {
	case history.OK:
		ops.OK++
	case history.Failed:
		ops.Failed++
	default:
		ops.Unknown++
	}
}

// countStages counts the operations of each stage by outcome.
func countStages(h *history.History) (s results.Stages) {
	for _, o := range h.Rows() {
		stage := &s.Load
		switch o.Stage {
		case history.Load:
		case history.Preload:
			stage = &s.Preload
		case history.Final:
			stage = &s.Final
		default:
			continue
		}
		stage.Offered++
		switch o.Outcome {
		case history.OK:
			stage.OK++
			if o.Kind == history.Write {
				stage.Writes++
				if !o.Wrote() {
					stage.Idle++
				}
			}
		case history.Failed:
			stage.Failed++
		default:
			stage.Unknown++
		}
	}
	return s
}

// maxErrorKinds is how many distinct errors a summary lists. ops.jsonl has all of them.
const maxErrorKinds = 50

// errorCounts counts the errors of the load by text and outcome. It strips the member's name from the text, so that
// the same error from three members is one entry.
func errorCounts(h *history.History) []results.ErrorCount {
	type kind struct{ text, outcome string }
	counts := map[kind]*results.ErrorCount{}
	for i, row := range h.Rows() {
		if row.Stage != history.Load || row.Outcome == history.OK {
			continue
		}
		o := h.At(i)
		k := kind{cmp.Or(strings.TrimPrefix(o.Error, "through "+o.Via+": "), "no reason given"), o.Outcome.String()}
		ms := human.Millis(o.Latency())
		if counts[k] == nil {
			counts[k] = &results.ErrorCount{
				Text: k.text, Outcome: k.outcome, Via: map[string]int{}, Served: o.NoLease(),
				Took: &results.TimeRange{Min: ms, Max: ms},
			}
		}
		took := counts[k].Took
		took.Min = min(took.Min, ms)
		took.Max = max(took.Max, ms)
		counts[k].N++
		counts[k].Via[o.Via]++
	}
	all := []results.ErrorCount{}
	for _, c := range counts {
		all = append(all, *c)
	}
	slices.SortFunc(all, results.ErrorCount.Compare)
	if len(all) > maxErrorKinds {
		rest := results.ErrorCount{Text: "other errors, each rarer than those above", Via: map[string]int{}}
		for _, c := range all[maxErrorKinds:] {
			rest.N += c.N
			for m, n := range c.Via {
				rest.Via[m] += n
			}
		}
		all = append(all[:maxErrorKinds:maxErrorKinds], rest)
	}
	return all
}
