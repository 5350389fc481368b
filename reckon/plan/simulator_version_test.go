package plan

import "testing"

func TestAGateContinuesFromComparableVersions(t *testing.T) {
	for _, tc := range []struct {
		a, b             int
		keepAlives, want bool
	}{
		{7, 8, false, true}, {8, 7, true, true}, {6, 8, false, true}, {5, 5, true, true},
		{6, 7, true, false}, {5, 8, false, false}, {8, 9, true, true}, {9, 10, false, false},
	} {
		if got := AreSimVersionsComparable(tc.a, tc.b, tc.keepAlives); got != tc.want {
			t.Errorf("%+v: got %t", tc, got)
		}
	}
}
