package twin

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

// The simulator models the built-in etcd, so a new version needs a new comparison with real runs.
func TestStudyCoversBuiltInEtcd(t *testing.T) {
	const study = "docs/studies/twin.md"
	page, err := os.ReadFile(testenv.Path(study))
	require.NoError(t, err)
	measured := regexp.MustCompile(`(?m)^Measured.* with etcd (\S+) on `).FindSubmatch(page)
	if measured == nil {
		t.Fatalf("%s names no version of etcd", study)
	}
	if builtIn := results.ThisVersions()["etcd_built_in"]; string(measured[1]) != builtIn {
		t.Errorf("%s was measured with etcd %s, but %s is built in; run scripts/studies/twin/record DIR, and update it",
			study, measured[1], builtIn)
	}
}
