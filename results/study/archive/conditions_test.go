package archive

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
)

// A baseline needs the first leader of an older run, of which only the summary may be left.
func TestOlderSummaryHasItsFirstLeader(t *testing.T) {
	const leaders = `"leaders": {"changes": 1, "list": [{"at_s": -1, "node": "n2"}, {"at_s": 4, "node": "n3"}]}`
	for summary, want := range map[string]string{
		`{"definitions": 8, "setup": {}, ` + leaders + `}`: "n2",
		`{"definitions": 9, "setup": {}, ` + leaders + `}`: "", // its system has no leader
		`{"definitions": 2, ` + leaders + `}`:              "",
	} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, results.PlanName), []byte("{}"), 0o666))
		require.NoError(t, os.WriteFile(filepath.Join(dir, results.SummaryFile), []byte(summary), 0o666))
		r, err := Read(dir)
		got := r.Conditions().FirstLeader
		assert.NoError(t, err, summary)
		assert.Equal(t, want, got, summary)
		assert.Equal(t, 1, r.Summary.Leaders.Changes, summary)
	}
}
