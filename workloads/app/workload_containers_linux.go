package app

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/certificate"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/rootfs"
	"github.com/reckon-bench/reckon/reckon/worker"
	"github.com/reckon-bench/reckon/workloads/app/compose"
)

// A containerPlan is an application that runs in containers, before their file systems exist. It comes from --compose,
// --app-image or --app-root.
type containerPlan struct {
	*compose.Project
	placement *compose.Placement
	services  []Service // one for each of Project.Services, and then those that only flags describe
}

// onlyRootHint explains the most common reason why a container of an ordinary user does not start.
const onlyRootHint = "Containers cannot change their user here, as that needs newuidmap and a range in /etc/subuid " +
	"and /etc/subgid. If this one tries to, run reckon with sudo, or set user: for the service."

// launchInContainers makes the containers, and starts the services in them.
func (w *workload) launchInContainers(ctx context.Context, env worker.Env, c containerPlan) (worker.Group, error) {
	if len(c.Etcd) == 1 {
		c.placement.Leader = env.Leader()
	}
	for _, client := range env.Setting.Clients {
		if err := env.Redirect(client, c.placement.Redirects(client, env.Addrs)); err != nil {
			return nil, reckon.InputError{Err: err}
		}
	}
	dir, err := env.Scratch("containers")
	if err != nil {
		return nil, err
	}
	containers, err := compose.NewContainers(c.placement, env.Addrs, dir)
	if err != nil {
		return nil, reckon.InputError{Err: err}
	}
	if err := w.createContainers(containers, c, env.Certificates); err != nil {
		return nil, reckon.InputError{Err: errors.Join(err, containers.Close())}
	}
	running, err := w.launch(ctx, env, c.services)
	if errors.As(err, new(reckon.InputError)) && len(c.Services) > 0 && !host.HasOtherUsers() {
		err = reckon.InputError{Err: fmt.Errorf("%w\n%s", err, onlyRootHint)}
	}
	return containedApp{running, containers}, err
}

// createContainers sets the Containers of the plan's services.
func (w *workload) createContainers(containers *compose.Containers, c containerPlan, tls certificate.Store) error {
	for i, s := range c.Services {
		for replica, client := range c.services[i].Hosts {
			command, err := containers.Create(s, replica, w.filesOf(s))
			if err == nil && tls != "" && !c.services[i].Verbatim {
				err = shareCertificates(command, tls, client)
			}
			if err != nil {
				return fmt.Errorf("service %s: %w", s.Name, err)
			}
			command.Container.Privileged = w.privileged
			c.services[i].Containers = append(c.services[i].Containers, command)
		}
	}
	if w.hasOwnRoot() && w.setup != "" { // it runs in the container of the first instance
		setup := &c.services[1]
		command := c.services[0].Containers[0]
		command.Path = setup.Command.Args[0]
		command.Args = setup.Command.Args
		command.Env = slices.Concat(command.Env, setup.Command.Env)
		setup.Containers = []reckon.Command{command}
	}
	return nil
}

// shareCertificates lets any user of the container read the client's files for TLS. They are of no use outside the run.
func shareCertificates(c reckon.Command, tls certificate.Store, client string) error {
	dir := string(tls)
	c.Container.Mounts = append(c.Container.Mounts, reckon.Mount{Source: dir, Target: dir, ReadOnly: true})
	return errors.Join(os.Chmod(dir, 0o755),
		os.Chmod(tls.CA(), 0o644), os.Chmod(tls.Certificate(client), 0o644), os.Chmod(tls.Key(client), 0o644))
}

// filesOf returns the root file system of the service.
func (w *workload) filesOf(s compose.Service) rootfs.FS {
	if w.hasOwnRoot() {
		return w.files
	}
	return rootfs.Unpacked(w.compose.roots[s.Image])
}

// containedApp discards the containers when the application stops.
type containedApp struct {
	*Application
	containers io.Closer
}

func (c containedApp) Stop() {
	c.Application.Stop()
	_ = c.containers.Close() // the mounts end with the run in any case
}
