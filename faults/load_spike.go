package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "load-spike",
		Summary: "raise the rate of the load for a while",
		Group:   reckon.OverloadFaults,
		Traits:  reckon.RaisesLoad,
		Doc:     "the clients send --spike-rate operations per second instead of --rate",
		Source:  "recovery after a burst of requests (etcd-io/etcd#10902)",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &loadSpike{}
			fs.Float64Var(&f.rate, "spike-rate", 0, "operations per second during a spike (default: five times --rate)")
			return f
		},
	})
}

const (
	defaultSpikeFactor = 5
	maxSpikeRate       = 1e6 // as for --rate
)

// loadSpike raises the rate of the load. The plan passes its windows to the workloads, so an injection only marks the
// time. It is not SelfHealing, because churn and random must keep their draws.
type loadSpike struct{ rate float64 }

func (l *loadSpike) rateIn(s reckon.Setting) float64 {
	return cmp.Or(l.rate, defaultSpikeFactor*s.Rate)
}

var _ reckon.Validator = (*loadSpike)(nil)

func (l *loadSpike) Validate(s reckon.Setting) error {
	switch rate := l.rateIn(s); {
	case s.InFlight > 0:
		return errors.New("--arrival-process closed: a closed loop has no rate to raise; use uniform or poisson")
	case s.Rate == 0:
		return errors.New("it needs a workload with a --rate, such as uniform")
	case !(rate > s.Rate && rate <= maxSpikeRate):
		return fmt.Errorf("--spike-rate %v: must be above the --rate of %v, and at most 1,000,000", rate, s.Rate)
	}
	return requireNoTarget(s)
}

func (l *loadSpike) Strikes(s reckon.Setting, _ *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	rates := fmt.Sprintf("the load from %s to %s ops/s", human.Number(s.Rate), human.Number(l.rateIn(s)))
	mark := func(ctx context.Context, _ reckon.Cluster) (reckon.Injection, error) {
		return inject(ctx, "raised "+rates)
	}
	return []reckon.Strike{
		{From: from, To: to, Name: "raise " + rates, Rate: l.rateIn(s), Punctual: true, Inject: mark},
	}
}
