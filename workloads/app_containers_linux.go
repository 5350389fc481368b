package workloads

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/reckon-bench/reckon/internal/rootfs"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/workloads/internal/app"
	"github.com/reckon-bench/reckon/workloads/internal/compose"
)

// A containerPlan is an application that runs in containers, before their file systems exist. It comes from --compose,
// --app-image or --app-root.
type containerPlan struct {
	*compose.Project
	placement *compose.Placement
	services  []app.Service // one for each of Project.Services
}

// launchInContainers makes the containers, and starts the services in them.
func (a *application) launchInContainers(ctx context.Context, env reckon.Env, c containerPlan) (reckon.Workers, error) {
	dir, err := env.Scratch("containers")
	if err != nil {
		return nil, err
	}
	containers, err := compose.NewContainers(c.placement, env.Addrs, dir)
	if err != nil {
		return nil, app.InputError(err)
	}
	for i, s := range c.Services {
		for replica := range s.Replicas {
			command, err := containers.Create(s, replica, a.filesOf(s))
			if err != nil {
				err = fmt.Errorf("service %s: %w", s.Name, errors.Join(err, containers.Close()))
				return nil, app.InputError(err)
			}
			if dir := string(env.Certificates); dir != "" && !c.services[i].Verbatim {
				certificates := reckon.Mount{Source: dir, Target: dir, ReadOnly: true}
				command.Container.Mounts = append(command.Container.Mounts, certificates)
			}
			c.services[i].Containers = append(c.services[i].Containers, command)
		}
	}
	running, err := app.Launch(ctx, app.Config{Services: c.services, Ready: a.ready, Recovery: a.recovery}, env)
	return containedApp{running, containers}, err
}

// filesOf returns the root file system of the service.
func (a *application) filesOf(s compose.Service) rootfs.FS {
	if a.hasOwnRoot() {
		return a.files
	}
	return rootfs.Unpacked(a.compose.roots[s.Image])
}

// containedApp discards the containers when the application stops.
type containedApp struct {
	*app.Application
	containers io.Closer
}

func (c containedApp) Stop() {
	c.Application.Stop()
	_ = c.containers.Close() // the mounts end with the run in any case
}
