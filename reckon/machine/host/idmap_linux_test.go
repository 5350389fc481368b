package host

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyAFailingIDMapperIsReported(t *testing.T) {
	var warnings strings.Builder
	assert.True(t, runIDMapper(&warnings, "true"), "a working and a missing program: %q", &warnings)
	assert.False(t, runIDMapper(&warnings, "not-installed"), "a working and a missing program: %q", &warnings)
	assert.LessOrEqual(t, warnings.Len(), 0, "a working and a missing program")
	assert.False(t, runIDMapper(&warnings, "sh", "-c", "echo range not allowed >&2; exit 1"),
		"a failing program: %q", &warnings)
	assert.True(t, strings.HasSuffix(warnings.String(), "(exit status 1): range not allowed\n"),
		"a failing program: %q", &warnings)
}
