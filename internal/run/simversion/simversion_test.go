package simversion

import "testing"

func TestRecorded(t *testing.T) {
	cubic := map[string][]string{"congestion-control": {"cubic"}}
	for _, tc := range []struct {
		name     string
		versions map[string]string
		flags    map[string][]string
		want     int
	}{
		{"up to 0bbb9f19", nil, map[string][]string{"rate": {"50"}}, 1},
		{"2df476fc", map[string]string{"system": "simulated"}, cubic, 2},
		{"2df476fc resumes an older matrix", nil, map[string][]string{"congestion-control": {"host"}}, 2},
		{"recorded", map[string]string{"simulator": "3"}, cubic, 3},
		{"a later release", map[string]string{"simulator": "17"}, nil, 17},
	} {
		if got := Recorded(tc.versions, tc.flags); got != tc.want {
			t.Errorf("%s: got %d, want %d", tc.name, got, tc.want)
		}
	}
}
