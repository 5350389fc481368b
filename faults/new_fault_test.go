package faults_test

import (
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// newFault is the variable that has this test binary register one more fault, of its name.
const newFault = "RECKON_TEST_NEW_FAULT"

func init() {
	if name := os.Getenv(newFault); name != "" {
		reckon.Faults.Register(reckon.Word[reckon.Fault]{
			Name: name, Doc: "is injected, and does nothing", Source: "this test",
			New: func(*pflag.FlagSet) reckon.Fault { return idle{} },
		})
	}
}

type idle struct{}

var _ reckon.Validator = (*idle)(nil)

func (idle) Validate(s reckon.Setting) error {
	if s.Target != "" {
		return errors.New("it has no target")
	}
	return nil
}

var _ reckon.SelfHealing = (*idle)(nil)

func (idle) HealsItself() bool { return true }

func (idle) Strikes(s reckon.Setting, _ *rand.Rand) []reckon.Strike {
	from, to := s.Window(s.Duration/3, 2*s.Duration/3)
	return []reckon.Strike{{From: from, To: to, Name: "do nothing"}}
}

// A user's own fault needs no other file: the table and the transcript of churn,
// which draws it, are written again, and then every test passes that asks something of every fault.
func TestNewFaultNeedsNoOtherFile(t *testing.T) {
	const table = "docs/reference/faults.md"
	dir := copied(t)
	run := func(tests string, args ...string) string {
		cmd := exec.Command(os.Args[0], append([]string{"-test.v", "-test.run", "^(" + tests + ")$"}, args...)...)
		cmd.Dir = filepath.Join(dir, "faults")
		cmd.Env = append(os.Environ(), newFault+"=brand-new")
		out, err := cmd.CombinedOutput()
		if err != nil {
			return string(out)
		}
		for name := range strings.SplitSeq(tests, "|") {
			if !strings.Contains(string(out), "--- PASS: "+name+" ") {
				t.Errorf("%s did not run\n%s", name, out)
			}
		}
		return ""
	}
	const written = "TestDocumentation|TestTranscripts"
	if out := run(written); !strings.Contains(out, "brand-new") {
		t.Errorf("the table lacks a fault, and passes:\n%s", out)
	}
	if out := run(written, "-rewrite", "-update"); out != "" {
		t.Errorf("cannot be written: %s", out)
	}
	const others = "|TestFaultsHealThemselves|TestEveryFaultValidatesItsTarget|TestExampleTimeline"
	if out := run(written + others); out != "" {
		t.Errorf("with a new fault: %s", out)
	}
	changed := func(name string) (added, removed []string) {
		written := filepath.Join(dir, name)
		original := testenv.Path(name)
		return linesBeyond(t, written, original), linesBeyond(t, original, written)
	}
	added, removed := changed(table)
	assert.Empty(t, removed, "the table gains %q and loses %q", added, removed)
	if assert.Len(t, added, 1, "the table gains %q and loses %q", added, removed) {
		assert.Equal(t, "| `brand-new` | is injected, and does nothing |  |", added[0],
			"the table gains %q and loses %q", added, removed)
	}
	names, err := filepath.Glob("testdata/*.txt")
	require.NoError(t, err)
	require.GreaterOrEqual(t, len(names), 20)
	for _, name := range names {
		added, _ := changed("faults/" + name)
		for _, line := range added { // an error lists every fault
			if name != "testdata/churn.txt" && !(strings.Contains(line, "; known: ") && strings.Contains(line, "brand-new, ")) {
				t.Errorf("%s gains %q", name, line)
			}
		}
	}
}

// linesBeyond returns the lines of the one file that the other does not have.
func linesBeyond(t *testing.T, one, other string) (all []string) {
	t.Helper()
	a, err := os.ReadFile(one)
	b, berr := os.ReadFile(other)
	require.NoError(t, err)
	require.NoError(t, berr)
	known := map[string]bool{}
	for line := range strings.Lines(string(b)) {
		known[line] = true
	}
	for line := range strings.Lines(string(a)) {
		if !known[line] {
			all = append(all, strings.TrimSuffix(line, "\n"))
		}
	}
	return all
}
