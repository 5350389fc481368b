package host

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/moby/sys/reexec"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
)

// containerSpec is what the first process of a container needs to complete it from inside.
type containerSpec struct {
	reckon.Container
	Root, Path string
	Args, Env  []string
	User       containerUser
}

// startInContainer starts the command. It joins the container if the host's main process runs in it, as docker exec
// does. Otherwise it becomes the first process of a new one.
func (h *Host) startInContainer(c Command) (*exec.Cmd, error) {
	if len(c.Args) == 0 {
		return nil, errNoArguments
	}
	user, err := lookupContainerUser(c.Root, c.User, c.Container.Groups)
	if err != nil {
		return nil, err
	}
	spec := containerSpec{Container: *c.Container, Root: c.Root, Path: c.Path, Args: c.Args, Env: c.Env, User: user}
	spec.Mounts = append(samePaths(append([]string{c.Dir}, c.Shared...)), spec.Mounts...)
	if c.Dir != "" {
		spec.WorkDir = c.Dir
	}
	spec.WorkDir = filepath.Join("/", spec.WorkDir)
	// It gets no parent-death signal, because Go takes a parent in another PID namespace for dead. It still ends with
	// the host, and with the private tree.
	cmd := &exec.Cmd{
		Stdin: c.Stdin, Stdout: c.Stdout, Stderr: c.Stderr, ExtraFiles: c.ExtraFiles, WaitDelay: drainTime,
		SysProcAttr: &syscall.SysProcAttr{Setsid: true},
	}
	if user.Unmapped {
		runAs(cmd.SysProcAttr, identity{user.UID, user.GID})
	}
	if first := h.mainProcessIn(c.Container); first != nil && !c.Main {
		joined := make(chan error)
		onThread(func() { joined <- spec.join(cmd, first.PID()) })
		return cmd, <-joined
	}
	return cmd, h.createContainer(cmd, spec)
}

// mainProcessIn returns the host's main process if it runs in the container, or else nil.
func (h *Host) mainProcessIn(c *reckon.Container) *Process {
	h.mu.Lock()
	defer h.mu.Unlock()
	for p := range h.processes {
		if p.main && p.container == c {
			return p
		}
	}
	return nil
}

// createContainer starts this program in new namespaces, where runContainer takes over. It returns when the container's
// own program runs.
func (h *Host) createContainer(cmd *exec.Cmd, spec containerSpec) error {
	ours, theirs, err := socketPair("container")
	if err != nil {
		return err
	}
	defer ours.Close()
	cmd.ExtraFiles = append(cmd.ExtraFiles, theirs)
	cmd.Path = reexec.Self()
	cmd.Args = []string{containerRole, fmt.Sprint(2 + len(cmd.ExtraFiles))}
	cmd.Env = []string{}
	cmd.SysProcAttr.Cloneflags |= unix.CLONE_NEWPID | unix.CLONE_NEWNS | unix.CLONE_NEWUTS | unix.CLONE_NEWIPC
	if spec.User.Unmapped {
		cmd.SysProcAttr.AmbientCaps = allCapabilities()
	}
	err = h.Do(func() error { return children.start(cmd) })
	_ = theirs.Close() // the process has its own
	if err != nil {
		return explain(err)
	}
	err = gob.NewEncoder(ours).Encode(spec)
	if failure, _ := io.ReadAll(ours); len(failure) > 0 {
		err = errors.New(string(failure))
	}
	if err != nil {
		_ = cmd.Process.Kill() // it exits by itself after an error
		_ = children.wait(cmd)
	}
	return err
}

// join starts the program in the container of the process. The calling thread must be locked, and must end afterwards.
// This program is not run again for it, because that costs too much CPU for a probe.
func (s containerSpec) join(cmd *exec.Cmd, pid int) error {
	outside, err := os.Open("/proc/thread-self/ns/mnt")
	if err != nil {
		return err
	}
	defer outside.Close()
	if err := enterNamespaces(pid); err != nil {
		return fmt.Errorf("enter the container: %w", err)
	}
	unix.Umask(containerUmask)
	if cmd.Path, err = s.lookPath(); err != nil {
		return err
	}
	cmd.Args = s.Args
	cmd.Env = append([]string{}, s.Env...)
	cmd.Dir = s.WorkDir
	if s.User.Unmapped { // Go writes the ID maps by the process's number in the /proc outside
		cmd.SysProcAttr.Chroot = "."
		err = leaveButKeepDir(outside)
	} else {
		err = s.restrictChild(cmd.SysProcAttr)
	}
	if err != nil {
		return err
	}
	return children.start(cmd)
}

// enterNamespaces moves the calling thread into the namespaces of the process, and to its root directory.
func enterNamespaces(pid int) error {
	if err := unix.Unshare(unix.CLONE_FS); err != nil {
		return err
	}
	for _, kind := range []string{"net", "uts", "ipc", "pid", "mnt"} { // the last one replaces /proc
		namespace, err := os.Open(fmt.Sprintf("/proc/%d/ns/%s", pid, kind))
		if err != nil {
			return err
		}
		if err := errors.Join(unix.Setns(int(namespace.Fd()), 0), namespace.Close()); err != nil {
			return err
		}
	}
	return nil
}

// leaveButKeepDir moves the calling thread to the mount namespace, but keeps its working directory.
func leaveButKeepDir(namespace *os.File) error {
	dir, err := os.Open(".")
	if err != nil {
		return err
	}
	return errors.Join(unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNS), dir.Chdir(), dir.Close())
}

// lookPath returns the absolute path of the program. The calling thread must be in the container.
func (s containerSpec) lookPath() (string, error) {
	switch {
	case s.Path == "":
		return "/proc/self/exe", nil
	case filepath.IsAbs(s.Path):
		return s.Path, nil
	case strings.Contains(s.Path, "/"):
		return filepath.Join(s.WorkDir, s.Path), nil
	}
	var list string
	for _, variable := range s.Env {
		if value, ok := strings.CutPrefix(variable, "PATH="); ok {
			list = value
		}
	}
	for _, dir := range filepath.SplitList(list) {
		if path, err := exec.LookPath(filepath.Join(dir, s.Path)); err == nil {
			return path, nil
		}
	}
	return "", &exec.Error{Name: s.Path, Err: exec.ErrNotFound}
}
