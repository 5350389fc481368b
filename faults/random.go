package faults

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
)

// random finds combinations that nobody thought of. It injects many faults at random times, and they may overlap.
func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name: randomWord,
		Doc: "--random-count random faults are injected at random times during the whole load. They overlap, " +
			"and each lasts for one to eight election timeouts",
		Source: "random fault schedules of deterministic simulators (FoundationDB, TigerBeetle)",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &random{weights: map[string]int{}}
			flags.CountVar(fs, &f.count, "random-count", 1000, "how many faults random draws (default: 12)")
			f.bind(fs)
			fs.Var((*weightsValue)(f), "random-weights",
				"relative `weights` of the faults that random draws, such as leader=5,rolling=0; others have weight 1")
			return f
		},
	})
}

const (
	randomWord  = "random"
	randomCount = 12
)

type random struct {
	count   int
	weights map[string]int
	churn   // the candidate faults
}

// bind creates the faults that random draws from: those of churn, and the node faults of simulated clusters.
func (f *random) bind(fs *pflag.FlagSet) {
	f.churn.bind(fs)
	for _, w := range reckon.Faults.Words() {
		if w.Name == randomWord || w.Name == churnWord { // binding these would recurse forever
			continue
		}
		own := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
		if h, ok := w.New(own).(*nodeFault); ok {
			f.candidates = append(f.candidates, namedFault{w.Name, h})
			if h.Kind == reckon.Twin { // no store survives it
				f.weights[w.Name] = 0
			}
		}
	}
}

// weightsValue is the value of --random-weights.
type weightsValue random

func (*weightsValue) Type() string { return "word=n,..." }

func (v *weightsValue) String() string {
	var parts []string
	for _, e := range v.candidates {
		if n, given := v.weights[e.word]; given {
			parts = append(parts, fmt.Sprintf("%s=%d", e.word, n))
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, ",")
}

func (v *weightsValue) Set(s string) error {
	var known []string
	for _, e := range v.candidates {
		known = append(known, e.word)
	}
	for part := range strings.SplitSeq(s, ",") {
		word, number, _ := strings.Cut(part, "=")
		n, err := strconv.Atoi(number)
		switch {
		case err != nil || n < 0 || n > 1000:
			return fmt.Errorf("%q: want FAULT=NUMBER, with a whole number from 0 to 1000", part)
		case !slices.Contains(known, word):
			return flags.Suggest("fault that heals itself", word, known)
		}
		v.weights[word] = n
	}
	return nil
}

// Only restricts the fault to simulated clusters. Overlapping faults may leave no target for the next one, which would
// make a real run inconclusive.
func (*random) Only() reckon.ClusterKind { return reckon.SimulatedOnly }

// HealsItself returns false, so that churn does not draw this fault.
func (*random) HealsItself() bool { return false }

func (f *random) Validate(s reckon.Setting) error {
	if least := 20 * s.ElectionTimeout; s.Duration < least {
		return fmt.Errorf("a load of %v: want at least %v, 20 election timeouts", s.Duration, least)
	}
	if from, to := f.window(s); to-from < s.ElectionTimeout && !s.Recorded {
		return fmt.Errorf("--fault-at and --fault-for leave %v for faults: want at least %v, one election timeout; the first and the last election timeout of the load do not count", max(0, to-from), s.ElectionTimeout)
	}
	return firstError([]error{s.Suffers(f), noTarget.check(s), f.checkImpairments(s)})
}

// window returns the period in which faults are injected. It excludes the first and the last election timeout of the
// load. A run needs the time before the first fault as its baseline.
func (*random) window(s reckon.Setting) (from, to time.Duration) {
	from, to = s.Window(0, s.Duration)
	return max(from, s.ElectionTimeout), min(to, s.Duration-s.ElectionTimeout)
}

// Trial returns test settings with a load that is long enough.
func (*random) Trial() reckon.Trial {
	return reckon.Trial{Flags: map[string][]string{"duration": {"20s"}}}
}

// Requires returns nothing: simulated clusters can do all that a fault requires.
func (*random) Requires() []reckon.Requirement { return nil }

func (f *random) Strikes(s reckon.Setting, rng *rand.Rand) (all []reckon.Strike) {
	count := f.count
	if count == 0 {
		count = randomCount
	}
	from, to := f.window(s)
	if to-from < s.ElectionTimeout { // a recorded run, for which the window did not matter
		from, to = s.ElectionTimeout, s.Duration-s.ElectionTimeout
	}
	for i := range count {
		length := time.Duration((1 + 7*rng.Float64()) * float64(s.ElectionTimeout)).Truncate(time.Millisecond)
		length = min(length, to-from)
		at := from + time.Duration(rng.Float64()*float64(to-from-length)).Truncate(time.Millisecond)
		in := s
		in.FaultAt, in.FaultFor = &at, &length
		e, ok := f.drawFault(in, rng)
		if !ok {
			return nil
		}
		for _, strike := range e.fault.Strikes(in, rand.New(rand.NewPCG(rng.Uint64(), rng.Uint64()))) {
			strike.Word, strike.Line = e.word, fmt.Sprintf("%d %s", i, strike.Line)
			strike.Inject = skipOnError(strike.Inject)
			all = append(all, strike)
		}
	}
	slices.SortStableFunc(all, func(a, b reckon.Strike) int { return int(a.From - b.From) })
	return all
}

// drawFault draws an eligible fault by weight. It returns false if there is none.
func (f *random) drawFault(s reckon.Setting, rng *rand.Rand) (namedFault, bool) {
	var fit []namedFault
	for _, e := range f.eligibleFaults(s) {
		n, given := f.weights[e.word]
		if !given {
			n = 1
		}
		for range n {
			fit = append(fit, e)
		}
	}
	if len(fit) == 0 {
		return namedFault{}, false
	}
	return fit[rng.IntN(len(fit))], true
}

// skipOnError wraps an injection so that it is skipped if it fails, for example because other faults have left no
// leader.
func skipOnError(inject func(context.Context, reckon.Cluster) (reckon.Injection, error)) func(context.Context, reckon.Cluster) (reckon.Injection, error) {
	return func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		in, err := inject(ctx, c)
		if err == nil || ctx.Err() != nil {
			return in, err
		}
		heal, nothing := c.Degrade(ctx, link.Matrix{}) // an empty overlay passes verification
		return reckon.Injection{Detail: "skipped: " + err.Error(), Heal: heal}, nothing
	}
}
