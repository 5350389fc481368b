package matrix

import (
	"fmt"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
)

func TestAStoredMatrixKeepsTheMeaningOfItsFaults(t *testing.T) {
	for _, tc := range []struct{ faults, want, wantStored string }{
		{"lossy latency=5ms", "5ms, loss 10%]", "5ms]"},
		{"[[leader at=2s for=1s, pause at=9s]]", "[kill the leader pause the leader]", "[pause the leader]"},
		{"leader at=2s for=1s; pause at=+9s", "write at=12s", "[kill the leader pause the leader]"},
		{"leader at=10s; leader at=20s", "the majority is lost", "[kill the leader kill the leader]"},
		{"leader; pause", "pause tests nothing", "[kill the leader pause the leader]"},
	} {
		for isStored, want := range map[bool]string{false: tc.want, true: tc.wantStored} {
			f := mustParse(t, timelineMatrix+tc.faults+"\nrepeats: 3")
			if isStored {
				_, basis := begin(t, basisHead+"fault: none", nil)
				delete(basis.Defaults["run"], reckon.PlanVersionFlag)
				f.Continue(basis, nil, 0)
			}
			cells, err := f.Cells()
			must(t, err)
			if got := plannedNames(f, cells); !strings.Contains(got, want) {
				t.Errorf("%s, stored %t: got %s, want %s", tc.faults, isStored, got, want)
			}
		}
	}
}

// plannedNames returns the names of the first cell's injections, or the refusal.
func plannedNames(f *File, cells []*Cell) string {
	if err := f.Plan(cells); err != nil {
		return err.Error()
	}
	var names []string
	for _, s := range cells[0].Plan().Strikes {
		names = append(names, s.Name)
	}
	return fmt.Sprint(names)
}
