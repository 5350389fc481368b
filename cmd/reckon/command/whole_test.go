package command

import (
	"fmt"
	"hash/crc32"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// scriptIn returns a command that runs the script in dir.
func scriptIn(dir, script string) *exec.Cmd {
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "RECKON_TEST_FIGURES=svg")
	return cmd
}

func mustRunScript(t *testing.T, dir, script string) {
	t.Helper()
	out, err := scriptIn(dir, script).CombinedOutput()
	require.NoError(t, err, "%s: %v\n%s", script, err, out)
}

// checksums returns a checksum of each file below dir, and 0 for each directory.
func checksums(t *testing.T, dir string) map[string]uint32 {
	sums := map[string]uint32{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if sums[name] = 0; err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		sums[name] = crc32.ChecksumIEEE(content)
		return err
	})
	require.NoError(t, err)
	return sums
}

func TestStoppedCommandsLeaveAllOrNothing(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	mustRunScript(t, root, `mkdir given; cd given
		echo '{system: etcd, topology: simple, workload: uniform, fault: none, repeats: 2, reports: on-demand,
			flags: {duration: 5s}}' >m.yaml
		for i in 1 2; do reckon matrix m.yaml --simulate --shard $i/2 --result-location runs/s$i; done
		reckon simulate etcd simple uniform none --duration 5s --record-only --result-location recorded`)
	stops := 12
	if testing.Short() {
		stops = 3
	}
	random := rand.New(rand.NewPCG(1, 2))
	for _, command := range testenv.Few(2, []string{
		"merge runs/s1 runs/s2 --output new/all", "site runs --records --output public", "export recorded -o ops.csv",
		"check recorded", "report runs/s1/cells/*",
	}) {
		work := filepath.Join(root, "work")
		reset := func() { mustRunScript(t, root, "rm -rf work; cp -a given work") }
		reset()
		before := checksums(t, work)
		began := time.Now()
		mustRunScript(t, work, "reckon "+command)
		took := time.Since(began)
		after := checksums(t, work)
		wantAllOrNothing := func(how string, got map[string]uint32) {
			if !maps.Equal(got, before) && !maps.Equal(got, after) {
				t.Errorf("%s, %s: (-whole, +got):\n%s", command, how, cmp.Diff(after, got))
			}
		}
		makesOutput := strings.Contains(command, " -")
		for i := range stops {
			reset()
			signal := []syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGKILL}[i%3]
			if signal == syscall.SIGKILL && !makesOutput { // replacing a run's files takes several renames
				signal = syscall.SIGHUP
			}
			delay := time.Duration(random.Float64() * float64(took))
			stopAfter(t, scriptIn(work, "exec reckon "+command), delay, signal)
			got := checksums(t, work)
			if signal == syscall.SIGKILL {
				isLeftover := func(name string, _ uint32) bool { return strings.Contains(name, ".new-") }
				maps.DeleteFunc(got, isLeftover)
				if _, isWhole := got["new/all"]; !isWhole {
					delete(got, "new")
				}
			}
			wantAllOrNothing(fmt.Sprint(signal, " after ", delay), got)
			if maps.Equal(got, before) && signal == syscall.SIGKILL {
				mustRunScript(t, work, "reckon "+command)
				wantAllOrNothing("repeated", checksums(t, work))
			}
		}
		for _, blocks := range []int{0, 40} { // a limit on the size of files stands in for a full disk
			reset()
			full := scriptIn(work, fmt.Sprintf("trap '' XFSZ; ulimit -f %d; exec reckon %s", blocks, command))
			out, _ := full.CombinedOutput() // its status is below
			wantAllOrNothing("on a full disk", checksums(t, work))
			if got := full.ProcessState.ExitCode(); got != 3 {
				t.Errorf("%s, on a full disk: got status %d, want 3\n%s", command, got, out)
			}
		}
	}
}

// stopAfter starts the command, sends it the signal after the delay, and waits for its end.
func stopAfter(t *testing.T, cmd *exec.Cmd, delay time.Duration, signal syscall.Signal) {
	require.NoError(t, cmd.Start())
	defer time.AfterFunc(delay, func() { _ = cmd.Process.Signal(signal) }).Stop() // it may have ended
	_ = cmd.Wait()                                                                // any status will do
}
