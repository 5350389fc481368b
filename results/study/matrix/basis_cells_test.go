package matrix

import "testing"

func TestStoredCellsMustBeInTheirPlaces(t *testing.T) {
	const text = basisHead + "fault: none\nflags: {rate: [10, 20, 30]}"
	for _, tc := range []struct {
		name                 string
		stored, place, total int
		want                 bool
	}{
		{"the first", 1, 1, 3, true},
		{"the last", 3, 3, 3, true},
		{"another place", 2, 3, 3, false},
		{"before the first", 1, 0, 3, false},
		{"after the last", 3, 4, 3, false},
		{"the file has more cells", 1, 1, 2, false},
		{"the file has fewer cells", 3, 4, 4, false},
	} {
		cells, _ := begin(t, text)
		stored := cells[tc.stored-1]
		stored.Number = tc.place
		if got := mustParse(t, text).cellsAround([]*Cell{stored}, tc.total) != nil; got != tc.want {
			t.Errorf("%s: got cells: %v, want %v", tc.name, got, tc.want)
		}
	}
}
