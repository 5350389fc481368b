package measure

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestOfTheWorkersMeasuresOnlyTheStallChangedIn14(t *testing.T) {
	for _, m := range workers() {
		got := !m.UnchangedSince(13, Outcome{Kibishii: &results.Kibishii{}})
		if want := m.Name == Stall; got != want {
			t.Errorf("%s: got changed=%v, want %v", m.Name, got, want)
		}
	}
}
