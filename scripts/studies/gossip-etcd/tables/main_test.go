package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// TestIntervals against values worked out elsewhere: Wilson's interval of 5 in 100 is 2.2 to 11.2
// %, and of the 101 numbers from 0 to 100 the median lies between the 41st and the 61st.
func TestIntervals(t *testing.T) {
	if got := percentWithInterval(5, 100); got != "5.0 (2.2–11.2)" {
		t.Error(got)
	}
	var all []float64
	for i := range 101 {
		all = append(all, float64(i))
	}
	if got := quantileWithInterval(all, 0.5); got != "50 (39–60)" {
		t.Error(got)
	}
}

// TestRise: counters are summed over members, and one that begins again is not subtracted.
func TestRise(t *testing.T) {
	h := &history.History{Events: []history.Event{{Kind: history.Phase, Subject: "load", At: 2}}}
	for i, v := range []float64{5, 10, 30, 4, 9} {
		h.Events = append(h.Events, history.NewMetrics("n1", map[string]float64{"bytes": v}).When(time.Duration(i+1)))
	}
	if got := counterIncrease(h, "bytes"); got != 5+20+4+5 {
		t.Errorf("%v", got)
	}
}

// TestWorstOff: operations that were never sent, or acknowledged late, count against the member beside
// the client; those before the fault do not.
func TestWorstOff(t *testing.T) {
	h := &history.History{Events: []history.Event{{Kind: history.Phase, Subject: "load", At: time.Second}}}
	for i := range 10 {
		due := time.Duration(1+i) * time.Second
		h.Ops = append(h.Ops, history.Op{Stage: history.Load, Client: "c1", Due: due, Return: due + 1, Outcome: history.OK})
		o := history.Op{Stage: history.Load, Client: "c2", Due: due, Return: due + 1, Outcome: history.Failed}
		if i == 4 || i == 5 {
			o.Outcome = history.OK
			o.Return = due + time.Duration(i-3)*700*time.Millisecond
		}
		h.Ops = append(h.Ops, o)
	}
	from := 2.0
	to := 6.0
	got := worstClientShare(h, []results.Injection{{InEffect: &from, Healed: &to}})
	assert.Equal(t, 1, got.WithinSLO)
	assert.Equal(t, 4, got.Offered)
}
