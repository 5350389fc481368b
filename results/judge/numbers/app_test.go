package numbers

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/results"
)

// probedEvery100ms returns ten seconds of probes that take up to maxTook, each answered at a random instant of that.
func probedEvery100ms(rng *rand.Rand, maxTook time.Duration, yes func(at float64) bool) (all []apprecord.Probe) {
	for call := time.Duration(0); call < 10*time.Second; call += 100 * time.Millisecond {
		took := time.Duration(rng.Int64N(int64(maxTook)))
		answered := call + time.Duration(rng.Int64N(int64(took)+1))
		all = append(all, apprecord.Probe{Call: call, Return: call + took, OK: yes(answered.Seconds())})
	}
	return all
}

// handOver returns a service in which c1 leads until the first instant, and c2 from the second.
func handOver(seed uint64, maxTook time.Duration, until, from float64) results.AppService {
	rng := rand.New(rand.NewPCG(seed, 0))
	instance := func(name string, leads func(float64) bool) *appProbes {
		serving := probedEvery100ms(rng, maxTook, func(float64) bool { return true })
		return &appProbes{instance: name, serving: serving, leader: probedEvery100ms(rng, maxTook, leads)}
	}
	return appService(&record{}, faultWindow{FaultFrom: -1}, "app", []*appProbes{
		instance("c1", func(at float64) bool { return at < until }), instance("c2", func(at float64) bool { return at >= from }),
	})
}

func TestSlowProbesProveNoOverlapOfCleanHandOver(t *testing.T) {
	for seed := range uint64(200) {
		if l := handOver(seed, time.Second, 5, 5).Leadership; l.Several != 0 {
			t.Fatalf("seed %d: %+v", seed, l)
		}
	}
}

func TestAppLeadership(t *testing.T) {
	l := handOver(1, time.Millisecond, 7, 5).Leadership
	assert.GreaterOrEqual(t, l.Several, 1800.0, "two leaders for 2 s")
	assert.LessOrEqual(t, l.Several, 2000.0, "two leaders for 2 s")
	assert.Zero(t, l.None, "two leaders for 2 s")
	l = handOver(1, time.Millisecond, 4, 7).Leadership
	assert.InDelta(t, 3000.0, l.None, 100, "no leader for 3 s")
	assert.Zero(t, l.Several, "no leader for 3 s")
}

func TestAppOutageNeedsMostInstances(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	down := func(from, to float64) *appProbes {
		return &appProbes{serving: probedEvery100ms(rng, time.Millisecond, func(at float64) bool { return at < from || at >= to })}
	}
	s := appService(&record{}, faultWindow{FaultFrom: time.Second}, "app",
		[]*appProbes{down(2, 5), down(3, 11)})
	g := s.Longest
	assert.True(t, g.Outage, "both are down for 2 s")
	assert.False(t, g.Unfinished, "both are down for 2 s")
	assert.InDelta(t, 2000.0, g.Length, 110, "both are down for 2 s")
	g = s.Instances[1].Longest
	assert.True(t, g.Outage, "the second is down from 3 s on")
	assert.True(t, g.Unfinished, "the second is down from 3 s on")
	assert.Equal(t, 3.0, g.At, "the second is down from 3 s on")
}
