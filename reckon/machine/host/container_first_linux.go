package host

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"syscall"

	"github.com/moby/sys/reexec"
	"golang.org/x/sys/unix"
)

// containerRole is the name under which this program is the first process of a container: reckon-container FD. It reads
// a containerSpec from that socket. It closes the socket when the container's program runs, or writes an error to it.
const containerRole = "reckon-container"

const containerUmask = 0o022

func init() {
	if os.Args[0] == containerRole {
		runtime.LockOSThread() // capabilities belong to a thread, and /proc/1 goes by the main one
	}
	reexec.Register(containerRole, func() {
		fd, _ := strconv.Atoi(os.Args[1]) // createContainer wrote it
		unix.CloseOnExec(fd)
		parent := os.NewFile(uintptr(fd), "parent")
		status, err := runContainer(parent)
		if err != nil {
			fmt.Fprint(parent, err)
			status = 1
		}
		os.Exit(status)
	})
}

// runContainer completes the container, and replaces this process with its program. With Init, it runs the program as a
// child instead, and returns its exit status.
func runContainer(parent *os.File) (status int, err error) {
	var s containerSpec
	if err := gob.NewDecoder(parent).Decode(&s); err != nil {
		return 0, err
	}
	if err := s.enter(); err != nil {
		return 0, err
	}
	path, err := s.lookPath()
	if err != nil {
		return 0, err
	}
	if err := s.restrictSelf(); err != nil {
		return 0, fmt.Errorf("drop privileges: %w", err)
	}
	cmd := &exec.Cmd{
		Path: path, Args: s.Args, Env: s.Env, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr,
		SysProcAttr: &syscall.SysProcAttr{Setpgid: true},
	}
	if !s.Init {
		return 0, fmt.Errorf("execute %s: %w", path, unix.Exec(path, s.Args, cmd.Environ()))
	}
	signals := initSignals()
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	_ = parent.Close() // nothing was written
	return superviseChild(cmd.Process.Pid, -cmd.Process.Pid, signals), nil
}

// enter gives this process the container's host name, files, working directory and standard streams.
func (s containerSpec) enter() error {
	unix.Umask(containerUmask)
	if err := unix.Sethostname([]byte(s.Hostname)); err != nil {
		return fmt.Errorf("set the host name %s: %w", s.Hostname, err)
	}
	if err := enterRoot(s.Root, s.Mounts, s.mountRoot); err != nil {
		return fmt.Errorf("enter the root: %w", err)
	}
	if err := errors.Join(os.MkdirAll(s.WorkDir, 0o755), os.Chdir(s.WorkDir)); err != nil {
		return err
	}
	if s.OpenStdin {
		pipe, _, err := os.Pipe()
		if err != nil {
			return err
		}
		defer pipe.Close()
		if err := reopen(os.Stdin, fdPath(pipe)); err != nil { // the reader is a writer too, so the input never ends
			return err
		}
	}
	return errors.Join(s.adoptStream(os.Stdin), s.adoptStream(os.Stdout), s.adoptStream(os.Stderr))
}

// adoptStream gives a pipe to the user, who can then open /dev/stdout. It replaces the machine's /dev/null with the
// container's, so that a chown of /dev/stdin does not reach the machine.
func (s containerSpec) adoptStream(f *os.File) error {
	info, err := f.Stat()
	switch {
	case err != nil:
		return err
	case info.Mode()&fs.ModeNamedPipe != 0:
		return f.Chown(s.User.UID, -1)
	case info.Mode()&fs.ModeCharDevice != 0:
		return reopen(f, os.DevNull)
	}
	return nil
}

// reopen points the stream's descriptor at the path, for reading and writing.
func reopen(stream *os.File, path string) error {
	fd, err := unix.Open(path, unix.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("open %s: %w", path, err)
	}
	return errors.Join(unix.Dup3(fd, int(stream.Fd()), 0), unix.Close(fd))
}
