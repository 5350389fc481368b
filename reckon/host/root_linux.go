package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	securejoin "github.com/cyphar/filepath-securejoin"
	"github.com/moby/sys/reexec"
	"golang.org/x/sys/unix"
)

// ofMachine is what a process in a root of its own has of this process's file system in any case. A run
// names its hosts in the last two.
var ofMachine = []string{"/proc", "/sys", "/dev", "/etc/hosts", "/etc/resolv.conf"}

// inRoot runs f with the directory as the root of the calling thread, which must be locked, so that the
// processes that f starts stay there. What they write goes to a layer in memory, and ends with the last of
// them. The shared files and directories are this process's, at the same paths; those that do not exist are
// left out.
func inRoot(dir string, shared []string, f func() error) (err error) {
	var before [3]*os.File
	for i, path := range []string{"/proc/thread-self/ns/mnt", "/", "."} {
		if before[i], err = os.Open(path); err != nil {
			return err
		}
		defer before[i].Close()
	}
	if err := unix.Unshare(unix.CLONE_NEWNS); err != nil {
		return fmt.Errorf("make a mount namespace: %w", explain(err))
	}
	defer func() { err = errors.Join(err, leaveRoot(before[0], before[1], before[2])) }()
	if err := enterRoot(dir, slices.Concat(ofMachine, shared)); err != nil {
		return fmt.Errorf("enter the root %s: %w", dir, err)
	}
	return f()
}

// leaveRoot returns the thread to its mount namespace, root and working directory. If it stayed, it would keep
// the disk of a process in use after its end.
func leaveRoot(namespace, root, working *os.File) error {
	if err := unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNS); err != nil {
		return fmt.Errorf("leave the root: %w", err)
	}
	return errors.Join(root.Chdir(), unix.Chroot("."), working.Chdir())
}

// A share is a file or directory of the machine, and its place in a root.
type share struct {
	source *os.File
	target string // without symbolic links
	isDir  bool
}

// enterRoot mounts the layers in the thread's own mount namespace, and makes them its root.
func enterRoot(dir string, shared []string) error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make mounts private: %w", err)
	}
	lower, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer lower.Close()
	var shares []share
	for _, path := range shared {
		s, err := openShare(dir, path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return err
		}
		defer s.source.Close()
		shares = append(shares, s)
	}
	if err := mountLayers(lower, shares); err != nil {
		return err
	}
	for _, s := range shares {
		if err := s.mount(); err != nil {
			return fmt.Errorf("share %s: %w", s.source.Name(), err)
		}
	}
	if err := os.Chdir("merged"); err != nil {
		return err
	}
	if err := unix.PivotRoot(".", "."); err != nil { // which puts the old root on top of the new one
		return fmt.Errorf("pivot_root: %w", err)
	}
	return errors.Join(unix.Unmount(".", unix.MNT_DETACH), os.Chdir("/"))
}

func openShare(root, path string) (s share, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return s, err
	}
	if s.target, err = securejoin.SecureJoin(root, path); err != nil {
		return s, err
	}
	s.target, s.isDir = strings.TrimPrefix(s.target, root), info.IsDir()
	s.source, err = os.OpenFile(path, unix.O_PATH, 0)
	return s, err
}

// mountLayers hides the lower layer's directory behind a file system in memory, which becomes the working
// directory, and mounts both layers at "merged" there.
func mountLayers(lower *os.File, shares []share) error {
	if err := unix.Mount("layer", lower.Name(), "tmpfs", 0, ""); err != nil {
		return fmt.Errorf("mount the writable layer: %w", err)
	}
	if err := os.Chdir(lower.Name()); err != nil {
		return err
	}
	err := errors.Join(os.MkdirAll("upper/tmp", 0o755), os.Chmod("upper/tmp", os.ModeSticky|0o777),
		os.Mkdir("work", 0o755), os.Mkdir("merged", 0o755))
	for _, s := range shares { // later, an ordinary user could not make them in directories that are root's
		err = errors.Join(err, s.place("upper"))
	}
	if err != nil {
		return err
	}
	options := "lowerdir=" + descriptor(lower) + ",upperdir=upper,workdir=work"
	if ids, _ := os.ReadFile("/proc/self/uid_map"); !strings.Contains(string(ids), "4294967295") {
		options += ",userxattr" // in a user namespace
	}
	if err := unix.Mount("overlay", "merged", "overlay", unix.MS_NOSUID, options); err != nil {
		return fmt.Errorf("mount an overlay, which needs root or Linux 5.11: %w", err)
	}
	return nil
}

// place makes the share's mount point below the directory, unless it is there.
func (s share) place(below string) error {
	path := filepath.Join(below, s.target)
	if s.isDir {
		return os.MkdirAll(path, 0o755)
	}
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, nil, 0o644))
}

func (s share) mount() error {
	if via, _, up := strings.Cut(s.source.Name(), "/../"); up { // the path leads through that directory
		if err := os.MkdirAll(filepath.Join("merged", via), 0o755); err != nil {
			return err
		}
	}
	if err := s.place("merged"); err != nil { // it may be below an earlier one
		return err
	}
	at := filepath.Join("merged", s.target)
	if err := unix.Mount(descriptor(s.source), at, "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
		return err
	}
	if info, err := os.Lstat(at + "/shm"); s.target == "/dev" && err == nil && info.IsDir() {
		return unix.Mount("shm", at+"/shm", "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, "")
	}
	return nil
}

// descriptor returns a path of the file that holds although its name is hidden, and has no comma or colon.
func descriptor(f *os.File) string { return fmt.Sprintf("/proc/self/fd/%d", f.Fd()) }

// rootRole is the name under which this program tries to enter a root: reckon-root DIR.
const rootRole = "reckon-root"

func init() {
	reexec.Register(rootRole, func() {
		tried := make(chan error, 1)
		onThread(func() {
			if err := Settle(); err != nil {
				tried <- err
				return
			}
			tried <- inRoot(os.Args[1], nil, func() error { return nil })
		})
		if err := <-tried; err != nil {
			fmt.Print(err)
		}
	})
}

// TryRoot returns an error if this machine does not let processes run with the directory as their
// [Command.Root].
func TryRoot(dir string) error {
	var said strings.Builder
	cmd := reexec.Command(rootRole, dir)
	cmd.Stdout = &said
	if err := RunIsolated(cmd); err != nil || said.Len() == 0 {
		return err
	}
	return errors.New(said.String())
}
