package measure

import (
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/results"
)

// CheckUnambiguous returns an error if a threshold does not state its limit: its number has two readings, or it has no
// SLO. A matrix's older keys are exempt, as they name their unit.
func CheckUnambiguous(all []Threshold, hasSLO bool) error {
	for _, t := range all {
		if err := t.checkUnambiguous(hasSLO); err != nil {
			return err
		}
	}
	return nil
}

func (t Threshold) checkUnambiguous(hasSLO bool) error {
	parts := thresholdForm.FindStringSubmatch(strings.TrimSuffix(t.Text, results.ValueOnly))
	if parts == nil { // an older key
		return nil
	}
	switch number, unit := parts[3], parts[4]; {
	case unit == "" && t.Measure.Unit == "%" && t.Limit != 0:
		return fmt.Errorf("threshold %q: a share needs its percent sign; write %.10g%% or %s%%", t.Text, t.Limit, number)
	case t.Measure.Unit == "ms" && strings.Contains(number, ","):
		return fmt.Errorf("threshold %q: a time takes no comma; write %s%s or %s%[3]s", t.Text,
			strings.Replace(number, ",", ".", 1), unit, strings.ReplaceAll(number, ",", ""))
	case !hasSLO && t.Measure.ByLimit && t.Measure.Name != SLO:
		return fmt.Errorf("threshold %q needs a run with --slo, such as --slo 1s: the default SLO grows with the latency",
			t.Text)
	}
	return nil
}
