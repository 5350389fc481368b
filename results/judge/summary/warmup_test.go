package summary_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestOutageBeforeTheFault(t *testing.T) {
	h, info := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * ms}.Run()
	for i, o := range h.Ops {
		if at := o.Due - resultstest.LoadAt; time.Second <= at && at < 4*time.Second {
			h.Ops[i].Outcome = history.Failed
		}
	}
	if s := summary.Of(h, info, resultstest.Checks); !strings.Contains(s.Answer, " s (before any fault).") {
		t.Errorf("the headline blames a later fault: %s", s.Answer)
	}

	info.Warmup = 5 * time.Second
	s := summary.Of(h, info, resultstest.Checks)
	for _, d := range s.Findings.Outages {
		if d.From < 5 {
			t.Errorf("an outage in the warm-up counts: %+v", d)
		}
	}
	acknowledged, sent := measure.From(s).Acknowledged()
	assert.Equal(t, 2500, sent, "%d of %d operations count as acknowledged, with %+v in all", acknowledged, sent, s.Ops)
	assert.Equal(t, s.Ops.OK-200, acknowledged,
		"%d of %d operations count as acknowledged, with %+v in all", acknowledged, sent, s.Ops)
	share := s.Outages.Clients[0].WithinSLO.Before.Ratio
	assert.Equal(t, 1.0, share,
		"before the fault, the client's share within SLO is %v, with %+v", share, s.Answers.Before)
	assert.Zero(t, s.Answers.Before.Unanswered,
		"before the fault, the client's share within SLO is %v, with %+v", share, s.Answers.Before)
}
