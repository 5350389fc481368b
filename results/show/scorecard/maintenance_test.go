package scorecard

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestFailedMaintenanceHasARow(t *testing.T) {
	s := results.Summary{FailedMaintenance: []results.MaintenanceSteps{{Step: "compaction", Tried: 10, Failed: 9}}}
	want := Row{Label: "maintenance", Value: "9 of 10", Detail: "compaction steps failed"}
	if rows := Of(s).Rows; !slices.Contains(rows, want) {
		t.Errorf("got %v, want %v among them", rows, want)
	}
}
