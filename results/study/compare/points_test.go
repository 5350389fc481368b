package compare

import "testing"

func TestSharesChangeByPoints(t *testing.T) {
	for _, tc := range []struct {
		unit     string
		from, to Number
		want     string
	}{
		{"%", 3.8, 7.8, "+4 points"},
		{"%", 7.8, 5.3, "-2.5 points"},
		{"ms", 100, 150, "+50.0 ms (+50 %)"},
	} {
		r := &Result{Unit: tc.unit, A: Sample{Median: tc.from}, B: Sample{Median: tc.to}, Difference: tc.to - tc.from}
		if got := r.ChangeText(); got != tc.want {
			t.Errorf("%v to %v %s: got %q, want %q", tc.from, tc.to, tc.unit, got, tc.want)
		}
	}
}
