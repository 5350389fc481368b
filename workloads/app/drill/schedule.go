package drill

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// firstScenario finds most bugs, so it runs first, and supplies the timeline of a problem that several have shown.
const firstScenario = "cut-off"

func compareFirst(a, b string) int {
	switch {
	case a == b:
		return 0
	case a == firstScenario:
		return -1
	case b == firstScenario:
		return 1
	}
	return 0
}

// A Task is a scenario that is to be run.
type Task struct {
	Scenario string
	Flags    plan.Flags
}

// compareTasks orders the scenarios. After the first, the longest begin first, so that all jobs end at about the same
// time.
func compareTasks(a, b Task) int {
	return cmp.Or(compareFirst(a.Scenario, b.Scenario), cmp.Compare(b.length(), a.length()))
}

// length returns about how long the load and the wait take if the scenario passes.
func (t Task) length() time.Duration {
	load := flagDuration(t.Flags, "duration", 0)
	if t.Flags["faults"] != nil {
		load = max(load-apprecord.MaxDelay, slack*time.Second)
	}
	switch s := findScenario(t.Scenario); {
	case s.name == StaleView: // it waits for the whole time, and then restarts an instance
		return load + t.Recovery() + usualStartup*time.Second
	case s.warnsOnly: // many applications pass it only with a warning, after the whole wait
		return load + t.Recovery()/2
	case s.name == "standby-revoked": // its plan has time to wait for the standbys
		return max(load-t.Recovery(), slack*time.Second)
	}
	return load
}

// Recovery returns how long the scenario waits before it fails.
func (t Task) Recovery() time.Duration {
	return flagDuration(t.Flags, "app-recovery-timeout", baseRecovery*time.Second)
}

// flagDuration returns the flag's last value, or usual if it has none.
func flagDuration(flags plan.Flags, name string, usual time.Duration) time.Duration {
	for _, text := range flags[name] {
		if given, err := time.ParseDuration(text); err == nil {
			usual = given
		}
	}
	return usual
}

const (
	// usualStartup stands in for the Startup of an older drill.
	usualStartup = 8
	// ending is about how long a run takes to settle, to be checked and to be drawn.
	ending = 4
)

// startupSeconds returns how long a scenario takes until its load: the application starts, acquires its holdings, and
// renews its leases, which clients do after a third of the TTL.
func startupSeconds(seen Observation) int {
	const minSteady = 3
	ttl := int(seen.App.Observed.LongestTTL())
	return int((seen.Requests.ReadyAt + seen.Kept.WarmUp).Seconds()) + max(minSteady, ttl/3) + 1
}

// Estimate returns about how long the task takes if it passes.
func (d *Drill) Estimate(t Task) time.Duration {
	return t.length() + time.Duration(cmp.Or(d.Startup, usualStartup)+ending)*time.Second
}

// TotalTime returns when the last run ends, if each of the jobs takes the next one as soon as it is free.
func TotalTime(runs []time.Duration, jobs int) time.Duration {
	ends := make([]time.Duration, max(1, min(jobs, len(runs))))
	for _, length := range runs {
		ends[slices.Index(ends, slices.Min(ends))] += length
	}
	return slices.Max(ends)
}
