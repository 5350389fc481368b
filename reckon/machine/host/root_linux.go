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

	"github.com/reckon-bench/reckon/reckon"
)

// machinePaths are shared with a process that has its own root, but no container. The last two name the hosts.
var machinePaths = []string{"/proc", "/sys", "/dev", "/etc/hosts", "/etc/resolv.conf"}

// samePaths returns mounts that show files of the machine at their own paths.
func samePaths(paths []string) (all []reckon.Mount) {
	for _, path := range paths {
		all = append(all, reckon.Mount{Source: path, Target: path})
	}
	return all
}

// inRoot runs f with c.Root as the root of the calling thread, which must be locked, so that the
// processes that f starts stay there. What they write goes to a layer in memory, and ends with the last of
// them. Mounts whose source does not exist are left out.
func (c Command) inRoot(f func() error) (err error) {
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
	mounts := samePaths(slices.Concat(machinePaths, []string{c.Dir}, c.Shared))
	if err := enterRoot(c.Root, mounts, mountLayers); err != nil {
		return fmt.Errorf("enter the root %s: %w", c.Root, err)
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
	source   *os.File
	target   string // without symbolic links
	isDir    bool
	readOnly bool
}

// enterRoot changes the root of the thread's own mount namespace. mountRoot must mount the new root at "merged".
func enterRoot(root string, mounts []reckon.Mount, mountRoot func(*os.File, []share) error) error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make mounts private: %w", err)
	}
	lower, err := os.Open(root)
	if err != nil {
		return err
	}
	defer lower.Close()
	var shares []share
	for _, m := range mounts {
		s, err := openShare(root, m)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return err
		}
		defer s.source.Close()
		shares = append(shares, s)
	}
	if err := mountRoot(lower, shares); err != nil {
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

func openShare(root string, m reckon.Mount) (s share, err error) {
	info, err := os.Stat(m.Source)
	if err != nil {
		return s, err
	}
	if s.target, err = securejoin.SecureJoin(root, m.Target); err != nil {
		return s, err
	}
	s.target, s.isDir, s.readOnly = strings.TrimPrefix(s.target, root), info.IsDir(), m.ReadOnly
	s.source, err = os.OpenFile(m.Source, unix.O_PATH, 0)
	return s, err
}

// coverDir hides the directory behind a file system in memory, which becomes the working directory.
func coverDir(dir *os.File) error {
	if err := unix.Mount("layer", dir.Name(), "tmpfs", 0, ""); err != nil {
		return fmt.Errorf("mount the writable layer: %w", err)
	}
	return os.Chdir(dir.Name())
}

// mountLayers covers the lower layer's directory, and mounts both layers at "merged" there.
func mountLayers(lower *os.File, shares []share) error {
	if err := coverDir(lower); err != nil {
		return err
	}
	err := errors.Join(os.MkdirAll("upper/tmp", 0o755), os.Chmod("upper/tmp", os.ModeSticky|0o777),
		os.Mkdir("work", 0o755), os.Mkdir("merged", 0o755))
	for _, s := range shares { // later, an ordinary user could not make them in directories that are root's
		err = errors.Join(err, s.makeMountPoint("upper"))
	}
	if err != nil {
		return err
	}
	return mountOverlay(lower, "upper", "work", "merged", unix.MS_NOSUID)
}

func mountOverlay(lower *os.File, upper, work, merged string, flags uintptr) error {
	options := "lowerdir=" + fdPath(lower) + ",upperdir=" + upper + ",workdir=" + work
	if ids, _ := os.ReadFile("/proc/self/uid_map"); !strings.Contains(string(ids), "4294967295") {
		options += ",userxattr" // in a user namespace
	} else {
		options += ",metacopy=on" // so that a change of owner copies no data
	}
	if err := unix.Mount("overlay", merged, "overlay", flags, options); err != nil {
		return fmt.Errorf("mount an overlay, which needs root or Linux 5.11: %w", err)
	}
	return nil
}

// makeMountPoint creates the share's mount point below the directory, unless it exists.
func (s share) makeMountPoint(below string) error {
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
	// It may be below an earlier share, whose symbolic links must not lead out of the root.
	at, err := securejoin.SecureJoin("merged", s.target)
	if err != nil {
		return err
	}
	s.target = strings.TrimPrefix(at, "merged")
	if err := s.makeMountPoint("merged"); err != nil {
		return err
	}
	if err := bind(fdPath(s.source), at); err != nil {
		return err
	}
	if s.readOnly {
		return remountReadOnly(at)
	}
	if info, err := os.Lstat(at + "/shm"); s.target == "/dev" && err == nil && info.IsDir() {
		return mountSharedMemory()
	}
	return nil
}

// fdPath returns a path to the open file that stays valid when a mount hides its name, and has no comma or colon.
func fdPath(f *os.File) string { return fmt.Sprintf("/proc/self/fd/%d", f.Fd()) }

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
			tried <- Command{Root: os.Args[1]}.inRoot(func() error { return nil })
		})
		if err := <-tried; err != nil {
			fmt.Print(err)
		}
	})
}

// TryRoot returns an error if this machine does not let processes run with the directory as their
// [Command.Root].
func TryRoot(dir string) error {
	var output strings.Builder
	cmd := reexec.Command(rootRole, dir)
	cmd.Stdout = &output
	if err := RunIsolated(cmd); err != nil || output.Len() == 0 {
		return err
	}
	return errors.New(output.String())
}
