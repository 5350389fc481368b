// Package app runs a user's application on the client hosts, and probes it. A command line and a Compose file both
// become a list of [Service], which Launch starts. Package apprecord has the events that it records.
//
// Importing it registers the workload app, which the files workload*.go implement.
package app

import (
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// Config describes an application.
type Config struct {
	Services []Service
	// Ready bounds the time from the first start until every instance serves.
	Ready time.Duration
	// Recovery bounds the time from when the cluster has settled until every instance serves again.
	Recovery time.Duration
	Rules    Rules
	// Localhost serves etcd at localhost:2379 on all client hosts but those of Verbatim services.
	Localhost bool
	// Change, if set, changes the application's keys. It runs on the last client host, which a drill never cuts off.
	Change *reckon.Command
}

// A Service is a program with one or more instances.
type Service struct {
	Name string
	// Group, if set, names services that count as one: they have one leader, and serve together. It is "pg1+pg2".
	Group string
	// Hosts has the host of each instance. A host runs one instance at a time, because the daemons of an instance are
	// found by their network namespace.
	Hosts []string
	// Command may have placeholders in Args and Env. Env is never recorded.
	Command reckon.Command
	// Containers, if set, has the command for each of Hosts, instead of Command.
	Containers []reckon.Command
	// Verbatim leaves the commands and command probes as they are: without placeholders and variables of etcdctl.
	Verbatim bool
	Serving  *Probe // nil: an instance serves while its process runs
	Leader   *Probe // nil: the service has no leader
	// View, if set, prints what an instance believes. It runs like the command of a probe.
	View    *reckon.Command
	Restart Restart
	// DockerRestarts uses Docker's waits between restarts, and allows any number of exits before the service is ready.
	DockerRestarts bool
	// DependsOn names the services that must be ready before this one starts.
	DependsOn []string
	// StartAfter names the services that must have been started before this one is.
	StartAfter []string
	// Job marks a service that runs once before the load. It is ready when it has exited with status 0, and is not
	// probed.
	Job bool
	// MayFinish makes an instance a job if it exits with status 0 before the load.
	MayFinish bool
}

// Restart says after which exits an instance is started again.
type Restart int

// The restart policies.
const (
	Never Restart = iota
	OnFailure
	Always
)

// A Probe checks an instance from the instance's host.
type Probe struct {
	// URL has the scheme http, https or tcp. It may have placeholders.
	URL string
	// Command is run if URL is empty, and succeeds with status 0. Only its Path and Args count: the rest is the
	// instance's.
	Command reckon.Command
	// Interval and Timeout have defaults if they are 0.
	Interval, Timeout time.Duration
	// Serial starts no probe while another runs, as with Docker's health checks.
	Serial bool
	// Text describes the probe in a plan. It has no values of variables.
	Text string
}

// The defaults of a probe.
const (
	NetworkInterval = 100 * time.Millisecond
	commandInterval = time.Second
	ProbeTimeout    = 2 * time.Second
)
