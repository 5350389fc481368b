package plotspec

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWhatCanBeDrawnOverTime(t *testing.T) {
	for _, tc := range []struct{ x, color, panel, refusal string }{
		{"", "", "cpu", ""},
		{"", "node", "revision", ""},
		{"time", "node", "peak memory", ""},
		{"time", "region", "mean writes", ""},
		{"time", "", "missed SLO{client=c1},unanswered", ""},
		{"rate", "", "database size", ""},
		{"rate", "", "memory", `the measure "peak memory" has one value for a run`},
		{"rate", "", "revision", "has time on x, not rate"},
		{"rate", "node", "cpu time", "is not measured by"},
		{"time", "client", "cpu", "only by node"},
		{"time", "", "peak memory,database size", "a panel of its own"},
		{"time", "", "cpu,memory", "a panel of its own"},
		{"time", "", "missed SLO during", "has one value for a whole run"},
		{"time", "region", "p99 all", ""},
		{"time", "", "p50 all writes", ""},
		{"time", "", "p99 all during", "has one value for a whole run"},
		{"time", "system", "p99;cdf;outage;verification", ""},
		{"", "", "cpu;ttr", ""},
		{"time", "", "goodput;p99,ttr", "ttr has one value for a whole run"},
		{"time", "", "cdf;verification", "a cdf panel has no time on x"},
		{"time", "node", "cpu;cdf", "all panels must have time on x"},
		{"rate", "", "cdf;cdf", "at most one cdf"},
	} {
		s := Spec{X: tc.x, Color: tc.color}
		var err error
		for panel := range strings.SplitSeq(tc.panel, ";") {
			err = errors.Join(err, s.Panels.Set(panel))
		}
		if err == nil {
			err = s.Check()
		}
		assert.Equal(t, tc.refusal != "", err != nil, "%+v", tc)
		assert.Contains(t, fmt.Sprint(err), tc.refusal, "%+v", tc)
	}
}
