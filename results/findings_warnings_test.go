package results

import "testing"

func TestADisturbedRunCountsOnceWhateverItsKinds(t *testing.T) {
	runs := WarningCounts{}
	for _, stored := range [][]WarningKind{
		{WarnStarved, WarnBusy}, {WarnDisturbed, WarnBusy, WarnLateGenerator}, {WarnBusy}, {WarnStarved}, nil,
	} {
		runs.Add(stored)
	}
	if got, want := runs.String(), "the run was disturbed (4 runs), the load generator lagged (1 run)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
