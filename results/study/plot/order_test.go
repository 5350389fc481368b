package plot

import (
	"slices"
	"testing"
)

func TestAxisValuesAreOrderedBySize(t *testing.T) {
	for _, want := range [][]string{{"0", "500kbit", "2mbit", "10mbit", "1gbit"}, {"2ms", "10ms"}, {"none", "orbit"}} {
		got := slices.Clone(want)
		slices.Reverse(got)
		if slices.SortFunc(got, compareValues); !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
