package results

import "testing"

func TestADisturbedRunCountsOnceWhateverItsKinds(t *testing.T) {
	runs := Doubts{}
	for _, stored := range [][]Doubt{
		{DoubtStarved, DoubtBusy}, {DoubtDisturbed, DoubtBusy, DoubtGenerator}, {DoubtBusy}, {DoubtStarved}, nil,
	} {
		runs.Add(stored)
	}
	if got, want := runs.String(), "the run was disturbed (4 runs), the load generator lagged (1 run)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
