package app

import (
	"iter"
	"math/rand/v2"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
)

// appLoadPrefix keeps the keys and values of the light load apart from those of other workloads.
const appLoadPrefix = "reckon-app/"

// Ops returns the light load.
func (w *workload) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	_, load := w.splitClients(s)
	if client -= len(s.Clients) - len(load.Clients); client < 0 {
		return func(func(reckon.Op) bool) {}
	}
	load.Spikes = nil // they raise only --rate
	return withAppPrefix(w.Uniform.Ops(load, client, rng))
}

var _ reckon.Preloader = (*workload)(nil)

// Preload writes every key of the light load.
func (w *workload) Preload(s reckon.Setting, client, attempt int) iter.Seq[reckon.Op] {
	return withAppPrefix(w.Uniform.Preload(s, client, attempt))
}

var _ reckon.FinalReader = (*workload)(nil)

// Final reads every key of the light load.
func (w *workload) Final(s reckon.Setting) iter.Seq[reckon.Op] {
	return withAppPrefix(w.Uniform.Final(s))
}

// loadChecks returns the checks of the light load. They own its keys, and not those of the workload uniform.
func (w *workload) loadChecks(s reckon.Setting) []reckon.Check {
	all := w.Uniform.Checks(s)
	for i := range all {
		if all[i].OwnsKey != nil {
			all[i].OwnsKey = func(key string) bool { return strings.HasPrefix(key, appLoadPrefix) }
		}
	}
	return all
}

func withAppPrefix(ops iter.Seq[reckon.Op]) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for op := range ops {
			op.Key = appLoadPrefix + op.Key
			if op.Value != "" {
				op.Value = appLoadPrefix + op.Value
			}
			if !yield(op) {
				return
			}
		}
	}
}
