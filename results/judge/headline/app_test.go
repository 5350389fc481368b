package headline

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

// With one probe a second, a short pause has too few probes for an outage.
func TestHeadlineTellsAnInstanceFromTheApplication(t *testing.T) {
	const whole, single = "Application down for 3.00 s", "An instance down for 3.00 s"
	early := [][2]float64{{1, 4}}
	late := [][2]float64{{4, 7}}
	for name, c := range map[string]struct {
		failing [][][2]float64 // by instance
		want    string
	}{
		"the only one":        {[][][2]float64{early}, whole},
		"both":                {[][][2]float64{early, {{1.5, 4.5}}}, whole},
		"two of three":        {[][][2]float64{early, late, late}, whole},
		"one of two":          {[][][2]float64{early, nil}, single},
		"one after the other": {[][][2]float64{early, late}, single},
	} {
		s := results.AppService{Longest: results.AppGap{Length: 3000}}
		for _, failing := range c.failing {
			s.Instances = append(s.Instances, results.AppInstance{Longest: s.Longest, Failing: failing})
		}
		if got := appAvailability(&results.App{Services: []results.AppService{s}}); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestARuleThatOnlyWarnsIsCalledAWarning(t *testing.T) {
	const served, warning = "Application passed every probe", ". Warning: it broke the rule leader"
	for _, c := range []struct {
		verdict       results.Status
		outcome, want string
	}{
		{results.StatusValid, "kept", served},
		{results.StatusValid, "not checked", served},
		{results.StatusValid, "broken", served + warning},
		{results.StatusValid, "warning", served + warning},
		{results.StatusInvalid, "broken", served}, // the reason names it
	} {
		observed := &results.AppObserved{Rules: []results.AppRule{{Name: "leader", Outcome: c.outcome}}}
		app := &results.App{Services: []results.AppService{{}}, Observed: observed}
		if got := appSlot(&results.Summary{Verdict: c.verdict, App: app}); got != c.want {
			t.Errorf("%s, %s: got %q, want %q", c.verdict, c.outcome, got, c.want)
		}
	}
}
