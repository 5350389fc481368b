package index

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
)

func TestAStoredNightKeepsItsStatus(t *testing.T) {
	for stored, want := range map[string]results.Status{
		`{"fail_on_regression": true, "unusable": ["outage"]}`:         results.StatusValid, // up to efff503f
		`{"fail_on_regression": true, "unusable_history": ["outage"]}`: results.StatusUnknown,
	} {
		var b Baseline
		err := json.Unmarshal([]byte(stored), &b)
		assert.NoError(t, err, stored)
		assert.Equal(t, want, b.Status(), stored)
	}
}
