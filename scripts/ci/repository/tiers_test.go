package repository_test

import (
	"bytes"
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// tiersIn returns the targets that follow what the pattern matches, in order of name.
func tiersIn(t *testing.T, file, pattern string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	var all []string
	for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(text, -1) {
		all = append(all, strings.Fields(strings.ReplaceAll(string(m[1]), "-- ", ""))...)
	}
	slices.Sort(all)
	return all
}

// The jobs on GitHub run both lists of .ci/run, each tier once, and make help-all names them all.
func TestWorkflowsRunEveryTier(t *testing.T) {
	t.Parallel()
	tiers := tiersIn(t, ".ci/run", `(?m)^\ttiers\+?=\(([a-z].*|--.*)\)$`)
	jobs := tiersIn(t, ".github/workflows/ci.yml", `(?m)\.ci/run (.*)$`)
	jobs = slices.DeleteFunc(jobs, func(tier string) bool { return tier == "test-kubernetes" }) // compiling Kubernetes takes too long for the one machine
	assert.True(t, slices.Equal(tiers, jobs), ".ci/run runs\n%s, and ci.yml\n%s", tiers, jobs)
	assert.GreaterOrEqual(t, len(tiers), 10, ".ci/run runs\n%s, and ci.yml\n%s", tiers, jobs)
	help, err := exec.Command("make", "help-all").Output()
	require.NoError(t, err)
	for _, tier := range tiers {
		if !bytes.Contains(help, []byte("make "+tier+" ")) {
			t.Errorf("make help-all: got no line for %s, want one for every tier", tier)
		}
	}
}

func TestEveryTestTargetIsScheduled(t *testing.T) {
	t.Parallel()
	const command = `(?m)run: .*(?:make|\.ci/run) (.*)$`
	scheduled := slices.Concat(
		tiersIn(t, ".github/workflows/ci.yml", command),
		tiersIn(t, ".github/workflows/extended.yml", command),
		tiersIn(t, "scripts/make/nightly.mk", `(?m)^(test-\S+):`), // another test expects a day for each
		[]string{"test-zoo"}, // run by hand
	)
	files, err := filepath.Glob("scripts/make/*.mk")
	require.NoError(t, err, "want those of make")
	require.NotEmpty(t, files, "want those of make")
	for _, file := range append(files, "Makefile") {
		for _, target := range tiersIn(t, file, `(?m)^(test-\S+):.*## `) {
			if !slices.Contains(scheduled, target) {
				t.Errorf("%s: nothing runs %s; want it in ci.yml, extended.yml or the nightly", file, target)
			}
		}
	}
}

// A tier that fails keeps no other from running, and the table, the last line and the status tell of it; so they do of one
// that does not end.
func TestTiersSumUp(t *testing.T) {
	t.Parallel()
	tools := stubs(t, map[string]string{"make": `echo "this is $1"
case $1 in
bad) exit 2 ;;
hangs) exec sleep 600 ;;
esac`})
	for _, c := range []struct {
		limit, tiers, last string
		status             int
		rows               []string
	}{
		{"10", "one -- two", "2 passed, 0 failed", 0, []string{`one +passed +0\.\d`, `two +passed +0\.\d`}},
		{"10", "bad one -- two", "2 passed, 1 failed", 1, []string{`bad +FAILED +0\.\d`, `one +passed +0\.\d`, `two +passed +0\.\d`}},
		{"10", "one -- bad two", "2 passed, 1 failed", 1, []string{`one +passed +0\.\d`, `bad +FAILED +0\.\d`, `two +passed +0\.\d`}},
		{"10", "one -- -- bad", "1 passed, 1 failed", 1, []string{`one +passed +0\.\d`, `bad +FAILED +0\.\d`}},
		{"0.02", "hangs", "0 passed, 1 failed", 1, []string{`hangs +OUT OF TIME`}},
	} {
		cmd := script(t, "ci/tiers", strings.Fields(c.tiers)...)
		cmd.Env = append(os.Environ(), "PATH="+tools+":"+os.Getenv("PATH"), "LIMIT="+c.limit, "LEFT_OUT=")
		out, _ := cmd.CombinedOutput() // its status is below
		text := strings.TrimSpace(string(out))
		got := cmd.ProcessState.ExitCode()
		assert.Equal(t, c.status, got, "%s: want %d, and %q as the last line:\n%s", c.tiers, c.status, c.last, text)
		assert.True(t, strings.HasSuffix(text, "\n"+c.last),
			"%s: exit status %d, want %d, and %q as the last line:\n%s", c.tiers, got, c.status, c.last, text)
		for _, row := range c.rows {
			tier, _, _ := strings.Cut(row, " ")
			assert.Regexp(t, `(?m)^`+row, text,
				"%s: there is no row %q, or not what the tier printed:\n%s", c.tiers, row, text)
			assert.Contains(t, text, "this is "+tier,
				"%s: there is no row %q, or not what the tier printed:\n%s", c.tiers, row, text)
			repeated := strings.Contains(text, "The last lines of "+tier+":\nthis is "+tier)
			if want := tier == "bad"; repeated != want {
				t.Errorf("%s: the last lines of %s are repeated: %t, want %t:\n%s", c.tiers, tier, repeated, want, text)
			}
		}
	}
}

func TestQuietTiersBeginWhenTheOthersHaveEnded(t *testing.T) {
	t.Parallel()
	// The tier slow ends only after the script has reported the end of quick, which quiet would otherwise follow.
	tools := stubs(t, map[string]string{"make": `[ "$1" = slow ] || exit 0
timeout 60 sh -c 'until [ -e "$0" ]; do sleep 0.05; done' "$(dirname "$GOTESTSUM_JSONFILE")/quick.result"`})
	cmd := script(t, "ci/tiers", "quick", "--", "slow", "--", "quiet")
	cmd.Env = append(os.Environ(), "PATH="+tools+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	if !regexp.MustCompile(`(?s)quick passed.*slow passed.*make quiet`).Match(out) {
		t.Errorf("got\n%s\nwant quick and slow to end before quiet begins", out)
	}
}

func TestTiersKeepTheTimeOfEachTest(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("jq"); err != nil {
		testenv.Skip(t, err)
	}
	tools := stubs(t, map[string]string{"make": `[ "$1" = lint ] || cat >"$GOTESTSUM_JSONFILE" <<END
{"Action":"run","Package":"p","Test":"TestQuick"}
{"Action":"pass","Package":"p","Test":"TestQuick","Elapsed":2.5}
{"Action":"fail","Package":"p","Test":"TestSlow","Elapsed":10}
{"Action":"fail","Package":"p","Elapsed":13}
{"Action":"pass","Package":"cut off by the lim
END`})
	times := filepath.Join(t.TempDir(), "times.tsv")
	cmd := script(t, "ci/tiers", "real", "--", "lint")
	cmd.Env = append(os.Environ(), "PATH="+tools+":"+os.Getenv("PATH"), "TIMES="+times)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	const want = "10\treal\tp\tTestSlow\n2.5\treal\tp\tTestQuick\n"
	if got, err := os.ReadFile(times); string(got) != want {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

// A job outlasts the limit of .ci/run, which then prints the output of the tier that hangs.
func TestJobsOutlastTheirTiers(t *testing.T) {
	t.Parallel()
	minutes := func(text, pattern string) (n int) {
		if m := regexp.MustCompile(pattern).FindStringSubmatch(text); m != nil {
			n, _ = strconv.Atoi(m[1]) // it matched digits
		}
		return n
	}
	defaultLimit := minutes(strings.Join(tiersIn(t, ".ci/run", `LIMIT:\D+(\d+)`), " "), `(\d+)`)
	for _, name := range []string{"ci.yml", "nightly.yml", "extended.yml"} {
		text, err := os.ReadFile(".github/workflows/" + name)
		require.NoError(t, err)
		for _, job := range strings.Split(string(text), "runs-on:")[1:] {
			limit := cmp.Or(minutes(job, `LIMIT: (\d+)`), defaultLimit)
			timeout := minutes(job, `timeout-minutes: (\d+)`)
			if strings.Contains(job, ".ci/run ") && timeout < limit+5 {
				t.Errorf("%s: a job ends after %d minutes, and its tiers after %d", name, timeout, limit)
			}
			for _, command := range regexp.MustCompile(`sudo .*\.ci/run .*`).FindAllString(job, -1) {
				if limit != defaultLimit && !strings.Contains(command, `"LIMIT=$LIMIT"`) {
					t.Errorf("%s: got %q, want LIMIT passed by name, as sudo drops it", name, command)
				}
			}
		}
	}
}
