package worker

import (
	"context"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// A Cluster is a [reckon.Cluster] whose workers and client hosts can be the targets of faults.
type Cluster interface {
	// Workers returns the workers of all workloads.
	Workers() []Worker
	// Instance returns the workload's process on the client host: an instance of an application, or a worker.
	Instance(host string) reckon.Node
}

// GenerateWatcher is a Group that generates trees of files, or the reckon.Cluster of its run.
type GenerateWatcher interface {
	// NextGenerate returns a function that waits until the worker has completed a generate that began after this call.
	NextGenerate(worker string) (await func(context.Context) error)
	// AwaitWriting returns as soon as the worker is writing its tree, and at the latest after the limit.
	AwaitWriting(ctx context.Context, worker string, limit time.Duration)
}

// ScratchName returns the name to pass to Env.Scratch for a worker's files. If a fault targets the worker's
// disk, that disk is mounted there.
func ScratchName(workload, host string) string { return workload + "-" + host }
