package compose

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/reckon-bench/reckon/reckon/machine/rootfs"
)

// translate merges a service with the defaults of its image. It leaves Image and Volumes empty.
func translate(file *types.Project, config types.ServiceConfig, image rootfs.ImageConfig) Service {
	s := Service{
		Name: config.Name, Aliases: aliases(config), Hostname: config.Hostname, Replicas: config.GetScale(),
		Args: commandLine(config, image), Env: environment(config), User: cmp.Or(config.User, image.User),
		WorkDir: path.Join("/", cmp.Or(config.WorkingDir, image.WorkingDir)), ExtraHosts: extraHosts(config),
		Restart: restartPolicy(config), Job: isJob(file, config.Name), Ports: publishedPorts(config),
		Groups: config.GroupAdd, CapAdd: capabilityNames(config.CapAdd), CapDrop: capabilityNames(config.CapDrop),
		Init: valueOf(config.Init), OpenStdin: config.Tty || config.StdinOpen,
		Healthcheck:   healthcheck(config.HealthCheck, image.Healthcheck),
		MustBeHealthy: isAwaited(file, config.Name, types.ServiceConditionHealthy),
	}
	if slices.Contains([]string{"root", "root:root", "0", "0:0"}, s.User) { // the image needs no entry for root
		s.User = ""
	}
	for _, name := range slices.Sorted(maps.Keys(config.DependsOn)) {
		if config.DependsOn[name].Condition == types.ServiceConditionStarted {
			s.StartAfter = append(s.StartAfter, name)
		} else {
			s.ReadyAfter = append(s.ReadyAfter, name)
		}
	}
	return s
}

// OfImage returns a project with one service, which runs the command with the image's user, directory and environment.
func OfImage(name string, replicas int, image rootfs.ImageConfig, args, env []string) *Project {
	s := translate(&types.Project{}, types.ServiceConfig{Name: name, Scale: &replicas}, image)
	s.Args = args
	s.Env = env
	s.Init = true
	return &Project{Name: name, Services: []Service{s}}
}

// commandLine follows Docker's rule: a service that sets an entrypoint also drops the image's command.
func commandLine(s types.ServiceConfig, image rootfs.ImageConfig) []string {
	if s.Entrypoint != nil {
		return slices.Concat(slices.DeleteFunc(slices.Clone(s.Entrypoint), isEmpty), s.Command)
	}
	if s.Command != nil {
		return slices.Concat(image.Entrypoint, s.Command)
	}
	return slices.Concat(image.Entrypoint, image.Cmd)
}

func isEmpty(s string) bool { return s == "" }

func environment(s types.ServiceConfig) (env []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Environment)) {
		if value := s.Environment[name]; value != nil {
			env = append(env, name+"="+*value)
		}
	}
	return env
}

func capabilityNames(written []string) (names []string) {
	for _, name := range written {
		names = append(names, strings.TrimPrefix(strings.ToUpper(name), "CAP_"))
	}
	return names
}

func restartPolicy(s types.ServiceConfig) Restart {
	policy, _, _ := strings.Cut(s.Restart, ":")
	if s.Deploy != nil && s.Deploy.RestartPolicy != nil {
		policy = cmp.Or(s.Deploy.RestartPolicy.Condition, "any")
	}
	switch policy {
	case types.RestartPolicyAlways, types.RestartPolicyUnlessStopped, "any":
		return Always
	case types.RestartPolicyOnFailure:
		return OnFailure
	}
	return Never
}

// isJob reports whether another service waits for this one to complete.
func isJob(file *types.Project, name string) bool {
	return isAwaited(file, name, types.ServiceConditionCompletedSuccessfully)
}

// isAwaited reports whether another service depends on this one with the condition.
func isAwaited(file *types.Project, name, condition string) bool {
	for _, other := range file.Services {
		if other.DependsOn[name].Condition == condition {
			return true
		}
	}
	return false
}

// aliases returns the names besides its own under which all services reach the service.
func aliases(s types.ServiceConfig) []string {
	names := []string{s.ContainerName, s.Hostname}
	for _, network := range s.Networks {
		if network != nil {
			names = append(names, network.Aliases...)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" || name == s.Name })
}

// extraHosts returns the service's extra_hosts and the aliases of its links.
func extraHosts(s types.ServiceConfig) map[string][]string {
	hosts := map[string][]string{}
	maps.Copy(hosts, s.ExtraHosts)
	for _, link := range s.Links {
		if service, alias, ok := strings.Cut(link, ":"); ok {
			hosts[alias] = []string{service}
		}
	}
	return hosts
}
