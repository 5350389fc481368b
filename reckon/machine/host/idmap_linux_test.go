package host

import (
	"strings"
	"testing"
)

func TestOnlyAFailingIDMapperIsReported(t *testing.T) {
	var warnings strings.Builder
	if !runIDMapper(&warnings, "true") || runIDMapper(&warnings, "not-installed") || warnings.Len() > 0 {
		t.Errorf("a working and a missing program: %q", &warnings)
	}
	if runIDMapper(&warnings, "sh", "-c", "echo range not allowed >&2; exit 1") ||
		!strings.HasSuffix(warnings.String(), "(exit status 1): range not allowed\n") {
		t.Errorf("a failing program: %q", &warnings)
	}
}
