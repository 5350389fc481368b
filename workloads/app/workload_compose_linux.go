package app

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/rootfs"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/workloads/app/compose"
)

// composeFile is the part of the workload app that comes from --compose. A plan records only the files' paths, because
// their content may hold secrets.
type composeFile struct {
	paths    pathList
	etcd     []string
	probed   []string
	selected []string
	roots    map[string]string // of the images, once they are unpacked
	loaded   *compose.Project
}

func (f *composeFile) bind(fs *pflag.FlagSet) {
	fs.Var(&f.paths, "compose", "a Compose file whose services are the application; may be repeated, to override it")
	fs.StringSliceVar(&f.etcd, "compose-etcd", nil,
		"the Compose services that the cluster replaces (default: those that run etcd)")
	fs.StringSliceVar(&f.selected, "compose-services", nil,
		"the Compose services to run, with their dependencies (default: all)")
	fs.StringSliceVar(&f.probed, "compose-probed", nil,
		"the Compose services to which --app-probe, --app-leader and --app-view apply; a+b makes services one group "+
			"with one leader (default: --app, or the only service)")
}

func (f *composeFile) isSet() bool { return len(f.paths) > 0 }

func (f *composeFile) wrap(err error) error {
	return fmt.Errorf("--compose %s: %w", filepath.Base(f.paths[0]), err)
}

// project returns the Compose project. It loads the files on first use and caches the result.
func (w *workload) project() (_ *compose.Project, err error) {
	f := &w.compose
	if f.loaded != nil {
		return f.loaded, nil
	}
	config := compose.Config{
		Files: f.paths, Etcd: f.etcd, Services: f.selected, Inspect: f.inspect,
		HasApp: w.command != "", HasSetup: w.setup != "", Privileged: w.privileged,
	}
	if f.loaded, err = compose.Load(context.Background(), config); err != nil {
		f.loaded = nil
		return nil, f.wrap(err)
	}
	return f.loaded, nil
}

// inspect returns the image's configuration. Once the images are unpacked, it uses the unpacked copy, because a run may
// be unable to reach the Docker engine.
func (f *composeFile) inspect(ctx context.Context, image string) (rootfs.ImageConfig, error) {
	if f.roots == nil {
		return rootfs.InspectImage(ctx, image)
	}
	if f.roots[image] == "" {
		return rootfs.ImageConfig{}, rootfs.ErrNoImage
	}
	return rootfs.Unpacked(f.roots[image]).Image, nil
}

// HostCounts returns how many members and client hosts the Compose file needs; 0 where any number will do.
func (w *workload) HostCounts() (nodes, clients int, err error) {
	if !w.compose.isSet() {
		return 0, 0, nil
	}
	p, err := w.project()
	if err != nil {
		return 0, 0, err
	}
	if len(p.Etcd) > 1 {
		nodes = len(p.Etcd)
	}
	return nodes, w.hostsNeeded(p), nil
}

// StoreServices returns the services that the cluster replaces. HostCounts reports a file that cannot be loaded.
func (w *workload) StoreServices() (all []plan.StoreService) {
	if !w.compose.isSet() {
		return nil
	}
	p, err := w.project()
	if err != nil {
		return nil
	}
	for _, e := range p.Etcd {
		all = append(all, plan.StoreService{
			File: p.File, Name: e.Name, Image: e.Image, Command: e.Command, Env: e.Env,
		})
	}
	return all
}

// unpackImages returns the root directory of each image of the Compose file.
func (w *workload) unpackImages(ctx context.Context, progress io.Writer) (map[string]string, error) {
	p, err := w.project()
	if err != nil {
		return nil, err
	}
	roots := map[string]string{}
	for _, s := range p.Services {
		image, err := rootfs.OpenImage(ctx, s.Image, progress)
		if err != nil {
			return nil, w.compose.wrap(fmt.Errorf("image %s: %w", s.Image, err))
		}
		roots[s.Image] = image.Root
	}
	return roots, nil
}

var _ reckon.Noter = (*workload)(nil)

// Notes lists the settings of the Compose file that the run ignores.
func (w *workload) Notes() []string {
	if w.compose.loaded == nil {
		return nil
	}
	return w.compose.loaded.Notes
}

// ConfigAdvice lists the settings of the file's etcd, for a run that applies none because they include no tuning.
func (w *workload) ConfigAdvice() []string {
	if w.compose.loaded == nil {
		return nil
	}
	return w.compose.loaded.ConfigAdvice
}

// ServiceTable returns a row for each service of the Compose file: its name, its hosts and its probe.
func (w *workload) ServiceTable(s reckon.Setting) (rows [][]string) {
	if !w.compose.isSet() {
		return nil
	}
	c, err := w.planCompose(s)
	if err != nil {
		return nil // Validate has reported it
	}
	for i, etcd := range c.Etcd {
		rows = append(rows, []string{etcd.Name, strings.Join(c.placement.Members(i), " "), "replaced by the cluster"})
	}
	for _, service := range c.services {
		rows = append(rows, []string{service.Name, strings.Join(service.Hosts, " "), describeProbes(service)})
	}
	return rows
}

func describeProbes(s Service) string {
	text := "no probe: it serves while it runs"
	if s.Job {
		text = "runs once, before the load"
	} else if s.Serving != nil {
		text = "probe: " + plan.MaskLine(s.Serving.Text)
	}
	if s.Leader != nil {
		text += "; leader: " + plan.MaskLine(s.Leader.Text)
	}
	if s.Group != "" {
		text += "; group: " + s.Group
	}
	return text
}

// pathList is the value of a flag that may be repeated. A plan records absolute paths.
type pathList []string

func (*pathList) Type() string            { return "file" }
func (l *pathList) String() string        { return strings.Join(*l, ",") }
func (l *pathList) GetSlice() []string    { return *l }
func (l *pathList) Append(s string) error { return l.Set(s) }

func (l *pathList) Set(s string) error {
	path, err := filepath.Abs(s)
	*l = append(*l, path)
	return err
}

func (l *pathList) Replace(paths []string) error {
	*l = nil
	for _, path := range paths {
		if err := l.Set(path); err != nil {
			return err
		}
	}
	return nil
}
