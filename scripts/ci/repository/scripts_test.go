package repository_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// script returns the command that runs a script. It stats the script and the shared functions, so that go test
// discards its cached results when either changes.
func script(t *testing.T, name string, args ...string) *exec.Cmd {
	t.Helper()
	for _, path := range []string{"scripts/" + name, "scripts/ci/lib.sh"} {
		_, err := os.Stat(path)
		require.NoError(t, err)
	}
	return exec.Command("scripts/"+name, args...)
}

// Where a script finds no Slurm, no Docker engine or no debootstrap it says so and is skipped; in CI it fails.
func TestScriptsSkipNothingInCI(t *testing.T) {
	t.Parallel()
	tools := t.TempDir() // without any of Slurm's
	for _, name := range []string{"bash", "dirname"} {
		path, err := exec.LookPath(name)
		require.NoError(t, err)
		require.NoError(t, os.Symlink(path, filepath.Join(tools, name)))
	}
	for name, missing := range map[string]string{
		"test-slurm":        "not tested: there is no ",
		"test-packages":     "not tested: there is no ",
		"test-kibishii":     "not tested: no Docker engine answers",
		"test-image":        "not tested: no Docker engine answers",
		"test-docker-build": "not tested: no Docker engine answers",
	} {
		for ci, want := range map[string]int{"": 0, "true": 1} {
			cmd := script(t, "ci/"+name)
			cmd.Env = []string{"PATH=" + tools, "CI=" + ci, "DOCKER=" + filepath.Join(tools, "docker")}
			out, _ := cmd.CombinedOutput() // its status is below
			got := cmd.ProcessState.ExitCode()
			assert.Equal(t, want, got, "%s with CI=%s", name, ci)
			assert.Contains(t, string(out), missing, "%s with CI=%s", name, ci)
		}
	}
}

// stubs returns a directory with shell scripts of these names.
func stubs(t *testing.T, scripts map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range scripts {
		testenv.WriteProgram(t, filepath.Join(dir, name), "#!/bin/sh\n"+text+"\n")
	}
	return dir
}

// sudoStub accepts no option and keeps no variable. It logs its arguments beside itself.
const sudoStub = `echo "$*" >>"$0.log"; exec env -i PATH=/usr/bin:/bin USER=root ROOT=yes "$@"`

func TestRunPassesItsEnvironmentThroughSudo(t *testing.T) {
	const secret = "it's \"$secret\"\n`id` \\"
	tools := stubs(t, map[string]string{
		"reckon": `[ "$1" != doctor ] && printf '%s|' "$ROOT" "$USER" "$TOKEN" "$PATH" "$TMPDIR" "$@"`,
		"id":     "echo 1000", "sudo": sudoStub,
	})
	temporary := t.TempDir()
	path := tools + ":" + os.Getenv("PATH")
	cmd := script(t, "run", filepath.Join(tools, "reckon"), "two words", "")
	cmd.Env = []string{"PATH=" + path, "USER=ann", "TOKEN=" + secret, "TMPDIR=" + temporary}
	want := strings.Join([]string{"yes", "root", secret, path, temporary, "two words", "", ""}, "|")
	out, err := cmd.CombinedOutput()
	assert.NoError(t, err)
	assert.Equal(t, want, string(out))
	log, err := os.ReadFile(filepath.Join(tools, "sudo.log"))
	assert.NoError(t, err, "arguments of sudo: want no value of a variable")
	assert.NotContains(t, string(log), "secret", "arguments of sudo: want no value of a variable")
	left, err := os.ReadDir(temporary)
	assert.NoError(t, err, "temporary files")
	assert.Empty(t, left, "temporary files")
}

// Where /bin/sh is bash, it cannot assign some variables that users export, as they do for Compose.
func TestRunLeavesOutReadOnlyVariables(t *testing.T) {
	tools := stubs(t, map[string]string{
		"reckon": `[ "$1" != doctor ] && echo ran`, "id": "echo 1000",
		"sudo": `[ "$1" = true ] || { shift; exec env -i bash --posix "$@"; }`,
	})
	for _, name := range []string{"UID", "EUID", "PPID"} {
		cmd := script(t, "run", filepath.Join(tools, "reckon"), "leader")
		cmd.Env = []string{"PATH=" + tools + ":" + os.Getenv("PATH"), name + "=1000"}
		out, err := cmd.CombinedOutput()
		assert.NoError(t, err, "with %s: want that reckon runs", name)
		assert.Equal(t, "ran\n", string(out), "with %s: want that reckon runs", name)
	}
}

