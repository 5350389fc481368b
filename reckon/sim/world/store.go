package world

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// This file makes the stores that scenarios name, such as gossip, and judges each by the checks of what
// it guarantees. It knows them only by their contracts: reckon.System and Simulable.

// Simulable is a reckon.System that the simulator can run.
type Simulable interface {
	reckon.System
	// Simulate returns the program that each of the setting's members runs, which reports its steps
	// to the checker. The error names what cannot be simulated.
	Simulate(s reckon.Setting, c *invariant.Checker) (node.System, error)
}

// Native reports whether scenarios have the system built in, with settings of their own: etcd, which needs
// not be named, and memory.
func Native(system string) bool { return system == "" || system == "etcd" || system == "memory" }

// NamedStore returns the system of that name, with these values of its flags; nil for a native one.
func NamedStore(arg string, options map[string]string) (Simulable, error) {
	if Native(arg) {
		if len(options) > 0 {
			return nil, errors.New("options: only systems other than etcd and memory have them")
		}
		return nil, nil
	}
	w, err := reckon.Systems.Lookup(arg)
	if err != nil {
		return nil, err
	}
	fs := pflag.NewFlagSet(arg, pflag.ContinueOnError)
	system, ok := w.New(fs).(Simulable)
	if !ok {
		return nil, fmt.Errorf("system %s: cannot be simulated", arg)
	}
	for _, name := range slices.Sorted(maps.Keys(options)) {
		if fs.Lookup(name) == nil {
			return nil, fmt.Errorf("system %s: has no option %q", arg, name)
		}
		if err := fs.Set(name, options[name]); err != nil {
			return nil, fmt.Errorf("system %s: %w", arg, err)
		}
	}
	return system, nil
}

// StoreOptions returns, of the given flags, those of the system that have other values than their defaults. The
// seed is none of them.
func StoreOptions(system string, given map[string][]string) map[string]string {
	w, err := reckon.Systems.Lookup(system)
	if err != nil {
		return nil
	}
	options := map[string]string{}
	w.Flags().VisitAll(func(f *pflag.Flag) {
		if v := given[f.Name]; len(v) == 1 && v[0] != f.DefValue && f.Name != "seed" {
			options[f.Name] = v[0]
		}
	})
	return options
}

// RequireTombstonesDropped fails the run unless every member forgets, within the bound, the deletions that all of them
// have.
func RequireTombstonesDropped(w *World, bound time.Duration) {
	for _, n := range w.Nodes {
		kept := func() int {
			m, _ := n.Memory()
			return m.Deletions
		}
		if !w.Until(w.Loop.Now()+bound, func() bool { return kept() == 0 }) {
			w.Fail(Leak, fmt.Sprintf("%s still keeps %d deletions, though all members had %v to get them",
				n.Name, kept(), bound))
			return
		}
	}
}

// CheckStore judges the history by the checks of real runs that fit what the system guarantees; nil guarantees
// everything. The check of a growing set is among them only where it is wanted, as it fits no other load.
func CheckStore(s reckon.System, h *history.History, members []string, wanted string) []check.Result {
	if reckon.Guarantees(s, "linearizable") {
		return []check.Result{
			check.Replicas(h, members), check.Durable(h), check.Linearizable(context.Background(), h, check.Bounds{Parallel: 1}), check.Recovers(h),
		}
	}
	all := []check.Result{
		check.Converges(h, members), check.LostUpdate(h), check.Sessions(h, false), check.NoResurrection(h), check.NoThinAir(h), check.Recovers(h),
	}
	if wanted == "set" {
		all = append(all, check.Set(h, false))
	}
	return all
}
