// Package compose translates a Compose file into services that run on the hosts of an emulated network. The file's etcd
// services are left out, and their names resolve to the cluster under test.
//
// [Load] reads the file and refuses what cannot be honoured. [Project.Place] assigns hosts, and [NewContainers] makes
// the file systems.
package compose

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/reckon-bench/reckon/reckon/machine/rootfs"
)

// Config says which file to load.
type Config struct {
	Files []string // later ones override earlier ones
	Etcd  []string // the services to replace; if empty, they are detected
	// Services are the ones to run, with their dependencies; if empty, all run.
	Services []string
	// HasApp and HasSetup say which programs run beside the services. They use the published ports.
	HasApp, HasSetup bool
	Privileged       bool // all services are
	// Inspect returns an image's configuration, or an error if the image cannot be used.
	Inspect func(ctx context.Context, image string) (rootfs.ImageConfig, error)
}

// A Project is a translated Compose file.
type Project struct {
	Name     string
	File     string    // the first, relative to the working directory if it is below that
	Services []Service // in order of name
	Etcd     []Etcd    // in order of name
	Notes    []string  // what was ignored, and the parser's warnings
	// ConfigAdvice has notes on the settings of etcd, for a run that does not import them.
	ConfigAdvice []string
}

// A Service is a service of the file, merged with the defaults of its image.
type Service struct {
	Name     string
	Aliases  []string
	Hostname string // "": the name of the instance's host
	Image    string
	Replicas int

	Args    []string
	Env     []string // may hold secrets; it overrides the image's
	User    string   // "" is root
	WorkDir string
	Volumes []Volume
	Ports   []Port
	// ExtraHosts maps names that only this service resolves to addresses, or to the names of other services.
	ExtraHosts map[string][]string

	Groups          []string // group_add
	CapAdd, CapDrop []string // in upper case, without CAP_
	Init, OpenStdin bool

	Healthcheck   *Healthcheck // nil without one
	Restart       Restart
	Job           bool     // another service waits for it to complete
	MustBeHealthy bool     // another service waits for it to be healthy
	StartAfter    []string // services that must have been started first
	ReadyAfter    []string // services that must be healthy first, or have completed
}

// MayFinish reports whether the service counts as a finished job if it exits with status 0 before the load.
func (s Service) MayFinish() bool { return s.Restart != Always && !s.MustBeHealthy }

// Restart is a restart policy.
type Restart int

// The restart policies. Compose's unless-stopped is Always.
const (
	Never Restart = iota
	OnFailure
	Always
)

// maxInstances bounds the replicas of all services together. Each needs a host.
const maxInstances = 100

// Load reads and translates the files. Its error is one line, which lists everything that cannot be honoured.
func Load(ctx context.Context, c Config) (*Project, error) {
	interpolated := newInterpolations()
	file, warnings, err := parse(ctx, c, interpolated)
	if err != nil {
		return nil, err
	}
	replaced, err := etcdServices(file, c.Etcd)
	if err != nil {
		return nil, err
	}
	if file, err = selectServices(file, c.Services, replaced); err != nil {
		return nil, err
	}
	p := &Project{Name: file.Name, File: shortPath(file.ComposeFiles[0]), Notes: warnings}
	var refusals []string
	for _, name := range file.ServiceNames() {
		var reasons []string
		if config := file.Services[name]; slices.Contains(replaced, name) {
			reasons = p.addEtcd(file, config, replaced)
		} else if config.GetScale() > 0 {
			reasons = p.addService(ctx, file, config, c)
		}
		if len(reasons) > 0 {
			refusals = append(refusals, name+": "+interpolated.hide(strings.Join(reasons, ", ")))
		}
	}
	if c.HasApp || c.HasSetup {
		p.noteUnservedPorts(interpolated)
		refusals = append(refusals, p.portConflicts(interpolated)...)
	}
	if len(refusals) > 0 {
		return nil, fmt.Errorf("cannot honour %s", strings.Join(refusals, "; "))
	}
	for _, s := range p.Services {
		if s.Healthcheck != nil {
			s.Healthcheck.Text = interpolated.asWritten(s.Healthcheck.Args)
		}
	}
	p.dropAbsentDependencies()
	return p, p.checkSize(c.HasApp)
}

