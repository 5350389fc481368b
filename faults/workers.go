package faults

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// requireWorkers returns an error for a run without workers. Simulated runs have none.
func requireWorkers(s reckon.Setting, f reckon.Fault) error {
	if err := s.CheckClusterKind(f); err != nil {
		return err
	}
	if !s.HasWorkers || s.HasApp {
		return errors.New("it needs a workload with workers; use kibishii or filetree")
	}
	return requireNoTarget(s)
}

// requireWritingWorkers returns an error if the workers write nothing during the load.
func requireWritingWorkers(s reckon.Setting) error {
	if s.GeneratesOnce {
		return errors.New("it needs workers that write during the load; leave out --kibishii-once")
	}
	return nil
}

// drawWorker returns a function that picks a random worker among those that exist at the time of the injection.
func drawWorker(rng *rand.Rand) func(c reckon.Cluster) (worker.Worker, error) {
	drawn := rng.Uint64()
	return func(c reckon.Cluster) (worker.Worker, error) {
		var all []worker.Worker
		if cluster, ok := c.(worker.Cluster); ok {
			all = cluster.Workers()
		}
		if len(all) == 0 {
			return nil, errors.New("there is no worker")
		}
		return all[drawn%uint64(len(all))], nil
	}
}

// nothingToHeal is the heal of lasting damage.
func nothingToHeal(context.Context) error { return nil }

// describeWorkerPath returns "PATH of WORKER".
func describeWorkerPath(path string, w worker.Worker) string {
	return fmt.Sprintf("%s of %s", path, w.Name())
}
