package app

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/workloads/app/compose"
)

// planCompose builds the application from the Compose file and the flags that add to it.
func (w *workload) planCompose(s reckon.Setting) (c containerPlan, err error) {
	if w.hasOwnRoot() {
		return c, errors.New("--compose names the images; leave --app-image and --app-root out, or add a service for yours")
	}
	if strings.HasPrefix(s.Endpoints[0], "https:") {
		return c, errors.New("--compose: its services expect etcd without TLS; leave --tls out")
	}
	if c.Project, err = w.project(); err != nil {
		return c, err
	}
	if c.placement, err = w.place(c.Project, s); err != nil {
		return c, w.compose.wrap(err)
	}
	probed, err := w.probedServices(c.Project)
	if err != nil {
		return c, err
	}
	inContainer := func(c *reckon.Command) error { c.Path = c.Args[0]; return nil } // it is looked up at its start
	for _, config := range c.Services {
		service := w.composedService(config, c.placement.Hosts[config.Name])
		if group, ok := probed[config.Name]; ok {
			service.Group = group
			service.MayFinish = false
			if err := w.addProbes(&service, inContainer); err != nil {
				return c, err
			}
		}
		c.services = append(c.services, service)
	}
	err = w.addLocalServices(&c)
	return c, err
}

// hostsNeeded returns the least number of client hosts for the services, --app and --app-setup.
func (w *workload) hostsNeeded(p *compose.Project) int {
	if w.command != "" || w.setup != "" {
		return p.Instances() + 1
	}
	return p.Instances()
}

// place assigns the client hosts. Instances of --app get the first ones, as they do without a Compose file.
func (w *workload) place(p *compose.Project, s reckon.Setting) (*compose.Placement, error) {
	s, _ = w.splitClients(s)
	if n := w.hostsNeeded(p); n > len(s.Clients) {
		return nil, fmt.Errorf("it needs %d client hosts, and there are %d; leave --number-clients out", n, len(s.Clients))
	}
	hosts := s.Clients
	local := s.Clients[p.Instances():w.hostsNeeded(p)]
	if spare := len(s.Clients) - p.Instances(); w.command != "" {
		local = s.Clients[:spare]
		hosts = s.Clients[spare:]
	}
	placement, err := p.Place(s.Nodes, hosts)
	if err != nil {
		return nil, err
	}
	placement.Local = local
	return placement, nil
}

// addLocalServices adds --app-setup and then --app. Each starts when all services before it are ready.
func (w *workload) addLocalServices(c *containerPlan) error {
	add := func(s Service) {
		for c.Has(s.Name) {
			s.Name = "local-" + s.Name
		}
		for _, earlier := range c.services {
			s.DependsOn = append(s.DependsOn, earlier.Name)
		}
		c.services = append(c.services, s)
	}
	if w.setup != "" {
		setup, err := w.setupService(c.placement.Local)
		if err != nil {
			return err
		}
		add(setup)
	}
	if w.command == "" {
		return nil
	}
	service, err := w.appService(c.placement.Local)
	if err == nil && len(w.compose.probed) == 0 {
		err = w.addProbes(&service, w.locate)
	}
	add(service)
	return err
}

// probedServices returns the Compose services that get the probes and the view. See parseGroups.
func (w *workload) probedServices(p *compose.Project) (map[string]string, error) {
	var all []string
	for _, s := range p.Services {
		if !s.Job {
			all = append(all, s.Name)
		}
	}
	probed, err := parseGroups(w.compose.probed, all)
	hasProbe := w.probe != "" || w.leader != "" || w.view != ""
	switch {
	case err != nil:
		return nil, fmt.Errorf("--compose-probed: %w", err)
	case len(probed) > 0 && !hasProbe:
		return nil, errors.New("--compose-probed only applies with --app-probe, --app-leader or --app-view")
	case len(probed) > 0 || !hasProbe || w.command != "":
		return probed, nil
	case len(all) > 1:
		return nil, fmt.Errorf("name the service to probe with --compose-probed (%s); "+
			"join services that form one cluster with +", strings.Join(all, ", "))
	}
	return parseGroups(all, all)
}

// parseGroups reads entries such as "api" and "pg1+pg2". It returns the group of each named service, which is "" for
// one that stands alone.
func parseGroups(entries, services []string) (map[string]string, error) {
	groups := map[string]string{}
	for _, entry := range entries {
		names := strings.Split(entry, "+")
		group := ""
		if len(names) > 1 {
			group = entry
		}
		for _, name := range names {
			if !slices.Contains(services, name) {
				return nil, flags.Suggest("service", name, services)
			}
			if earlier, named := groups[name]; named && earlier+group != "" {
				return nil, fmt.Errorf("%s is named twice; a service can be in only one group", name)
			}
			groups[name] = group
		}
	}
	return groups, nil
}

func (w *workload) composedService(s compose.Service, hosts []string) Service {
	service := Service{
		Name: s.Name, Hosts: hosts, Verbatim: true, Job: s.Job, DependsOn: s.ReadyAfter, StartAfter: s.StartAfter,
		MayFinish: s.MayFinish(), DockerRestarts: s.Restart != compose.Never,
	}
	switch always := s.Restart == compose.Always || w.restart; {
	case always && !s.Job:
		service.Restart = Always
	case always || s.Restart == compose.OnFailure:
		service.Restart = OnFailure
	}
	if h := s.Healthcheck; h != nil && !s.Job {
		service.Serving = &Probe{
			Command: reckon.Command{Path: h.Args[0], Args: h.Args}, Text: h.Text,
			Interval: w.interval, Timeout: h.Timeout, Serial: true,
		}
		if w.flags.Changed("app-probe-timeout") {
			service.Serving.Timeout = w.timeout
		}
	}
	return service
}
