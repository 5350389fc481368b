package e2e_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// A privateCase is one way in which a command gets private data, and ends.
type privateCase struct{ command, source, place, ending string }

// privateCases returns a case for each early ending, or all combinations in an exhaustive test.
func privateCases() []privateCase {
	all := []privateCase{{"drill", "app", "scratch", "two-interrupts"}, {"run", "app", "scratch", "full-disk"}}
	if !testenv.Exhaustive() {
		return append(all, []privateCase{
			{"matrix", "app", "work-dir", "interrupt"},
			{"matrix", "snapshot", "node-dirs", "two-interrupts"},
			{"matrix", "app", "node-dirs+work-dir", "kill"},
		}...)
	}
	for _, source := range []string{"snapshot", "app"} {
		for _, place := range []string{"scratch", "node-dirs", "work-dir", "node-dirs+work-dir"} {
			for _, ending := range []string{"normal", "interrupt", "two-interrupts", "full-disk", "kill"} {
				all = append(all, privateCase{"matrix", source, place, ending})
			}
		}
		all = append(all,
			privateCase{"run", source, "node-dirs", "two-interrupts"},
			privateCase{"repeats", source, "node-dirs", "kill"})
	}
	return all
}

// Each case waits until a node has the secret on its disk, ends the command, and searches all that it could write to.
func TestPrivateDataIsRemovedHoweverARunEnds(t *testing.T) {
	needHosts(t)
	t.Parallel()
	snapshot, _ := secretSnapshot(t, 1)
	sources := map[string][2]string{"snapshot": {"from-snapshot", snapshot}, "app": {"app", secretApp(t)}}
	for _, c := range privateCases() {
		t.Run(strings.Join([]string{c.command, c.source, c.place, c.ending}, ","), func(t *testing.T) {
			t.Parallel()
			root := t.TempDir()
			for _, dir := range []string{"results", "nodes", "work"} {
				require.NoError(t, os.Mkdir(filepath.Join(root, dir), 0o777))
			}
			output := c.run(t, root, c.arguments(t, root, sources[c.source]))
			files := filesWith(t, root, encodings(secret)...)
			assert.Empty(t, files, "the secret is in %v or in the output:\n%s", files, output)
			assert.NotContains(t, output, secret, "the secret is in %v or in the output:\n%s", files, output)
		})
	}
}

// secretApp returns the command of an application that writes the secret.
func secretApp(t *testing.T) string {
	dir := t.TempDir()
	script := dir + `/etcdctl --endpoints "$1" --command-timeout 1m put key ` + secret + " && exec sleep 600\n"
	require.NoError(t, errors.Join(os.Symlink(commandLink(t), dir+"/etcdctl"), os.WriteFile(dir+"/app", []byte(script), 0o666)))
	return "sh " + dir + "/app {endpoints}"
}

// arguments returns the command line, for the working directory root. source is a flag and its value.
func (c privateCase) arguments(t *testing.T, root string, source [2]string) []string {
	const location = "--result-location=results/out"
	if c.command == "drill" {
		return []string{"drill", "--app", source[1], location}
	}
	flags := [][2]string{source, {"number-nodes", "1"}, {"duration", "5s"}, {"link-latency", "0"}}
	if strings.Contains(c.place, "node-dirs") {
		flags = append(flags, [2]string{"node-dirs", "nodes"})
	}
	workload := "uniform"
	if c.source == "app" {
		workload = "app"
	}
	args := []string{"etcd", "simple", workload, "none", location}
	file := "system: etcd\ntopology: simple\nworkload: " + workload + "\nfault: none\nflags:\n"
	for _, f := range flags {
		args = append(args, "--"+f[0], f[1])
		file = file + fmt.Sprintf("  %s: %q\n", f[0], f[1])
	}
	switch c.command {
	case "repeats":
		args = append(args, "--repeats=1")
	case "matrix":
		require.NoError(t, os.WriteFile(filepath.Join(root, "m.yaml"), []byte(file), 0o666))
		args = []string{"matrix", "m.yaml", location}
	}
	if strings.Contains(c.place, "work-dir") {
		args = append(args, "--work-dir=work")
	}
	return append(args, "--retry-harness=0")
}

// run starts the command, brings about the ending, and returns the output.
func (c privateCase) run(t *testing.T, root string, args []string) string {
	var fill func()
	if c.ending == "full-disk" {
		fill = mountSmallDisk(t, filepath.Join(root, "results"))
	}
	var output bytes.Buffer
	process, isRunning := startIn(t, root, args, &output)
	for !databaseHasSecret(root) {
		if !isRunning() {
			t.Fatalf("no node had the secret:\n%s", &output)
		}
	}
	switch c.ending {
	case "interrupt", "two-interrupts":
		require.NoError(t, process.Signal(os.Interrupt))
	case "kill":
		require.NoError(t, process.Kill())
	}
	for isRunning() {
		if c.ending == "two-interrupts" { // those that follow at once count as the first
			_ = process.Signal(os.Interrupt) // it may have ended
		}
		if fill != nil {
			fill()
		}
	}
	if c.ending == "kill" {
		if c.command == "matrix" {
			args = []string{"matrix", "--resume=results/out", "--retry-harness=0"}
		}
		for _, isRunning = startIn(t, root, args, &output); isRunning(); {
		}
	}
	return output.String()
}

// startIn starts reckon in the directory. isRunning waits a moment for it to exit.
func startIn(t *testing.T, dir string, args []string, output *bytes.Buffer) (_ *os.Process, isRunning func() bool) {
	cmd := exec.CommandContext(t.Context(), commandLink(t), args...)
	cmd.Dir = dir
	cmd.Stdout = output
	cmd.Stderr = output
	require.NoError(t, cmd.Start())
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	return cmd.Process, func() bool {
		select {
		case <-exited:
			return false
		case <-time.After(20 * time.Millisecond):
			return true
		}
	}
}

// databaseHasSecret reports whether a node below root has the secret. Files may come and go meanwhile.
func databaseHasSecret(root string) (found bool) {
	_ = filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error {
		if !found && strings.HasSuffix(path, "/snap/db") {
			content, _ := os.ReadFile(path)
			found = bytes.Contains(content, []byte(secret))
		}
		return nil
	})
	return found
}

// mountSmallDisk mounts a file system for one node, and returns a function that takes all of its free space.
func mountSmallDisk(t *testing.T, dir string) (fill func()) {
	if err := unix.Mount("small", dir, "tmpfs", 0, "size=300m"); err != nil {
		testenv.Skip(t, "a full disk needs the right to mount")
	}
	filler, err := os.Create(filepath.Join(dir, "filler"))
	t.Cleanup(func() { require.NoError(t, errors.Join(filler.Close(), unix.Unmount(dir, unix.MNT_DETACH))) })
	require.NoError(t, errors.Join(err, os.Remove(filepath.Join(dir, "filler")))) // so that it is not searched
	zeros := make([]byte, 1<<20)
	return func() {
		for err := error(nil); err == nil; {
			_, err = filler.Write(zeros)
		}
	}
}
