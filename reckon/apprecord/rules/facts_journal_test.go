package rules

import (
	"fmt"
	"testing"
)

func TestLaneKeepsItsFirstAndLastEvents(t *testing.T) {
	for count, want := range map[int]string{8: "0,1,2,3,4,5,6,7,", 100: "0,1,2,93 events left out,96,97,98,99,"} {
		l := new(lane)
		got := ""
		for i := range count {
			l.add(0, fmt.Sprint(i))
		}
		for _, e := range l.evidence() {
			got += e.Text + ","
		}
		if got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
