package host

import (
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

type identity struct{ uid, gid int }

// lookupIdentity resolves USER or USER:GROUP in the calling thread's root. As in Docker, a number needs no entry in
// /etc/passwd, and has the group 0 without one.
func lookupIdentity(spec string) (id identity, err error) {
	name, group, hasGroup := strings.Cut(spec, ":")
	u, err := lookupUser(name)
	if err != nil {
		return id, err
	}
	if id.uid, err = strconv.Atoi(u.Uid); err != nil {
		return id, err
	}
	if !hasGroup {
		group = u.Gid
	}
	if id.gid, err = strconv.Atoi(group); err == nil {
		return id, nil
	}
	g, err := user.LookupGroup(group)
	if err != nil {
		return id, err
	}
	id.gid, err = strconv.Atoi(g.Gid)
	return id, err
}

func lookupUser(name string) (*user.User, error) {
	if _, err := strconv.Atoi(name); err != nil {
		return user.Lookup(name)
	}
	if u, err := user.LookupId(name); err == nil {
		return u, nil
	}
	return &user.User{Uid: name, Gid: "0"}, nil
}

// runAs starts the process in a user namespace that maps the identity to this process's user. The process has no
// privileges, and owns the files that this process's user owns. So its data directory needs no other owner, and an
// ordinary user can start it too.
func runAs(attr *syscall.SysProcAttr, id identity) {
	attr.Cloneflags |= unix.CLONE_NEWUSER
	attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: id.uid, HostID: os.Geteuid(), Size: 1}}
	attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: id.gid, HostID: os.Getegid(), Size: 1}}
}

// ownedFiles caches the results of filesOwnedBy, so that a restart does not walk the root again.
var ownedFiles sync.Map // from rootUser to []string

type rootUser struct {
	root string
	uid  int
}

// adoptFiles gives this process's user the files that c.User owns in the root. Under runAs they would otherwise
// belong to nobody. The calling thread must be in the root, so only the writable layer changes.
func (c Command) adoptFiles() error {
	if c.User == "" {
		return nil
	}
	id, err := lookupIdentity(c.User)
	if err != nil || id.uid == os.Geteuid() {
		return err
	}
	key := rootUser{c.Root, id.uid}
	paths, cached := ownedFiles.Load(key)
	if !cached {
		paths = filesOwnedBy(id.uid)
		ownedFiles.Store(key, paths)
	}
	for _, path := range paths.([]string) {
		if !inRootMount(path) { // a mount of this process hides it
			continue
		}
		if err := os.Lchown(path, os.Geteuid(), os.Getegid()); err != nil {
			return err
		}
	}
	return nil
}

// filesOwnedBy returns the user's files in the calling thread's root, without those of other mounts.
func filesOwnedBy(uid int) (paths []string) {
	_ = filepath.WalkDir("/", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil // what this process cannot read, it cannot pass on either
		}
		if entry.IsDir() && !inRootMount(path) {
			return fs.SkipDir
		}
		if info, err := entry.Info(); err == nil && ownerOf(info) == uid {
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}

func ownerOf(info fs.FileInfo) int { return int(info.Sys().(*syscall.Stat_t).Uid) }

// inRootMount reports whether the absolute path leads to a file without crossing a mount point.
func inRootMount(path string) bool {
	how := unix.OpenHow{Flags: unix.O_PATH | unix.O_NOFOLLOW | unix.O_CLOEXEC, Resolve: unix.RESOLVE_NO_XDEV}
	fd, err := unix.Openat2(unix.AT_FDCWD, path, &how)
	return err == nil && unix.Close(fd) == nil
}
