package matrix

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAStoredMatrixHasTodaysMeaningOfItsFaults(t *testing.T) {
	for faults, want := range map[string]string{
		"lossy latency=5ms":                    "5ms, loss 10%]",
		"[[leader at=2s for=1s, pause at=9s]]": "[kill the leader pause the leader]",
		"leader at=2s for=1s; pause at=+9s":    "write at=12s",
		"leader at=10s; leader at=20s":         "the majority is lost",
		"leader; pause":                        "pause tests nothing",
	} {
		f := mustParse(t, timelineMatrix+faults+"\nrepeats: 3")
		f.Continue(nil)
		cells, err := f.Cells()
		require.NoError(t, err)
		if got := plannedNames(f, cells); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", faults, got, want)
		}
	}
}

// plannedNames returns the names of the first cell's injections, or the refusal.
func plannedNames(f *File, cells []*Cell) string {
	if err := f.Plan(cells); err != nil {
		return err.Error()
	}
	var names []string
	for _, s := range cells[0].Plan().Injections {
		names = append(names, s.Name)
	}
	return fmt.Sprint(names)
}
