package reckon

import (
	"context"
	"time"
)

// InstanceCluster is a reckon.Cluster whose client hosts can be the targets of faults.
type InstanceCluster interface {
	// Instance returns the workload's process on the client host: an instance of an application, or a worker.
	Instance(host string) Node
}

// GenerateWatcher is a reckon.Workers that generates trees of files, or the reckon.Cluster of its run.
type GenerateWatcher interface {
	// NextGenerate returns a function that waits until the worker has completed a generate that began after this call.
	NextGenerate(worker string) (await func(context.Context) error)
	// AwaitWriting returns as soon as the worker is writing its tree, and at the latest after the limit.
	AwaitWriting(ctx context.Context, worker string, limit time.Duration)
}

// WorkerScratch returns the name to pass to reckon.Env.Scratch for a worker's files. If a fault targets the worker's
// disk, that disk is mounted there.
func WorkerScratch(workload, host string) string { return workload + "-" + host }
