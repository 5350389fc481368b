package lab

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// A Kernel is a Linux kernel, and the files that every machine with it starts from.
type Kernel struct {
	Image   string // a file
	Base    []byte // an archive: busybox and the kernel's modules
	Release string
	Digest  string // of Image and Base
	States  string // a directory for [Machine.States]
}

// suites are the Debian releases whose kernels were tried.
var suites = []string{"trixie", "bookworm"}

// prepare fetches a kernel: see its own comments.
//
//go:embed kernel.sh
var prepare string

// Find returns the kernel of a Debian release. The first time it is fetched, which log says, and kept
// in the user's cache directory.
func Find(ctx context.Context, suite string, log io.Writer) (k Kernel, err error) {
	if runtime.GOARCH != "amd64" {
		return k, fmt.Errorf("the lab was built and tried on amd64 only; this is %s", runtime.GOARCH)
	}
	if !slices.Contains(suites, suite) {
		return k, fmt.Errorf("kernel %q: want %s", suite, strings.Join(suites, " or "))
	}
	if _, err := exec.LookPath(qemu); err != nil {
		return k, fmt.Errorf("%s is missing: install Debian's package qemu-system-x86", qemu)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return k, fmt.Errorf("keep the machine's kernel: %w", err)
	}
	recipe := fmt.Sprintf("%x", sha256.Sum256([]byte(prepare)))[:12] // another recipe fetches again
	dir := filepath.Join(cache, "reckon", "lab", suite+"-"+recipe)
	if err := fetch(ctx, dir, suite, log); err != nil {
		return k, err
	}
	return read(dir)
}

// fetch fetches the kernel into dir, unless it is there. Two at a time would fetch twice.
func fetch(ctx context.Context, dir, suite string, log io.Writer) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("keep the machine's kernel: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return fmt.Errorf("keep the machine's kernel: %w", err)
	}
	defer lock.Close()
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX); err != nil {
		return fmt.Errorf("wait for whoever fetches the machine's kernel: %w", err)
	}
	if _, err := os.Stat(filepath.Join(dir, "version")); err == nil { // which is written last
		return nil
	}
	fmt.Fprintf(log, "lab: fetching the kernel of Debian %s, once\n", suite)
	var complaint bytes.Buffer
	cmd := exec.CommandContext(ctx, "bash", "-c", prepare, "kernel.sh", suite, dir)
	cmd.Stdout = io.Discard
	cmd.Stderr = &complaint
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	cmd.Cancel = func() error { return unix.Kill(-cmd.Process.Pid, unix.SIGTERM) }
	err = proc.Run(cmd, func(ended <-chan struct{}) { <-ended })
	if err != nil {
		return fmt.Errorf("fetch the kernel of Debian %s: %s", suite, cmp.Or(lastLine(complaint.String()), err.Error()))
	}
	return nil
}

func read(dir string) (k Kernel, err error) {
	k.Image = filepath.Join(dir, "vmlinuz")
	k.States = filepath.Join(dir, "states")
	image, err := os.ReadFile(k.Image)
	if err != nil {
		return k, err
	}
	if k.Base, err = os.ReadFile(filepath.Join(dir, "base.cpio")); err != nil {
		return k, err
	}
	release, err := os.ReadFile(filepath.Join(dir, "version"))
	k.Release = strings.TrimSpace(string(release))
	k.Digest = fmt.Sprintf("%x", sha256.Sum256(append(image, k.Base...)))
	return k, err
}
