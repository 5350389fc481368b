package measure

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestAmbiguousThresholdsAreRefused(t *testing.T) {
	for _, c := range []struct {
		text string
		slo  time.Duration
		want string
	}{
		{"errors < 1", 0, "write 100% or 1%"},
		{"errors during<=0.07", 0, "write 7% or 0.07%"},
		{"good > 0.95", time.Second, "write 95% or"},
		{"errors < 1 %", 0, ""},
		{"errors <= 0", 0, ""},
		{"errors = 0", 0, ""},
		{"leader changes < 1", 0, ""},
		{"good during > 95%", 0, "default SLO"},
		{"goodput > 90", 0, "default SLO"},
		{"degraded < 2s", 0, "default SLO"},
		{"good during > 95%", time.Second, ""},
		{"slo < 2s", 0, ""},
		{"p99 < 1,500s", 0, "write 1.500s or 1500s"},
		{"ttr < 1,500 elections", 0, "write 1.500elections or 1500elections"},
		{"p99{node=n1,kind=read} < 1.5s", 0, ""},
		{"throughput > 1,500", 0, ""},
	} {
		threshold, err := ParseThreshold(c.text)
		got := ""
		if refusal := CheckUnambiguous([]Threshold{threshold}, c.slo > 0); refusal != nil {
			got = refusal.Error()
		}
		assert.NoError(t, err, "%s with an SLO of %v", c.text, c.slo)
		assert.Contains(t, got, c.want, "%s with an SLO of %v", c.text, c.slo)
		assert.Equal(t, c.want == "", got == "", "%s with an SLO of %v", c.text, c.slo)
	}
}
