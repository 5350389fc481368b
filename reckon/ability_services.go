package reckon

// ServicePlacer is a workload whose services can be the targets of faults.
type ServicePlacer interface {
	// ServiceHosts returns the hosts of each service that keeps running.
	ServiceHosts(Setting) map[string][]string
}

// ServiceLocator is a cluster or an application that knows where services run. A plan that was read from its file
// does not.
type ServiceLocator interface {
	InstanceHosts(service string) []string
}
