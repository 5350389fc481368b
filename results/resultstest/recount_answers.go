package resultstest

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// findHeldUp returns the operations that were waiting in an outage, or for a majority, when the load ended.
func (rc *recount) findHeldUp() map[*history.Op]bool {
	downAtEnd := map[[2]string]bool{} // by host and kind
	isDown := func(host, kind string) bool {
		key := [2]string{host, kind}
		if _, known := downAtEnd[key]; !known {
			ofKind := func(o *history.Op) bool { return rc.isOf(o, results.Downtime{Of: host, Kind: kind}) }
			outages := rc.certain(ofKind)
			if kind == "writes" || !rc.info.LocalReads {
				outages = append(outages, rc.certain(rc.servedTo(host))...)
			}
			downAtEnd[key] = slices.ContainsFunc(outages, rc.lastsToTheEnd)
		}
		return downAtEnd[key]
	}
	noMajority := rc.noMajority(rc.end-time.Millisecond, rc.end) > 0
	waiters := map[*history.Op]bool{}
	for _, o := range rc.load {
		if kind := servedAs(o).String() + "s"; o.Return > rc.end {
			servedAlone := rc.info.LocalReads && (rc.info.Leaderless || kind == "reads")
			waiters[o] = (noMajority && !servedAlone) || isDown("", kind) || isDown(o.Client, kind) || isDown(o.Via, kind)
		}
	}
	return waiters
}

// answers recounts the unanswered operations, and the quantiles in which they count as infinitely slow.
func (rc *recount) answers() {
	a := rc.s.Answers
	rated := rc.opsForRates()
	rc.worstNode(rated)
	for name, got := range map[string]*results.AnswerStats{
		"all": a.All, "before": a.Before, "during": a.During, "after": a.After, "reads": a.Reads, "writes": a.Writes,
	} {
		var ms []float64
		unanswered := 0
		heldUp := 0
		inPart := rc.part(name)
		for _, o := range rated {
			switch {
			case !inPart(o):
			case wasAnswered(o) && !rc.heldUp[o]:
				ms = append(ms, millis(o.Return-o.Due))
			default:
				ms = append(ms, math.Inf(1))
				unanswered++
				if o.Outcome == history.OK {
					heldUp++
				}
			}
		}
		rc.same("answers "+name+" is there", got != nil, len(ms) > 0)
		if got == nil {
			continue
		}
		rc.same("answers "+name+" sent", got.Sent, len(ms))
		rc.same("answers "+name+" unanswered", got.Unanswered, unanswered)
		rc.same("answers "+name+" held up", got.HeldUp, heldUp)
		for p, q := range map[float64]*float64{
			0.5: got.P50, 0.9: got.P90, 0.95: got.P95, 0.99: got.P99, 0.999: got.P999, 1: got.Max,
		} {
			what := fmt.Sprintf("answers %s p%v", name, 100*p)
			want := smallest(ms, p)
			rc.same(what+" is null", q == nil, math.IsInf(want, 1))
			if q != nil {
				rc.is(what, *q, want)
			}
		}
	}
}

// worstNode recounts which node most of the unanswered operations went through.
func (rc *recount) worstNode(rated []*history.Op) {
	var nodes []string
	for _, o := range rated {
		if !wasAnswered(o) || rc.heldUp[o] {
			nodes = append(nodes, o.Via)
		}
	}
	slices.Sort(nodes)
	var got, want results.NodeUnanswered
	if total := len(nodes); total > 0 {
		median := nodes[total/2] // a majority covers the middle
		n := len(slices.DeleteFunc(nodes, func(node string) bool { return node != median }))
		if median != "" && n > total-n {
			want = results.NodeUnanswered{Node: median, Unanswered: n}
		}
	}
	if worst := rc.s.Answers.WorstNode; worst != nil {
		got = *worst
	}
	rc.same("the node with most unanswered operations", got, want)
}
