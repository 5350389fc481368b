package numbers

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestAWindowBeginsAtEachStart(t *testing.T) {
	for _, tc := range []struct {
		from   float64
		starts []float64
		want   WindowEdges
	}{
		{0, nil, WindowEdges{0, 5, 10, 15, 20}},
		{0, []float64{0, 25}, WindowEdges{0, 5, 10, 15, 20}},
		{0, []float64{2}, WindowEdges{0, 2, 7, 12, 17, 20}},
		{0, []float64{9, 9.5, 11, 19.5}, WindowEdges{0, 4, 9, 11, 16, 19.5}},
		{3, []float64{1, 14}, WindowEdges{3, 9, 14, 20}},
	} {
		if got := DivideLoad(tc.from, 20, WindowSize{Width: 5, Shortest: 1}, tc.starts); !slices.Equal(got, tc.want) {
			t.Errorf("%v from %v s: got %v, want %v", tc.starts, tc.from, got, tc.want)
		}
	}
}

func TestEvenWindowsAreComplete(t *testing.T) {
	for end, want := range map[float64]int{0.05: 0, 0.3: 3, 0.39: 3} {
		if got := EvenWindows(0, end, 0.1).Count(); got != want {
			t.Errorf("until %v s: got %d windows, want %d", end, got, want)
		}
	}
}

func TestOperationsInFlightCountAtTheFault(t *testing.T) {
	down := results.Unavailability{Outages: []results.Outage{{At: [2]float64{10, 13}}}}
	onsets := NewOnsets([]float64{8, 4, 12}, 0, down)
	for _, tc := range []struct{ due, returned, want float64 }{
		{3.8, 3.9, 3.8}, {3.8, 6, 4}, {5, 9, 5}, {7.9, 9, 8}, {11.9, 13, 11.9}, {14, 15, 14},
	} {
		if got := onsets.TimeOf(tc.due, tc.returned); got != tc.want {
			t.Errorf("%+v: got %v", tc, got)
		}
	}
}
