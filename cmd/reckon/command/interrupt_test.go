package command

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

// holdVariable names a directory. A process that is held there creates the file "held", and then reads the named pipe
// "release" to its end.
const holdVariable = "RECKON_TEST_HOLD"

// The test's binary is also the probe of the machine. It can be held before it begins.
func init() {
	if dir := os.Getenv(holdVariable); dir != "" && os.Args[0] == launch.DoctorRole {
		_ = os.WriteFile(filepath.Join(dir, "held"), []byte("\n"), 0o666) // the test fails without it
		_, _ = os.ReadFile(filepath.Join(dir, "release"))
	}
}

// ctrlC signals the command's process group, as a terminal does.
func ctrlC(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	require.NoError(t, syscall.Kill(-cmd.Process.Pid, syscall.SIGINT))
}

// startInGroup starts the command in a process group of its own, and waits until the file has text.
func startInGroup(t *testing.T, cmd *exec.Cmd, file string) {
	t.Helper()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	require.NoError(t, cmd.Start())
	require.NoError(t, clitest.AwaitMatch(file, `(?s).`))
}

// An interrupted look at the machine says nothing about it, and leaves nothing behind.
func TestInterruptedDoctor(t *testing.T) {
	t.Parallel()
	clitest.NeedHosts(t)
	matrix := []string{"matrix", testenv.Path("examples/matrix.yaml"), "--result-location", "m"}
	for _, args := range [][]string{{"doctor"}, matrix} {
		hold := t.TempDir()
		work := t.TempDir()
		release := filepath.Join(hold, "release")
		require.NoError(t, unix.Mkfifo(release, 0o666))
		var out strings.Builder
		cmd := exec.CommandContext(t.Context(), commandLink(t), args...)
		cmd.Dir = work
		cmd.Stdout = &out
		cmd.Stderr = &out
		cmd.Env = append(os.Environ(), "TMPDIR="+work, holdVariable+"="+hold)
		startInGroup(t, cmd, filepath.Join(hold, "held"))
		ctrlC(t, cmd)
		require.NoError(t, os.WriteFile(release, nil, 0o666))
		wantInterrupted(t, cmd, &out)
		if left, err := os.ReadDir(work); err != nil || len(left) > 0 {
			t.Errorf("%s: got the files %v and %v, want none", args[0], left, err)
		}
	}
}

func TestInterruptWhileTheStoreIsPrepared(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	etcd := filepath.Join(dir, "etcd")
	testenv.WriteProgram(t, etcd, "#!/bin/sh\necho >\"$0.asked\"\nexec sleep 600\n")
	var out strings.Builder
	cmd := exec.CommandContext(t.Context(), commandLink(t), "etcd@"+etcd, "simple", "uniform", "none")
	cmd.Dir = dir
	cmd.Stdout = &out
	cmd.Stderr = &out
	startInGroup(t, cmd, etcd+".asked")
	require.NoError(t, cmd.Process.Signal(os.Interrupt))
	wantInterrupted(t, cmd, &out)
}

func wantInterrupted(t *testing.T, cmd *exec.Cmd, out *strings.Builder) {
	t.Helper()
	const want = "reckon: interrupted\n"
	err := cmd.Wait()
	assert.Equal(t, 4, cmd.ProcessState.ExitCode(), "%v; want exit status 4 and %q", err, want)
	assert.Equal(t, want, out.String(), "%v; want exit status 4 and %q", err, want)
}

// A full pipe holds the command at its first line. It has then made the directory, but has not started the runner.
func TestInterruptBeforeTheRunnerStarts(t *testing.T) {
	t.Parallel()
	clitest.NeedHosts(t)
	output, full, err := os.Pipe()
	require.NoError(t, err)
	defer output.Close()
	size, err := unix.FcntlInt(full.Fd(), unix.F_GETPIPE_SZ, 0)
	_, werr := full.Write(make([]byte, max(size, 0)))
	require.NoError(t, err)
	require.NoError(t, werr)
	dir := filepath.Join(t.TempDir(), "run")
	cmd := exec.CommandContext(t.Context(), commandLink(t), "memory", "simple", "uniform", "none", "--result-location", dir)
	cmd.Env = append(os.Environ(), "RECKON_TEST_FIGURES=svg")
	cmd.Stdout = full
	cmd.Stderr = full
	startInGroup(t, cmd, filepath.Join(dir, results.PlanName))
	full.Close()
	ctrlC(t, cmd)
	out, _ := io.ReadAll(output) // until the command ends
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 4 {
		t.Fatalf("got %v, want exit status 4:\n%s", err, out[size:])
	}
	if s := clitest.SummaryIn(t, dir); !s.Interrupted {
		t.Errorf("got a summary of a whole run, want an interrupted one: %s", s.Answer)
	}
}
