package testbed

import (
	"context"
	"math"
	"time"

	"github.com/prometheus/procfs"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
)

// SampleNoise records the machine's activity until ctx ends: CPU time stolen by the hypervisor (see proc(5)), busy time
// of the CPUs that the command may use, the part of it that is not this command's, and the share of time in which some
// task waited for CPU, disk or memory. The last is pressure stall information; see the kernel's
// Documentation/accounting/psi.rst.
//
// Under a CPU quota, it also records the quota and how often it was used up. The pressure is then that of the limited
// control group, if the kernel has it.
//
// It also records what this command and other work wrote to the disks that hold dataDirs.
func SampleNoise(ctx context.Context, event func(history.Event), dataDirs ...string) {
	quota := resources.CPUQuota()
	disks := resources.DisksOf(dataDirs)
	last := readNoise(quota, disks)
	ledger := resources.LedgerFrom(last.writes)
	clock.Every(ctx, resources.SampleInterval, func() {
		now := readNoise(quota, disks)
		data := now.percentagesSince(last)
		own, other, known := ledger.Split(last.writes, now.writes)
		if micros := float64(now.at.Sub(last.at).Microseconds()); known && micros > 0 {
			data[resources.OwnWritesKey] = stats.Round(own/micros, 3)
			data[resources.OtherWritesKey] = stats.Round(other/micros, 3)
		}
		if len(data) > 0 {
			event(history.NewNoise(data))
		}
		last = now
	})
}

// noise is a reading of the machine's counters.
type noise struct {
	at                 time.Time
	total, idle, steal float64            // jiffies
	pressure           map[string]float64 // microseconds stalled since boot, by resource
	// competing is the jiffies of the hypervisor and of all processes, except those with a lower priority. Those are
	// niced, and yield to the nodes only if they are in the same scheduling group; see sched(7). own is the jiffies of
	// this command.
	competing, niced, own float64
	ownKnown              bool
	writes                resources.Writes

	quota     float64 // cores; 0 if there is none
	throttled time.Duration
}

// readNoise reads the counters. quota may be nil.
func readNoise(quota *resources.Quota, disks []string) noise {
	n := noise{at: time.Now(), pressure: map[string]float64{}}
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return n
	}
	if stat, err := proc.Stat(); err == nil {
		n.addCPUs(stat, resources.CommandCPUs())
	}
	n.own, n.ownKnown = resources.CommandTicks()
	n.writes = resources.ReadWrites(disks)
	for _, resource := range []string{"cpu", "io", "memory"} {
		var pressure procfs.PSIStats
		if quota != nil {
			pressure = quota.Pressure(resource)
		}
		if pressure.Some == nil {
			pressure, _ = proc.PSIStatsForResource(resource) // not every kernel has it
		}
		if pressure.Some != nil {
			n.pressure[resource] = float64(pressure.Some.Total)
		}
	}
	if quota != nil {
		n.quota, n.throttled = quota.Cores, quota.Throttled()
	}
	return n
}

// addCPUs adds up the times of the CPUs that the command may use. All CPUs count if mayUse is nil or matches none, as
// in a container that numbers them again.
func (n *noise) addCPUs(stat procfs.Stat, mayUse func(cpu int) bool) {
	for cpu, times := range stat.CPU {
		if mayUse != nil && mayUse(int(cpu)) {
			n.addTimes(times)
		}
	}
	if n.total == 0 {
		n.addTimes(stat.CPUTotal)
	}
}

// addTimes adds the times of a CPU. Guest time is part of user time. Whole jiffies keep the differences exact.
func (n *noise) addTimes(t procfs.CPUStat) {
	jiffies := func(seconds float64) float64 { return math.Round(100 * seconds) }
	n.total += jiffies(t.User + t.Nice + t.System + t.Idle + t.Iowait + t.IRQ + t.SoftIRQ + t.Steal)
	n.idle += jiffies(t.Idle + t.Iowait)
	n.steal += jiffies(t.Steal)
	n.niced += jiffies(t.Nice)
	n.competing += jiffies(t.User + t.System + t.Steal)
}

// percentagesSince returns the stolen, busy and stalled shares of the time since last, in percent. It adds the
// CPU quota, in cores.
func (n noise) percentagesSince(last noise) map[string]float64 {
	data := map[string]float64{}
	if total := n.total - last.total; total > 0 {
		data["steal_pct"] = 100 * (n.steal - last.steal) / total
		data["busy_pct"] = 100 * (1 - (n.idle-last.idle)/total)
		if own := n.own - last.own; n.ownKnown && last.ownKnown && own >= 0 { // it can fall when another run ends
			other := n.competing - last.competing - own // below 0 if the command has niced work of its own
			data["other_cpu_pct"] = 100 * max(0, other) / total
			data["niced_cpu_pct"] = 100 * max(0, n.niced-last.niced+min(0, other)) / total
		}
	}
	elapsed := float64(n.at.Sub(last.at).Microseconds())
	for resource, us := range n.pressure {
		if before, ok := last.pressure[resource]; ok && elapsed > 0 {
			data["psi_"+resource+"_pct"] = min(100, 100*(us-before)/elapsed)
		}
	}
	if n.quota > 0 && elapsed > 0 {
		data[resources.QuotaKey] = n.quota
		// A sample covers only a few periods, and the first may have begun before it.
		data["throttled_pct"] = min(100, 100*float64((n.throttled-last.throttled).Microseconds())/elapsed)
	}
	return data
}
