package verdict

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

func TestAQuotaIsNotMistakenForOtherWork(t *testing.T) {
	for _, tc := range []struct {
		name                             string
		throttled, pressure, other, busy float64
		wantQuota, wantStarved           bool
	}{
		{"a quota that is ample", 2, 10, 0, 10, false, false},
		{"a quota that is used up", 90, 80, 0, 17, true, false},
		{"a quota that is used up, beside other work", 90, 80, 50, 67, true, false},
		{"a quota that is used up, on a full machine", 90, 80, 83, 100, true, true},
		{"a quota that is sometimes used up, on a full machine", 30, 60, 85, 100, true, true},
		{"a quota that is used up, and fills the machine", 90, 80, 2, 95, true, false},
		{"other work, and a quota that is ample", 2, 80, 50, 60, false, true},
	} {
		sample := map[string]float64{
			"cpu_quota": 0.34, "throttled_pct": tc.throttled,
			"psi_cpu_pct": tc.pressure, "other_cpu_pct": tc.other, "busy_pct": tc.busy,
		}
		s := &results.Summary{Host: map[string]results.Level{}, LoadEnd: 3}
		for key, v := range sample {
			s.Host[key] = results.Level{Mean: v}
		}
		var late []history.Event
		for at := time.Duration(0); at <= 3*time.Second; at += 300 * time.Millisecond {
			late = append(late, history.NewNoise(sample).When(at))
		}
		s.Disturbances = numbers.DisturbanceFind(late, 0, nil)
		evidence := Overload(s)
		quota := strings.Contains(evidence[results.WarnBusy], "CPU quota of 0.34 cores")
		starved := evidence[results.WarnStarved] != ""
		assert.Equal(t, tc.wantQuota, quota,
			"%s: %q; want quota %v and starved %v", tc.name, evidence, tc.wantQuota, tc.wantStarved)
		assert.Equal(t, tc.wantStarved, starved,
			"%s: %q; want quota %v and starved %v", tc.name, evidence, tc.wantQuota, tc.wantStarved)
	}
}
