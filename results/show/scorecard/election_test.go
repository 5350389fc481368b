package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestThePartBeforeTheFaultIsNoDetection(t *testing.T) {
	got := electionParts(results.Election{Detection: 2460, BeforeFault: 1200, Voting: 100, CatchUp: 200})
	if want := "before the fault 1.20 s, detection 1.26 s, election 100 ms, catching up 200 ms"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
