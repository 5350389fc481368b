package measure

import (
	"fmt"
	"strings"
)

// Warnings returns the ways in which the threshold may not mean what it seems to. hasSLO says whether --slo is set.
func (t Threshold) Warnings(hasSLO bool) (all []string) {
	parts := thresholdForm.FindStringSubmatch(t.Text) // nil for an older key such as min_ok_ratio, which names its unit
	if parts != nil && parts[4] == "" && t.Measure.Unit == "%" && t.Limit != 0 {
		all = append(all, fmt.Sprintf("threshold %q: %s means %.10g %%; write %.10g%% or %s%%",
			t.Text, parts[3], t.Limit, t.Limit, parts[3]))
	}
	if parts != nil && t.Measure.Unit == "ms" && strings.Contains(parts[3], ",") {
		all = append(all, fmt.Sprintf("threshold %q: the limit was read as %s %s; write decimals with a point",
			t.Text, strings.ReplaceAll(parts[3], ",", ""), parts[4]))
	}
	if !hasSLO && t.Measure.ByLimit && t.Measure.Name != SLO {
		all = append(all, fmt.Sprintf("threshold %q uses the default SLO, which grows with the run's latency, "+
			"so a slower cluster may pass; set --slo", t.Text))
	}
	return all
}
