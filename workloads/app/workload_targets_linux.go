package app

import (
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// ServiceHosts returns the hosts of each Compose service, and of "app" for --app. Until the run, the
// instance that holds the lock is taken to be on the first host.
func (w *workload) ServiceHosts(s reckon.Setting) map[string][]string {
	if !w.compose.isSet() {
		instances, _ := w.splitClients(s)
		return map[string][]string{"app": instances.Clients, apprecord.LockHolder: s.Clients[:min(1, len(s.Clients))]}
	}
	if len(s.Endpoints) == 0 {
		return nil
	}
	c, _ := w.planCompose(s) // Validate reports the error
	hosts := map[string][]string{apprecord.LockHolder: s.Clients[:min(1, len(s.Clients))]}
	for _, service := range c.services {
		if !service.Job {
			hosts[service.Name] = service.Hosts
		}
	}
	return hosts
}
