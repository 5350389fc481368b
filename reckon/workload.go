package reckon

import (
	"context"
	"iter"
	"math/rand/v2"

	"github.com/reckon-bench/reckon/reckon/check"
)

// A Workload defines the operations that clients send to the store, and the checks of their results.
//
// [WorkloadAbilities] lists the optional interfaces.
type Workload interface {
	// Ops returns the endless stream of operations of s.Clients[client] in order of Due, which counts from the start of
	// the load. It is deterministic: the same rng yields the same stream.
	Ops(s Setting, client int, rng *rand.Rand) iter.Seq[Op]
	// Checks returns the checks to run on the history, the quickest first.
	Checks(s Setting) []Check
}

// A Check judges one guarantee. Each is run by itself, so that one that runs out of time or memory,
// or crashes, is Unknown and does not affect the others.
type Check struct {
	Name string
	// Kind is set by the plan, to Name as the workload gave it. The plan may then put the workload's name before Name.
	Kind check.Kind
	// Unobserved means that the check does not need the results of reads that the client program did not report
	// ([history.Op].Unobserved). If there are such reads, other checks are Unknown instead of Valid.
	Unobserved bool
	// Whole means that the check covers the whole history. It runs once, even if several workloads return it.
	Whole bool
	// OwnsKey, if not nil, reports whether a key is one of the workload's. In a run with several workloads, Run then
	// gets no reads and writes of other keys.
	OwnsKey func(key string) bool
	// NotGuaranteed means that the system does not give the guarantee ([Guarantor]).
	NotGuaranteed bool
	// Packed means that Run reads operations only through [history.History.Each] and At, so Ops may be nil.
	Packed bool
	// ByKey means that Run checks each key independently, so a long history can be passed to it in parts.
	ByKey bool
	Run   func(ctx context.Context, h *History) check.Result
	// RunStreamed is Run for a record that does not fit in memory. It may be nil.
	RunStreamed func(check.Recording) check.Result
}

// Label returns r as a result of this check.
func (c Check) Label(r check.Result) check.Result {
	r.Name = c.Name
	r.Kind = c.Kind
	r.NotGuaranteed = c.NotGuaranteed
	return r
}

// Preloader is a Workload with keys that must be in the store before the load.
type Preloader interface {
	// Preload returns the client's share of the writes. They are not paced and must succeed. The next attempt writes
	// unacknowledged keys again, with different values. attempt is in [0, PreloadAttempts).
	Preload(s Setting, client, attempt int) iter.Seq[Op]
}

// PreloadAttempts bounds how often a key is preloaded. Values of the load must differ from those of
// every attempt.
const PreloadAttempts = 10

// FinalReader is a Workload whose keys are read through every member after settling.
type FinalReader interface {
	Final(s Setting) iter.Seq[Op]
}

// An InputError is an error of a workload that the user's input caused. It ends the run with status 2. It
// does not unwrap, so that a timeout within it is not taken for one of the run.
type InputError struct{ Err error }

func (e InputError) Error() string { return e.Err.Error() }