// selectServices keeps the named services with their dependencies, and etcd. Without names, it keeps all.
func selectServices(file *types.Project, names, etcd []string) (*types.Project, error) {
	if err := checkNames("--compose-services", names, file.ServiceNames()); err != nil || len(names) == 0 {
		return file, err
	}
	return file.WithSelectedServices(slices.Concat(names, etcd))
}

func (p *Project) note(service, text string) { p.Notes = append(p.Notes, "service "+service+": "+text) }

// addService translates a service, and returns the reasons why it cannot run.
func (p *Project) addService(ctx context.Context, file *types.Project, config types.ServiceConfig, c Config) []string {
	refusals, ignored := classifyKeys(config, c)
	if len(ignored) > 0 {
		p.note(config.Name, "ignored "+strings.Join(ignored, ", "))
	}
	if config.Privileged && !c.Privileged {
		p.note(config.Name, "privileged was not granted; --app-privileged grants it, and lets services change this machine")
	}
	name, image, imageErr := findImage(ctx, file, config, c)
	s := translate(file, config, image)
	s.Image = name
	var volumeRefusals []string
	s.Volumes, volumeRefusals = translateVolumes(file, config)
	refusals = append(refusals, volumeRefusals...)
	if imageErr != nil {
		refusals = append(refusals, imageErr.Error())
	} else if len(s.Args) == 0 {
		refusals = append(refusals, "no command, and the image has none")
	}
	p.Services = append(p.Services, s)
	return refusals
}

// findImage returns the service's image. One that is built without a name has the name that Compose gives it.
func findImage(
	ctx context.Context, file *types.Project, s types.ServiceConfig, c Config,
) (name string, image rootfs.ImageConfig, err error) {
	names := []string{s.Image}
	if s.Image == "" {
		names = []string{file.Name + "-" + s.Name, file.Name + "_" + s.Name} // the second is that of Compose 1
	}
	for _, name := range names {
		if image, err = c.Inspect(ctx, name); !errors.Is(err, rootfs.ErrNoImage) {
			if err != nil {
				err = fmt.Errorf("image %s (%w)", name, err)
			}
			return name, image, err
		}
	}
	if s.Build != nil {
		return "", image, fmt.Errorf("image %s is not built yet (run docker compose build)", names[0])
	}
	return "", image, fmt.Errorf("image %s is missing (run docker compose pull)", names[0])
}

// dropAbsentDependencies removes dependencies on services that do not run. The cluster is ready before any service.
func (p *Project) dropAbsentDependencies() {
	absent := func(name string) bool { return !p.Has(name) }
	for i := range p.Services {
		s := &p.Services[i]
		s.StartAfter, s.ReadyAfter = slices.DeleteFunc(s.StartAfter, absent), slices.DeleteFunc(s.ReadyAfter, absent)
	}
}

func (p *Project) checkSize(hasApp bool) error {
	if !hasApp && !slices.ContainsFunc(p.Services, func(s Service) bool { return !s.Job }) {
		return errors.New("it has no service besides etcd; name your program with --app")
	}
	tooMany := func(s Service) bool { return s.Replicas > maxInstances } // the sum may overflow
	if slices.ContainsFunc(p.Services, tooMany) || p.Instances() > maxInstances {
		return fmt.Errorf("too many replicas; want at most %d of all services together", maxInstances)
	}
	return nil
}

// Has reports whether the service runs.
func (p *Project) Has(service string) bool {
	return slices.ContainsFunc(p.Services, func(s Service) bool { return s.Name == service })
}

// Instances returns how many hosts the services need.
func (p *Project) Instances() (n int) {
	for _, s := range p.Services {
		n += s.Replicas
	}
	return n
}
