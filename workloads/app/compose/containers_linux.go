package compose

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/rootfs"
)

// Containers makes the file systems of a project's instances. All that they write stays in memory.
type Containers struct {
	placement *Placement
	addrs     map[string]netip.Addr
	layers    *host.Layers
	shared    map[volumeID]string // the path of each bind mount and named volume
}

type volumeID struct {
	kind   VolumeKind
	source string
}

// NewContainers mounts a file system in memory at the directory. addrs has the address of every host.
func NewContainers(p *Placement, addrs map[string]netip.Addr, dir string) (*Containers, error) {
	layers, err := host.NewLayers(dir)
	if err != nil {
		return nil, err
	}
	return &Containers{placement: p, addrs: addrs, layers: layers, shared: map[volumeID]string{}}, nil
}

// Close discards the file systems.
func (c *Containers) Close() error { return c.layers.Close() }

// Create makes the file system for a replica of the service, and returns the command that starts the service in it.
func (c *Containers) Create(s Service, replica int, image rootfs.FS) (reckon.Command, error) {
	root, err := c.copyFromImage(image, image.Root)
	if err != nil {
		return reckon.Command{}, fmt.Errorf("mount the image %s: %w", s.Image, err)
	}
	hostname := cmp.Or(s.Hostname, c.placement.Hosts[s.Name][replica])
	container := &reckon.Container{
		Hostname: hostname, WorkDir: s.WorkDir, Groups: s.Groups, CapAdd: s.CapAdd, CapDrop: s.CapDrop,
		Init: s.Init, OpenStdin: s.OpenStdin,
	}
	builtIn := []Volume{
		{Kind: Content, Target: "/etc/hosts", Source: c.placement.hostsFile(s, replica, c.addrs)},
		{Kind: Content, Target: "/etc/resolv.conf", Source: "nameserver 127.0.0.1\noptions timeout:1 attempts:1\n"},
		{Kind: Content, Target: "/etc/hostname", Source: hostname + "\n"},
	}
	for _, v := range slices.Concat(builtIn, s.Volumes) {
		source, err := c.mountSource(v, image)
		if err != nil {
			return reckon.Command{}, fmt.Errorf("mount %s: %w", v.Target, err)
		}
		if v.Kind == Bind && s.User != "" {
			if err := c.layers.ShareWith(source, root, s.User); err != nil {
				return reckon.Command{}, err
			}
		}
		container.Mounts = append(container.Mounts, reckon.Mount{Source: source, Target: v.Target, ReadOnly: v.ReadOnly})
	}
	user, _, _ := strings.Cut(cmp.Or(s.User, "0"), ":")
	// Without RESOLV_MULTI, glibc returns only the first address of a name in /etc/hosts.
	defaults := []string{"HOME=" + image.Home(user), "HOSTNAME=" + hostname, "RESOLV_MULTI=on"}
	return reckon.Command{
		Path: s.Args[0], Args: s.Args, User: s.User, Root: root, Container: container,
		Env: slices.Concat(image.Environment(), defaults, image.Image.Env, s.Env),
	}, nil
}

// mountSource returns the path to mount. Instances share bind mounts and named volumes, as they do under Compose.
func (c *Containers) mountSource(v Volume, image rootfs.FS) (string, error) {
	id := volumeID{v.Kind, v.Source}
	if path, ok := c.shared[id]; ok {
		return path, nil
	}
	path, err := c.newSource(v, image)
	if err == nil && v.Source != "" && v.Kind != Content {
		c.shared[id] = path
	}
	return path, err
}

func (c *Containers) newSource(v Volume, image rootfs.FS) (string, error) {
	switch {
	case v.Kind == Content:
		return c.layers.File(v.Source)
	case v.Kind == Bind:
		return c.bindSource(v.Source)
	case v.Kind == Named && !v.NoCopy: // a new volume starts with what the image has at its place
		path, err := image.Path(v.Target)
		if err != nil {
			return "", err
		}
		if isDir(path) {
			return c.copyFromImage(image, path)
		}
	}
	return c.layers.EmptyDir()
}

// copyFromImage returns a writable copy of a directory of the image.
func (c *Containers) copyFromImage(image rootfs.FS, dir string) (string, error) {
	path, err := c.layers.CopyOnWrite(dir)
	if err != nil || !host.HasOtherUsers() {
		return path, err
	}
	return path, image.RestoreOwners(dir, path)
}

// bindSource returns a writable copy of a path of the machine. If another bind mount contains the path, the copy is a
// part of that one's, so that both show the same writes.
func (c *Containers) bindSource(source string) (string, error) {
	for _, s := range c.placement.project.Services {
		for _, outer := range s.Volumes {
			name, err := filepath.Rel(outer.Source, source)
			if outer.Kind != Bind || err != nil || !isPlainlyBelow(outer.Source, name) {
				continue
			}
			dir, err := c.mountSource(outer, rootfs.FS{})
			if err != nil {
				return "", err
			}
			return c.layers.Subpath(dir, name)
		}
	}
	if _, err := os.Stat(source); errors.Is(err, fs.ErrNotExist) {
		return c.layers.EmptyDir()
	}
	return c.layers.CopyOnWrite(source)
}

// isPlainlyBelow reports whether the name leads below the directory without a symbolic link or a mount, which a copy
// of the directory would not follow. Both may be missing.
func isPlainlyBelow(dir, name string) bool {
	if name == "." || !filepath.IsLocal(name) {
		return false
	}
	top, err := unix.Open(dir, unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return err == unix.ENOENT
	}
	defer unix.Close(top)
	how := unix.OpenHow{Flags: unix.O_PATH | unix.O_CLOEXEC, Resolve: unix.RESOLVE_NO_XDEV | unix.RESOLVE_NO_SYMLINKS}
	file, err := unix.Openat2(top, name, &how)
	if err != nil {
		return err == unix.ENOENT
	}
	return unix.Close(file) == nil
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
