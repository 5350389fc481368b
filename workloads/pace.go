package workloads

import (
	"math"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// This file says when the operations of a workload are due, if spikes raise its rate.
//
// A workload plans a steady load. During a spike, the run passes through that plan faster. So a spike changes only when
// operations are due, and Poisson arrivals stay Poisson arrivals.

// A Pace maps the time of a steady load, in seconds, to the time of the run.
type Pace struct {
	rate   float64
	spikes []spike
	length float64 // the steady time that fits into the load
}

type spike struct {
	reckon.Spike
	from, to float64 // in steady time
}

// NewPace returns the pace of a workload that sends rate operations per second outside the setting's spikes.
func NewPace(s reckon.Setting, rate float64) Pace {
	p := Pace{rate: rate}
	gained := 0.0
	for _, k := range s.Spikes {
		from := k.From.Seconds() + gained
		gained += float64((k.To - k.From).Seconds() * (k.Rate/rate - 1)) // the conversion prevents a fused multiply-add
		p.spikes = append(p.spikes, spike{k, from, k.To.Seconds() + gained})
	}
	p.length = s.Duration.Seconds() + gained
	return p
}

// Arrivals returns how many operations are due during the load, on average.
func (p Pace) Arrivals() float64 { return p.rate * p.length }

// Due returns when the n-th of evenly spaced operations is due, counted from 0.
func (p Pace) Due(n int) time.Duration { return p.At(float64(n) / p.rate) }

// At returns when the operation is due that the steady load has after that many seconds.
func (p Pace) At(steady float64) time.Duration {
	begun := sort.Search(len(p.spikes), func(i int) bool { return p.spikes[i].from > steady })
	if begun == 0 {
		return time.Duration(steady * float64(time.Second))
	}
	k := p.spikes[begun-1]
	if steady >= k.to {
		return k.To + nearestDuration(steady-k.to)
	}
	return k.From + nearestDuration((steady-k.from)*p.rate/k.Rate)
}

func nearestDuration(seconds float64) time.Duration {
	return time.Duration(math.Round(seconds * float64(time.Second)))
}
