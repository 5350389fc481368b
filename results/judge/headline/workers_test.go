package headline

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

func TestUnverifiedFilesAreUnknown(t *testing.T) {
	for v, want := range map[check.Verdict]string{
		check.Unknown: "Damaged files unknown", check.Valid: "0 of 40 files damaged",
	} {
		s := results.Summary{
			Kibishii: &results.Kibishii{Distinct: 40}, Unsettled: &results.Unsettled{},
			Checks: []check.Result{{Name: "kibishii", Verdict: v}},
		}
		if got := damagedFilesSlot(&s); got != want {
			t.Errorf("the check is %v: got %q, want %q", v, got, want)
		}
	}
}
