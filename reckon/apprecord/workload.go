package apprecord

import (
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// A Workload is a [reckon.Workload] whose workers are a user's application.
type Workload interface {
	// StartTime returns how much longer than a cluster its instances may take to start.
	StartTime() time.Duration
	// ServiceTable returns the rows with which reckon plan lists its services.
	ServiceTable(reckon.Setting) [][]string
	// ServiceHosts returns the hosts of each service that keeps running.
	ServiceHosts(reckon.Setting) map[string][]string
	// ConfigAdvice returns notes on the store's settings in its input, which it does not apply. They are for a run
	// that imports no configuration file.
	ConfigAdvice() []string
}

// ServiceLocator is a cluster or an application that knows where services run. A plan that was read from its file
// does not.
type ServiceLocator interface {
	InstanceHosts(service string) []string
}
