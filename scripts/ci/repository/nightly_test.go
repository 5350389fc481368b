package repository_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// runNightly runs scripts/nightly with a make whose test-matrix fails, and returns its output and exit status.
func runNightly(t *testing.T, variable string, args ...string) (output string, status int) {
	t.Helper()
	cmd := script(t, "nightly", args...)
	tools := stubs(t, map[string]string{"make": `[ "$1" != test-matrix ]`})
	cmd.Env = append(os.Environ(), "PATH="+tools+":"+os.Getenv("PATH"), "ALL=", "DAY=", "LIMIT=", variable)
	out, _ := cmd.CombinedOutput() // its status is returned
	return string(out), cmd.ProcessState.ExitCode()
}

func nightlyTargets(t *testing.T, variable string) []string {
	t.Helper()
	out, status := runNightly(t, variable, "--dry-run")
	targets := strings.Fields(out)
	require.Zero(t, status, "%s: %q; want 0, and test-matrix before other targets", variable, out)
	require.GreaterOrEqual(t, len(targets), 2, "%s: %q; want 0, and test-matrix before other targets", variable, out)
	require.Equal(t, "test-matrix", targets[0], "%s: %q; want 0, and test-matrix before other targets", variable, out)
	return targets
}

func TestAWeekRunsEveryNightlyTarget(t *testing.T) {
	t.Parallel()
	want := tiersIn(t, "scripts/make/nightly.mk", `(?m)^([a-z0-9-]+):`)
	want = slices.DeleteFunc(want, func(target string) bool { return target == "nightly" })
	want = slices.Sorted(slices.Values(append(want, "test"))) // as root, since CI runs it as a user
	var week []string
	for day := range strings.FieldsSeq("Mon Tue Wed Thu Fri Sat Sun") {
		week = append(week, nightlyTargets(t, "DAY="+day)...)
	}
	if got := slices.Compact(slices.Sorted(slices.Values(week))); !slices.Equal(got, want) {
		t.Errorf("the table in scripts/nightly has\n%s, want the targets of nightly.mk:\n%s", got, want)
	}
	if got := slices.Sorted(slices.Values(nightlyTargets(t, "ALL=1"))); !slices.Equal(got, want) {
		t.Errorf("ALL=1 runs\n%s, want each of these once:\n%s", got, want)
	}
}

func TestNightlyGoesOnAfterAFailure(t *testing.T) {
	t.Parallel()
	out, status := runNightly(t, "ALL=1")
	passed := strings.Count(out, " passed; it printed")
	want := len(nightlyTargets(t, "ALL=1")) - 1
	assert.Equal(t, 1, status, out)
	assert.Equal(t, want, passed, out)
}

func TestNightlyRefusesBadInput(t *testing.T) {
	t.Parallel()
	for _, call := range [][]string{{"DAY=Monday"}, {"ALL=yes"}, {"DAY=Mon", "--shard", "1/2"}} {
		out, status := runNightly(t, call[0], call[1:]...)
		assert.Equal(t, 2, status, "%s: want 2 and one line", call)
		assert.Equal(t, 1, strings.Count(out, "\n"), "%s: want 2 and one line", call)
	}
}

func TestMakeAndTheWorkflowUseTheNightlyScript(t *testing.T) {
	t.Parallel()
	for file, lines := range map[string][]string{
		"scripts/make/nightly.mk": {"\tscripts/nightly\n", " scripts/nightly.yaml\n"},
		".github/workflows/nightly.yml": {
			"$(scripts/nightly --dry-run |", "target: ${{ fromJSON(", " scripts/nightly.yaml\n",
		},
	} {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, line := range lines {
			if !strings.Contains(string(text), line) {
				t.Errorf("%s lacks %q", file, line)
			}
		}
	}
}
