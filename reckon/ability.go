package reckon

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// UpgradeAdvisor is a system that knows which upgrades its maintainers support.
type UpgradeAdvisor interface {
	// UpgradeWarnings returns a line for each reason against a rolling upgrade to the other version.
	UpgradeWarnings(to System) []string
}

// StartupLogReader is a system whose members log the settings that they ignore.
type StartupLogReader interface {
	// Ignored returns a warning if the log line names such a setting. last reports that no such line can follow.
	Ignored(line []byte) (what string, last bool)
}

// Noter is a topology, workload or fault with notes on how it read the user's input.
type Noter interface {
	Notes() []string
}

// InjectionCounter is a fault that can count its injections without building them.
type InjectionCounter interface {
	Injections(Setting) int
}

// Application is a workload whose workers are a user's application.
type Application interface {
	IsApplication()
}

// SlowStarter is a workload whose workers may take longer to start than a cluster does.
type SlowStarter interface {
	StartTime() time.Duration
}

// ServiceLister is a workload that starts services, which reckon plan lists.
type ServiceLister interface {
	// ServiceTable returns the rows of that list.
	ServiceTable(Setting) [][]string
}

// WorkerLister is a reckon.Workers whose workers can be the targets of faults.
type WorkerLister interface {
	List() []Worker
}

// FaultListener is a reckon.Workers that is told when a fault kills or pauses a member, and when that fault ends.
type FaultListener interface {
	Struck(history.Event)
}

// ConditionalFlag is the value of a flag that applies only with certain values of another flag.
type ConditionalFlag interface {
	Applies() bool
}
