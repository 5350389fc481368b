package compose

import (
	"cmp"
	"slices"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/reckon-bench/reckon/reckon/machine/rootfs"
)

// A Healthcheck is a service's health check, merged with that of its image.
type Healthcheck struct {
	Args    []string // may hold secrets
	Text    string   // the command before interpolation
	Timeout time.Duration
	// StartTime is how long Docker may take to call a service unhealthy that never passes the check.
	StartTime time.Duration
}

// Docker's defaults.
const (
	healthInterval, healthTimeout = 30 * time.Second, 30 * time.Second
	healthRetries                 = 3
)

// MaxStartTime bounds the time that a service gets to start.
const MaxStartTime = 24 * time.Hour

// healthcheck returns nil if the service has no check, or it is disabled. It leaves Text empty.
func healthcheck(own *types.HealthCheckConfig, image *rootfs.Healthcheck) *Healthcheck {
	own = cmp.Or(own, &types.HealthCheckConfig{})
	image = cmp.Or(image, &rootfs.Healthcheck{})
	test := image.Test
	if len(own.Test) > 0 {
		test = own.Test
	}
	if own.Disable || len(test) < 2 || test[0] == "NONE" {
		return nil
	}
	duration := func(own *types.Duration, image, fallback time.Duration) time.Duration {
		return cmp.Or(max(0, time.Duration(valueOf(own))), image, fallback)
	}
	h := &Healthcheck{Args: test[1:], Timeout: duration(own.Timeout, image.Timeout, healthTimeout)}
	if test[0] == "CMD-SHELL" {
		h.Args = append([]string{"/bin/sh", "-c"}, h.Args...)
	}
	attempt := float64(duration(own.Interval, image.Interval, healthInterval)) + float64(h.Timeout)
	retries := float64(cmp.Or(valueOf(own.Retries), image.Retries, healthRetries))
	startPeriod := float64(duration(own.StartPeriod, image.StartPeriod, 0))
	h.StartTime = time.Duration(min(startPeriod+retries*attempt, float64(MaxStartTime)))
	return h
}

// valueOf returns the value of an optional setting, or zero.
func valueOf[T any](p *T) (value T) {
	if p != nil {
		value = *p
	}
	return value
}

// minStartTime is the time to start for a service without a health check, for which Compose has no limit.
const minStartTime = time.Minute

// StartTime returns how long the services may take to start: the sum along the longest chain of dependencies.
func (p *Project) StartTime() (longest time.Duration) {
	readyAt := map[string]time.Duration{}
	for range p.Services { // no chain is longer
		for _, s := range p.Services {
			var start time.Duration
			for _, name := range slices.Concat(s.StartAfter, s.ReadyAfter) {
				start = max(start, readyAt[name])
			}
			readyAt[s.Name] = start + max(minStartTime, valueOf(s.Healthcheck).StartTime)
			longest = max(longest, readyAt[s.Name])
		}
	}
	return min(longest, MaxStartTime)
}
