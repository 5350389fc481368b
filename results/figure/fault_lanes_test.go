package figure

import "testing"

func TestRepeatsWithoutRoomForALabelGetAHeading(t *testing.T) {
	for count, want := range map[int]string{1: "", 2: "", 40: "leader, 40 times"} {
		var row []interval
		for i := range count {
			row = append(row, interval{float64(60 * i), float64(60*i + 10), []string{"killed n1", "leader"}})
		}
		if got := unlabelledRepeats(row, float64(60*count)); got != want {
			t.Errorf("%d injections: got the heading %q, want %q", count, got, want)
		}
	}
}
