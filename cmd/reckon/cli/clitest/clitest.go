// Package clitest has what the tests of cmd/reckon/command and cmd/reckon/e2e share.
package clitest

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/results"
)

// hosts reports whether this machine allows what a run needs. Where it does not, it prints the
// reason; in CI that is an error.
var hosts = sync.OnceValues(func() (bool, error) {
	found, err := launch.ProbeCapabilities("hosts")
	if err != nil {
		return false, err
	}
	for _, f := range found {
		if f.OK || !f.Needed {
			continue
		}
		fmt.Fprintf(os.Stderr, "scripts that run real hosts are skipped: %s: %s\n", f.What, f.Detail)
		if os.Getenv("CI") == "true" {
			return false, fmt.Errorf("CI must be able to run this: %s: %s", f.What, f.Detail)
		}
		return false, nil
	}
	return true, nil
})

// NeedHosts skips the test where this machine does not allow what a run needs; in CI it fails.
func NeedHosts(t *testing.T) {
	t.Helper()
	if ok, err := hosts(); err != nil {
		t.Fatal(err)
	} else if !ok {
		t.Skip("no namespaces here; reckon doctor says why")
	}
}

// SummaryIn returns the summary of the run in dir.
func SummaryIn(t *testing.T, dir string) (s results.Summary) {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(dir, results.SummaryFile))
	require.NoError(t, errors.Join(err, json.Unmarshal(b, &s)))
	return s
}
