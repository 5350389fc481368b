package reckontest

import (
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
)

// A recorder is a listener that keeps the test's output.
type recorder struct {
	*listener
	out io.Writer
}

func (r recorder) Output() io.Writer { return r.out }

func TestTheSimulatorsCommandsDecideATest(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("TMPDIR", t.TempDir()) // failed runs are kept
	t.Setenv("RECKON_TEST_FIGURES", "svg")
	const scenario = "cluster: {members: 3, election-timeout: 200ms}\nlasts: 1s\nload: {rate: 20, writes: 1, keys: 2}\n"
	files := map[string]string{"holds.yaml": scenario, "misses.yaml": scenario + "finds: durable\n"}
	for name, text := range files {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	}
	const (
		rest   = " simple uniform none --duration 2s --rate 50 --link-delay 20ms "
		honest = "memory" + rest
		liar   = "memory-liar" + rest + "--lie-rate 50% --seed 1 "
	)
	for _, tc := range []struct{ line, failure, output string }{
		{"scenario holds.yaml", "", "holds"},
		{"scenario holds.yaml misses.yaml", "exit status 1", "durable is not violated"},
		{"scenario misses.yaml --break-at 0.5s", "exit status 1", "n1 +running"},
		{"scenario absent.yaml", "no such file", ""},
		{"scenario", "requires at least 1", ""},
		{"scenario --help", "help requested", ""},
		{"trials --runs 1 --duration 2s", "", ""},
		{honest + "--runs 3", "", "3 valid"},
		{honest + "--runs 0", "at least 1", ""},
		{honest + "--runs 2 --threshold p50<30ms", "exit status 1", "2 missed"},
		{honest + "--runs 2 --break-at 1s", "cannot be combined", ""},
		{honest + "--break-at 1s --threshold p50<30ms", "is not met", "n1 +running"},
		{honest + "--break-at noon", "unknown point", ""},
		{honest + "--replay 1:abc@v1", "another run", ""},
		{liar + "--runs 2 --break", "exit status 1", "seed 1: invalid"},
	} {
		var out strings.Builder
		var s results.Summary
		got := heard(t, func(l *listener) { s = Test(recorder{l, &out}, "simulate "+tc.line) })
		passed := got == "" && s.Verdict == results.StatusValid
		assert.Equal(t, tc.failure == "", passed, tc.line)
		assert.Contains(t, got, tc.failure, tc.line)
		if !regexp.MustCompile(tc.output).MatchString(out.String()) {
			t.Errorf("%s: the output lacks %q:\n%s", tc.line, tc.output, &out)
		}
	}
	if left, err := os.ReadDir("."); len(left) != len(files) {
		t.Errorf("the test's directory has %v (%v), want only its scenarios", left, err)
	}
	got := heard(t, func(l *listener) { Holds(l, "durable", 1, "simulate scenario holds.yaml") })
	if want := "Holds chooses the seeds"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAScheduleReplacesTheFaultArgument(t *testing.T) {
	r, err := planOf([]string{"etcd", "simple", "uniform", "--faults", "leader at=1s for=1s; pause at=9s for=1s"})
	require.NoError(t, err)
	if got := len(r.Injections); got != 2 {
		t.Errorf("got %d injections, want 2", got)
	}
}
