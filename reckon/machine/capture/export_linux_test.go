package capture

import (
	"testing"
	"time"
)

// HoldUntilClose makes the test's captures wait for reports of drops until they are closed, or their rings fill.
func HoldUntilClose(t *testing.T) {
	usual := holdTime
	holdTime = time.Hour
	t.Cleanup(func() { holdTime = usual })
}
