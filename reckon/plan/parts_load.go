package plan

import (
	"fmt"
	"iter"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// Streams returns the operations of s.Clients[client], one stream for each workload.
func (p *Parts) Streams(s reckon.Setting, client int) (all []iter.Seq[reckon.Op]) {
	for _, w := range p.Workloads {
		rng := seed.Stream(p.Options.Seed, fmt.Sprintf("workload %s client %d", w.Name, client))
		all = append(all, w.Value.Ops(s, client, rng))
	}
	return all
}

// workloadsWith returns the workloads that implement the optional interface T.
func workloadsWith[T any](p *Parts) (all []Named[T]) {
	for _, w := range p.Workloads {
		if impl, ok := w.Value.(T); ok {
			all = append(all, Named[T]{w.Name, impl})
		}
	}
	return all
}

// Preloaders returns the workloads with keys that must be in the store before the load.
func (p *Parts) Preloaders() []Named[reckon.Preloader] {
	return workloadsWith[reckon.Preloader](p)
}

// Launchers returns the workloads that have workers of their own. A plan has one at most.
func (p *Parts) Launchers() []Named[worker.Launcher] {
	return workloadsWith[worker.Launcher](p)
}

// Finals yields the reads that go through every member at the end.
func (p *Parts) Finals(s reckon.Setting) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		readers := workloadsWith[reckon.FinalReader](p)
		for _, w := range readers {
			for op := range w.Value.Final(s) {
				if !yield(op) {
					return
				}
			}
		}
	}
}

// Watches returns the client's watch streams, by the names that they have in the record.
func (p *Parts) Watches(s reckon.Setting, client int) (all []Named[reckon.Watch]) {
	starters := workloadsWith[reckon.WatchStarter](p)
	for _, w := range starters {
		for _, watch := range w.Value.Watches(s, client) {
			all = append(all, Named[reckon.Watch]{fmt.Sprintf("%s/%d", s.Clients[client], len(all)+1), watch})
		}
	}
	return all
}
