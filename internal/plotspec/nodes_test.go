package plotspec

import (
	"fmt"
	"strings"
	"testing"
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
	} {
		s := Spec{X: tc.x, Color: tc.color}
		err := s.Panels.Set(tc.panel)
		if err == nil {
			err = s.Check()
		}
		if (err != nil) != (tc.refusal != "") || !strings.Contains(fmt.Sprint(err), tc.refusal) {
			t.Errorf("%+v: got %v", tc, err)
		}
	}
}
