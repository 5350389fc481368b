package compare

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestNotesOnAFileAreNoDifference(t *testing.T) {
	const delays, regions = "trace:AAAA@1ms±1ms; 7 delays were read as rtt", "rtt,a,b;a,0,0.04;b,0.04,0"
	var older, newer plan.Plan
	older.Flags = plan.Flags{"rate": {"1"}, "link-distribution": {delays}, "wan-matrix": {regions}}
	newer.Flags = plan.Flags{
		"rate": {"2"}, "link-distribution": {delays + "; 30% were lost"}, "wan-matrix": {regions + ";# no unit"},
	}
	if err := CheckPlans(&older, &newer); err != nil {
		t.Error(err)
	}
	newer.Flags["link-distribution"] = []string{"normal"}
	if CheckPlans(&older, &newer) == nil {
		t.Error("two differences are accepted")
	}
}
