package lab

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// binary returns reckon's own, which make test-lab builds.
func binary(t *testing.T) string {
	testenv.NeedExhaustive(t, "test-lab")
	return testenv.Path("bin/reckon")
}

// run runs a short plan in the machine, and returns its directory.
func run(t *testing.T, seed string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "run")
	cmd := exec.Command(binary(t), "lab", "etcd", "simple", "uniform", "leader", "--duration=3s", "--rate=20", "--seed="+seed, "--result-location="+dir)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return dir
}

// The lab's CPU is never busy with other work. The fault is long, so that most of its writes follow the election.
func TestFailoverHasLittleExcess(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "run")
	for _, args := range [][]string{
		{
			"lab", "etcd", "simple", "uniform", "leader", "--seed=1", "--rate=20", "--duration=15s", "--fault-at=2s",
			"--fault-for=9s", "--result-location=" + dir,
		},
		{
			"check", dir, "--threshold=excess before < 10ms", "--threshold=excess during < 10ms",
			"--threshold=excess after < 10ms",
		},
	} {
		out, err := exec.Command(binary(t), args...).CombinedOutput()
		t.Logf("%s", out)
		require.NoError(t, err)
	}
}

// differing returns the files that two directories do not both have with the same bytes. It compares
// the files themselves, not the digests that reckon writes.
func differing(t *testing.T, a, b string) (names []string) {
	t.Helper()
	read := func(dir string) map[string][]byte {
		_, files, err := digest(dir)
		require.NoError(t, err)
		contents := map[string][]byte{}
		for name := range files {
			contents[name], err = os.ReadFile(filepath.Join(dir, name))
			require.NoError(t, err)
		}
		return contents
	}
	left := read(a)
	right := read(b)
	all := maps.Clone(left)
	maps.Copy(all, right)
	for name := range all {
		_, here := left[name]
		_, there := right[name]
		if !here || !there || !bytes.Equal(left[name], right[name]) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// One seed gives the same run twice, in every byte of every file, though the host is busier the second
// time; another seed gives another. Stopping a run and asking questions changes nothing of it.
func TestSeedRepeats(t *testing.T) {
	first := run(t, "1")
	var idle atomic.Bool
	for range 2 {
		go func() {
			for !idle.Load() {
				runtime.Gosched()
			}
		}()
	}
	again := run(t, "1")
	idle.Store(true)
	if names := differing(t, first, again); len(names) > 0 {
		t.Errorf("the same seed gave other files: %q", names)
	}
	if _, err := os.Stat(filepath.Join(first, consoleName)); err != nil {
		t.Error(err)
	}
	names := differing(t, first, run(t, "2"))
	assert.Contains(t, names, "ops.jsonl", "another seed gave the same operations and events; only these differ")
	assert.Contains(t, names, "events.jsonl", "another seed gave the same operations and events; only these differ")
	asked := filepath.Join(t.TempDir(), "asked")
	cmd := exec.Command(binary(t), "lab", "replay", first, "--break-at=struck", "--result-location="+asked)
	cmd.Stdin = strings.NewReader("ps\nlog n1 1\nn2 ip -o address\nstep 20ms\nlinks\n")
	out, err := cmd.CombinedOutput()
	for _, want := range []string{"reckon-run", `"msg":`, "10.1.0.2/", "== c1"} {
		if !bytes.Contains(out, []byte(want)) {
			t.Errorf("the stopped machine did not answer %q: %v\n%s", want, err, out)
		}
	}
	if names := differing(t, first, asked); len(names) > 0 {
		t.Errorf("being stopped and asked changed the run: %q", names)
	}
}