// scripts/run has sudo start what an ordinary user may not do: everything, or only the run that reckon refuses.
func TestRunUsesSudoIfNecessary(t *testing.T) {
	const reckon = `case $1 in
doctor) exit "${DOCTOR:-0}" ;;
power-cut) [ -n "$ROOT" ] || exec "$RECKON_AS_ROOT" "$0" "$@" ;;
esac
echo "$*${ROOT:+ as root}"`
	tools := stubs(t, map[string]string{
		"reckon": reckon, "id": "echo ${USER_ID:-1000}", "sudo": sudoStub,
	})
	for _, c := range []struct{ environment, fault, want string }{
		{"", "leader", "leader\n"},
		{"", "power-cut", "power-cut as root\n"},
		{"DOCTOR=2", "leader", "leader as root\n"},
		{"USER_ID=0", "leader", "leader\n"},
	} {
		cmd := script(t, "run", filepath.Join(tools, "reckon"), c.fault)
		cmd.Env = []string{"PATH=" + tools + ":" + os.Getenv("PATH"), c.environment}
		out, err := cmd.CombinedOutput()
		assert.NoError(t, err, "c.environment %s, c.fault %s", c.environment, c.fault)
		assert.Equal(t, c.want, string(out), "c.environment %s, c.fault %s", c.environment, c.fault)
	}
}

// A fuzz target that is not there is no pass.
func TestFuzzWantsTargets(t *testing.T) {
	for name, c := range map[string]struct{ sorted, want string }{
		"mistyped": {`echo "a_test.go:func FuzzRecord"`, "there is no fuzz target FuzzRecrd; there are FuzzRecord\n"},
		"none":     {"true", "no fuzz target is found\n"},
	} {
		cmd := script(t, "ci/fuzz", "FuzzRecrd")
		cmd.Env = []string{"PATH=" + stubs(t, map[string]string{"sort": "cat >/dev/null; " + c.sorted}) + ":" + os.Getenv("PATH"), "GO=true"}
		out, err := cmd.CombinedOutput()
		assert.Equal(t, 1, cmd.ProcessState.ExitCode(), "%s: %v", name, err)
		assert.Equal(t, c.want, string(out), "%s: %v", name, err)
	}
}

// The script runs only real fuzz targets, and they fit into the nightly job.
func TestFuzzFitsTheNight(t *testing.T) {
	cmd := script(t, "ci/fuzz")
	cmd.Env = append(os.Environ(), "FUZZTIME=", "GO="+stubs(t, map[string]string{"go": `echo "execs: 1 $*"`})+"/go")
	out, err := cmd.Output()
	require.NoError(t, err)
	var total time.Duration
	for _, m := range regexp.MustCompile(`(?m)-fuzztime (\S+) .* (\S+)$`).FindAllStringSubmatch(string(out), -1) {
		each, err := time.ParseDuration(m[1])
		if err != nil || m[2] == "./scripts/ci/repository" { // which only has a target's name in a string
			t.Errorf("%s: %v", m[0], err)
		}
		total += each
	}
	assert.GreaterOrEqual(t, total, 2*time.Hour, "want nearly three hours")
	assert.LessOrEqual(t, total, 3*time.Hour, "want nearly three hours")
}

// The manual of a release offered this path.
func TestLabKeepsItsPath(t *testing.T) {
	out, err := script(t, "lab", "-h").CombinedOutput()
	assert.NoError(t, err)
	assert.Contains(t, string(out), "--seed N")
}

// make test-real finds its tests in Go files, so no tier would run what a script itself skips with -short.
func TestNoScriptAsksForShort(t *testing.T) {
	for _, name := range tracked(t) {
		if !strings.HasSuffix(name, ".txtar") {
			continue
		}
		text, err := os.ReadFile(name)
		assert.NoError(t, err,
			"%s has the condition short, or cannot be read (%v); move the slow part to a long test", name, err)
		assert.NotContains(t, string(text), "short]",
			"%s has the condition short, or cannot be read (%v); move the slow part to a long test", name, err)
	}
}
