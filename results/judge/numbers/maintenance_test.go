package numbers

import (
	"errors"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func TestFailedMaintenanceIsCounted(t *testing.T) {
	refused := errors.New("refused")
	r := readingOf(Info{}, nil,
		eventAt(1, history.NewCompacted("n1", 2, nil)),
		eventAt(2, history.NewCompacted("n1", 3, refused)),
		eventAt(3, history.NewCompacted("n2", 4, nil)),
		eventAt(4, history.NewDefragmented("n1", time.Second, nil)),
		eventAt(5, history.NewHash("n1", 4, 7)),
		eventAt(6, history.NewHashFailed("n2", refused)),
		eventAt(20, history.NewCompacted("n2", 5, errors.New("context canceled"))),
		eventAt(22, history.NewHash("n1", 5, 7)))
	expect(t, "steps", failedMaintenance(r.record),
		[]results.MaintenanceSteps{{Step: "compaction", Tried: 3, Failed: 1}, {Step: "hash", Tried: 2, Failed: 1}})
}
