package series

import (
	"context"
	"os"

	"github.com/reckon-bench/reckon/reckon/machine/resources"
)

// A job is one of the places in which a series makes a run.
type job struct {
	number int
	free   chan int // the numbers of the jobs without a run; its capacity is the number of all
}

type jobKey struct{}

// freeJobs returns the numbers of n jobs.
func freeJobs(n int) chan int {
	free := make(chan int, n)
	for number := range n {
		free <- number
	}
	return free
}

// WhileIdle calls wait, and meanwhile lets All begin another run. It returns when a job is free again. It is for a
// Plan's Start, with the context that Start was given, and while no process of its run is left.
func WhileIdle(ctx context.Context, wait func()) {
	if j, ok := ctx.Value(jobKey{}).(*job); ok {
		j.free <- j.number
		defer func() { j.number = <-j.free }()
	}
	wait()
}

// jobEnvironment returns the environment for a run of the context's job. It takes the cores of --node-cpus from the
// job's share.
func jobEnvironment(ctx context.Context) []string {
	if j, ok := ctx.Value(jobKey{}).(*job); ok && cap(j.free) > 1 {
		cpus := resources.AvailableCPUs().Share(j.number, cap(j.free))
		return append(os.Environ(), resources.PlacementVariable+"="+cpus.String())
	}
	return os.Environ()
}
