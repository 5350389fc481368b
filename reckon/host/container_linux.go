package host

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// inContainer runs fork with the container's root, working directory and host name. The calling thread must be locked
// and on the host. It makes c.Path absolute first.
func (c *Command) inContainer(fork func() error) (err error) {
	// As under Docker, any user may listen on any port. The setting belongs to the host's network namespace.
	if err := os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0); err != nil {
		return err
	}
	before, err := os.Open("/proc/thread-self/ns/uts")
	if err != nil {
		return err
	}
	defer before.Close()
	if err := unix.Unshare(unix.CLONE_NEWUTS); err != nil {
		return fmt.Errorf("make a namespace for the host name: %w", explain(err))
	}
	defer func() { err = errors.Join(err, unix.Setns(int(before.Fd()), unix.CLONE_NEWUTS)) }()
	if err := unix.Sethostname([]byte(c.Container.Hostname)); err != nil {
		return fmt.Errorf("set the host name %s: %w", c.Container.Hostname, err)
	}
	return c.inRoot(func() (err error) {
		dir := cmp.Or(c.Container.WorkDir, "/")
		if err := errors.Join(os.MkdirAll(dir, 0o755), os.Chdir(dir)); err != nil {
			return err
		}
		if c.Path, err = lookPathIn(c.Env, dir, c.Path); err != nil {
			return err
		}
		return fork()
	})
}

// lookPathIn returns a program's absolute path for a process with that environment and working directory.
func lookPathIn(env []string, workDir, name string) (string, error) {
	if name == "" || filepath.IsAbs(name) {
		return name, nil
	}
	if strings.Contains(name, "/") {
		return filepath.Join(workDir, name), nil
	}
	var list string
	for _, variable := range env {
		if value, ok := strings.CutPrefix(variable, "PATH="); ok {
			list = value
		}
	}
	for _, dir := range filepath.SplitList(list) {
		if path, err := exec.LookPath(filepath.Join(dir, name)); err == nil {
			return path, nil
		}
	}
	return "", &exec.Error{Name: name, Err: exec.ErrNotFound}
}
