package plot

import (
	"slices"
	"testing"
)

func TestAxisValuesAreOrderedBySize(t *testing.T) {
	for _, want := range [][]string{{"0", "500kbit", "2mbit", "10mbit", "1gbit"}, {"2ms", "10ms"}, {"none", "orbit"}} {
		got := slices.Clone(want)
		slices.Reverse(got)
		slices.SortFunc(got, compareValues)
		if !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
