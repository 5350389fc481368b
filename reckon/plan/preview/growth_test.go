package preview

import (
	"fmt"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

func TestPreviewGrowsWithTheDistinctStates(t *testing.T) {
	allocations := func(states int) float64 {
		var faults script
		for i := range states {
			s := injectionAt(0, 0, overlays(fmt.Sprint("cut ", i), link.Cut([]string{"n1"}, []string{"n2"})))
			s.From = time.Duration(1+i) * 10 * time.Millisecond
			s.To = s.From + 5*time.Millisecond
			faults = append(faults, s)
		}
		p := planOf(t, 3, 1, faults)
		return testing.AllocsPerRun(1, func() {
			if got := len(Of(p)); got != states {
				t.Fatalf("got %d states, want %d", got, states)
			}
		})
	}
	if few, many := allocations(20), allocations(200); many > 12*few {
		t.Errorf("got %v allocations for 200 states and %v for 20, want at most 12 times as many", many, few)
	}
}
