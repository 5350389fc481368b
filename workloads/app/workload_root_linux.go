package app

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/rootfs"
	"github.com/reckon-bench/reckon/reckon/worker"
	"github.com/reckon-bench/reckon/workloads/app/compose"
)

var _ reckon.Preparer = (*workload)(nil)

// hasOwnRoot reports whether the instances use a root file system other than the machine's.
func (w *workload) hasOwnRoot() bool { return w.image != "" || w.root != "" }

// Prepare opens the file system of --app-image or --app-root, and looks for the programs there.
func (w *workload) Prepare(ctx context.Context, progress io.Writer) (_ *reckon.Prepared, err error) {
	switch {
	case w.compose.isSet():
		images, err := w.unpackImages(ctx, progress)
		return &reckon.Prepared{Arg: "app", Images: images}, err
	case w.image != "":
		if w.files, err = rootfs.OpenImage(ctx, w.image, progress); err != nil {
			return nil, fmt.Errorf("--app-image %s: %w", w.image, err)
		}
	case w.root != "":
		if w.files, err = rootfs.OpenDir(string(w.root)); err != nil {
			return nil, fmt.Errorf("--app-root: %w", err)
		}
	default:
		return nil, nil
	}
	if _, err := w.services(reckon.Setting{}); err != nil {
		return nil, err
	}
	return &reckon.Prepared{Arg: "app", Root: w.files.Root}, nil
}

// Use makes the instances run in the prepared file system.
func (w *workload) Use(p reckon.Prepared) {
	w.compose.roots = p.Images
	w.files = rootfs.FS{Root: p.Root}
	if w.image != "" {
		w.files = rootfs.Unpacked(p.Root)
	}
}

// launchInRoot starts each instance of the first service in a container of its own, as Compose would.
func (w *workload) launchInRoot(ctx context.Context, env worker.Env, all []Service) (worker.Group, error) {
	s := all[0]
	project := compose.OfImage(s.Name, len(s.Hosts), w.files.Image, s.Command.Args, s.Command.Env)
	placement, err := project.Place(env.Setting.Nodes, s.Hosts)
	if err != nil {
		return nil, err
	}
	return w.launchInContainers(ctx, env, containerPlan{project, placement, all})
}

// locate sets the path of the command's program. A machine without etcdctl gets the one that is built in.
func (w *workload) locate(c *reckon.Command) (err error) {
	if w.hasOwnRoot() && w.files.Root == "" {
		return nil // Prepare has not opened it yet
	}
	name := c.Args[0]
	if w.hasOwnRoot() && strings.Contains(name, "/") && !path.IsAbs(name) {
		name = path.Join("/", w.files.Image.WorkingDir, name)
	}
	c.Path, _, err = w.files.Find(name)
	if err != nil && c.Args[0] == "etcdctl" && !w.hasOwnRoot() {
		return nil
	}
	if execErr, ok := errors.AsType[*exec.Error](err); ok {
		return fmt.Errorf("cannot run %q: %w", c.Args[0], execErr.Err)
	}
	return err
}
