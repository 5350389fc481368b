package config

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestHeadingInAnEnvironmentFileIsIgnored(t *testing.T) {
	var r reader
	got := r.parseEnvFile(word{"=== Tuning ===\nA=1\n", place{"etcd.env", 1}}, variables{}.lookup, true)
	if assert.NoError(t, r.err, "want A on line 2") {
		if assert.Len(t, got, 1, "want A on line 2") {
			assert.Equal(t, "A", got[0].name, "want A on line 2")
			assert.Equal(t, 2, got[0].place.line, "want A on line 2")
		}
	}
}
