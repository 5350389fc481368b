package compose

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/rootfs"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/host"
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
	root, err := c.layers.CopyOnWrite(image.Root)
	if err != nil {
		return reckon.Command{}, fmt.Errorf("mount the image %s: %w", s.Image, err)
	}
	hostname := cmp.Or(s.Hostname, c.placement.Hosts[s.Name][replica])
	container := &reckon.Container{Hostname: hostname, WorkDir: s.WorkDir}
	builtIn := []Volume{
		{Kind: Content, Target: "/etc/hosts", Source: c.placement.hostsFile(s, replica, c.addrs)},
		{Kind: Content, Target: "/etc/resolv.conf", Source: "nameserver 127.0.0.1\noptions timeout:1 attempts:1\n"},
		{Kind: Content, Target: "/etc/hostname", Source: hostname + "\n"},
		{Kind: Tmpfs, Target: "/dev/shm"},
	}
	for _, v := range slices.Concat(builtIn, s.Volumes) {
		source, err := c.mountSource(v, image)
		if err != nil {
			return reckon.Command{}, fmt.Errorf("mount %s: %w", v.Target, err)
		}
		if v.Kind == Bind && s.User != "" {
			c.layers.Adopt(source)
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
		return c.copyOrEmpty(v.Source)
	case v.Kind == Named && !v.NoCopy: // a new volume starts with what the image has at its place
		path, err := image.Path(v.Target)
		if err != nil {
			return "", err
		}
		return c.copyOrEmpty(path)
	}
	return c.layers.EmptyDir()
}

func (c *Containers) copyOrEmpty(path string) (string, error) {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return c.layers.EmptyDir()
	}
	return c.layers.CopyOnWrite(path)
}
