package scorecard

import (
	"fmt"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestLostWritesSayWhoWroteThem(t *testing.T) {
	for preload, want := range map[int]string{0: "", 100: "the preload wrote 100, the load 23"} {
		var s results.Summary
		s.Stages.Preload.Writes = preload
		s.Stages.Load.Writes = 25
		s.Stages.Load.Idle = 2
		s.Findings.Lost = &results.LostWrites{Of: preload + 23}
		if got := lostWriteRows(run{Summary: &s})[0].Detail; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCopiesAreNamedOnlyIfThereAreAny(t *testing.T) {
	for _, copied := range []bool{false, true} {
		s := results.Summary{Kibishii: &results.Kibishii{Damaged: []results.DamagedPath{{}, {Copied: copied}}}}
		if rows := fmt.Sprint(workerRows(run{Summary: &s})); strings.Contains(rows, "scratch/damaged") != copied {
			t.Errorf("copied is %v: got the rows %s", copied, rows)
		}
	}
}
