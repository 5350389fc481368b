package summary_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestTheReasonSaysWhyNoPassSucceeded(t *testing.T) {
	lost := history.PassNode{Node: "c1", State: "lost"}
	full := history.PassNode{Node: "c2", State: "failed", Error: "no space"}
	for _, tc := range []struct {
		nodes   []history.PassNode // of each pass, which then fails; nil keeps the passes
		defects []string
		want    string
		failed  bool
	}{
		{[]history.PassNode{lost}, nil, "first fault: worker c1 lost its lease", true},
		{[]history.PassNode{lost, {Node: "c2", State: "lost"}}, nil, "2 of 2 workers lost their leases", true},
		{[]history.PassNode{full}, nil, "worker c2 failed: no space", true},
		{[]history.PassNode{}, nil, "first fault: timed out", true},
		{[]history.PassNode{lost}, []string{"a file is missing"}, "lost its lease", false},
		{nil, []string{"a file is missing"}, "a file is missing", false},
	} {
		h, info := resultstest.Scene{Ops: 60, Duration: 30 * time.Second, Seed: 1, Outage: time.Second}.Run()
		h.Ops = nil
		h.Passes = resultstest.Worked()
		info.Clients = nil
		info.Defects = tc.defects
		for _, e := range h.Events {
			if e.Kind == history.Driver {
				e.Data["offered"] = 0
			}
		}
		for i := range h.Passes {
			if tc.nodes != nil {
				h.Passes[i].Outcome = history.Failed
				h.Passes[i].Error = "timed out"
				h.Passes[i].Nodes = tc.nodes
			}
		}
		s := summary.Of(h, info, resultstest.Checks)
		got := strings.Join(s.Inconclusive, "; ")
		assert.Equal(t, results.StatusInconclusive, s.Verdict)
		assert.Contains(t, got, tc.want)
		if s.Findings.WorkersFailed != tc.failed {
			t.Errorf("%s: WorkersFailed is %v, want %v", got, !tc.failed, tc.failed)
		}
	}
}
