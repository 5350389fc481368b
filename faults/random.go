package faults

import (
	"cmp"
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
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// random finds combinations that nobody thought of. It injects many faults at random times, and they may overlap.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    randomName,
		Summary: "inject overlapping random faults (simulator only)",
		Doc: "--random-count random faults are injected at random times during the whole load. They overlap, " +
			"and each lasts for one to eight election timeouts",
		Source: "random fault schedules of deterministic simulators (FoundationDB, TigerBeetle)",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &random{count: optionalCount{limit: 1000}, weights: map[string]int{}}
			fs.Var(&f.count, "random-count", "how many faults random draws (default: 12)")
			f.bind(fs)
			fs.Var((*weightsValue)(f), "random-weights",
				"relative `weights` of the faults that random draws, such as leader=5,rolling=0; others have weight 1")
			return f
		},
	})
}

const (
	randomName         = "random"
	defaultRandomCount = 12
	// minRandomLoadTimeouts is the minimum length of the load, in election timeouts.
	minRandomLoadTimeouts = 20
	// maxWeight bounds a weight in --random-weights.
	maxWeight = 1000
)

type random struct {
	count   optionalCount
	weights map[string]int
	churn   // the candidate faults
}

// bind creates the faults that random draws from: those of churn, and the node faults of simulated clusters.
func (r *random) bind(fs *pflag.FlagSet) {
	r.churn.bind(fs)
	for _, w := range reckon.Faults.All() {
		if !trait.MayBeDrawn(w.Name) {
			continue
		}
		faultFlags := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
		if h, ok := w.New(faultFlags).(*nodeFault); ok {
			r.candidates = append(r.candidates, namedFault{w.Name, h})
			if h.Kind == reckon.Twin { // no store survives it
				r.weights[w.Name] = 0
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
		if n, given := v.weights[e.name]; given {
			parts = append(parts, fmt.Sprintf("%s=%d", e.name, n))
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, ",")
}

func (v *weightsValue) Set(s string) error {
	var known []string
	for _, e := range v.candidates {
		known = append(known, e.name)
	}
	for part := range strings.SplitSeq(s, ",") {
		name, number, _ := strings.Cut(part, "=")
		name = trait.CanonicalNames(name)
		n, err := strconv.Atoi(number)
		switch {
		case err != nil || n < 0 || n > maxWeight:
			return fmt.Errorf("%q: want FAULT=NUMBER, with a whole number from 0 to %d", part, maxWeight)
		case !slices.Contains(known, name):
			return flags.Suggest("fault that heals itself", name, known)
		}
		v.weights[name] = n
	}
	return nil
}

var _ reckon.Describer[reckon.FaultInfo] = (*random)(nil)

// Info restricts the fault to simulated clusters. Overlapping faults may leave no target for the next one, which would
// make a real run inconclusive.
func (r *random) Info() reckon.FaultInfo {
	info := r.churn.Info()
	info.Only = reckon.SimulatedOnly
	return info
}

var _ reckon.Validator = (*random)(nil)

func (r *random) Validate(s reckon.Setting) error {
	if minLoad := minRandomLoadTimeouts * s.ElectionTimeout; s.Duration < minLoad {
		return fmt.Errorf("--duration %v: must be at least %v, which is %d election timeouts",
			s.Duration, minLoad, minRandomLoadTimeouts)
	}
	if from, to := r.window(s); to-from < s.ElectionTimeout && !s.Recorded {
		return fmt.Errorf("--fault-at and --fault-for leave %v for faults: want at least %v, one election timeout; "+
			"the first and the last election timeout of the load do not count", max(0, to-from), s.ElectionTimeout)
	}
	if err := s.CheckClusterKind(r); err != nil {
		return err
	}
	if err := requireNoTarget(s); err != nil {
		return err
	}
	return r.checkImpairments(s)
}

// window returns the period in which faults are injected. It excludes the first and the last election timeout of the
// load. A run needs the time before the first fault as its baseline.
func (*random) window(s reckon.Setting) (from, to time.Duration) {
	from, to = s.Window(0, s.Duration)
	return max(from, s.ElectionTimeout), min(to, s.Duration-s.ElectionTimeout)
}

var _ reckon.Trialer = (*random)(nil)

// Trial returns test settings with a load that is long enough.
func (*random) Trial() reckon.Trial {
	return reckon.Trial{Flags: map[string][]string{"duration": {"20s"}}}
}

var _ reckon.Requirer = (*random)(nil)

// Requires returns nothing: simulated clusters can do all that a fault requires.
func (*random) Requires() []reckon.Requirement { return nil }

func (r *random) Strikes(s reckon.Setting, rng *rand.Rand) (all []reckon.Strike) {
	if r.count.isControl() {
		return controlInjections(r.window(s))
	}
	count := cmp.Or(r.count.n, defaultRandomCount)
	from, to := r.window(s)
	if to-from < s.ElectionTimeout { // a recorded run, for which the window did not matter
		from = s.ElectionTimeout
		to = s.Duration - s.ElectionTimeout
	}
	for i := range count {
		timeouts := 1 + 7*rng.Float64()
		length := time.Duration(timeouts * float64(s.ElectionTimeout)).Truncate(time.Millisecond)
		length = min(length, to-from)
		at := from + time.Duration(rng.Float64()*float64(to-from-length)).Truncate(time.Millisecond)
		faultSetting := s
		faultSetting.FaultAt = &at
		faultSetting.FaultFor = &length
		drawn, ok := r.drawFault(faultSetting, rng)
		if !ok {
			return nil
		}
		for _, planned := range drawn.fault.Strikes(faultSetting, rand.New(rand.NewPCG(rng.Uint64(), rng.Uint64()))) {
			planned.Word = drawn.name
			planned.Line = fmt.Sprintf("%d %s", i, planned.Line)
			planned.Inject = skipOnError(planned.Inject)
			all = append(all, planned)
		}
	}
	slices.SortStableFunc(all, func(a, b reckon.Strike) int { return int(a.From - b.From) })
	return all
}

// drawFault draws an eligible fault by weight. It returns false if there is none.
func (r *random) drawFault(s reckon.Setting, rng *rand.Rand) (namedFault, bool) {
	var weighted []namedFault
	for _, e := range r.eligibleFaults(s) {
		weight, given := r.weights[e.name]
		if !given {
			weight = 1
		}
		for range weight {
			weighted = append(weighted, e)
		}
	}
	if len(weighted) == 0 {
		return namedFault{}, false
	}
	return weighted[rng.IntN(len(weighted))], true
}

// injectFunc is the type of reckon.Strike.Inject.
type injectFunc = func(context.Context, reckon.Cluster) (reckon.Injection, error)

// skipOnError wraps an injection so that it is skipped if it fails, for example because other faults have left no
// leader.
func skipOnError(inject injectFunc) injectFunc {
	return func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		in, err := inject(ctx, c)
		if err == nil || ctx.Err() != nil {
			return in, err
		}
		heal, overlayErr := c.Degrade(ctx, link.Matrix{}) // an empty overlay passes verification
		return reckon.Injection{Detail: "skipped: " + err.Error(), Heal: heal}, overlayErr
	}
}
