package testenv

import (
	"fmt"
	"testing"
)

func TestOnlyShortLeavesCasesOut(t *testing.T) {
	want := "full [1 2 3] map[a:1 b:2 c:3]"
	if testing.Short() {
		want = "short [1 2] map[a:1]"
	}
	got := fmt.Sprintln(Sized("full", "short"), Few(2, []int{1, 2, 3}), FewKeys(1, map[string]int{"c": 3, "a": 1, "b": 2}))
	if got != want+"\n" {
		t.Errorf("got %q, want %q", got, want)
	}
}
