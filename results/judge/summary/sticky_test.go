package summary_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// A client that keeps to one member says nothing about the others: none of them is said to be down.
func TestStickyClientsKnowOneMember(t *testing.T) {
	h, info := resultstest.Scene{Ops: 300, Duration: 10 * time.Second, Seed: 1}.None()
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Via != "" {
			o.Via = "n1"
			o.Member = "n1"
		}
	}
	s := summary.Of(h, info, nil)
	for _, wrong := range resultstest.Recount(h, info, s) {
		t.Error(wrong)
	}
	for _, m := range s.Outages.Members {
		assert.False(t, m.Outage(), "%s is down: %+v", m.Name, m)
		assert.False(t, m.Lasted, "%s is down", m.Name)
	}
}
