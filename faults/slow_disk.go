package faults

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/flushtime"
)

// Slow disks are the commonest complaint of etcd's operators.
func init() {
	registerDiskFault(diskFault{
		name:    "slow-disk",
		summary: "delay every flush of the leader's disk",
		doc: "each flush of the leader's disk takes --disk-delay longer, plus a random time with the mean " +
			"--disk-spread. With --disk-distribution, each fsync of the log takes a measured time instead",
		source: "etcd's documentation (slow disks); fail-slow hardware (Gunawi et al., FAST'18)",
		role:   roleLeader, plan: "make the disk of WHO slow", hitsWorkers: true,
		Kind: reckon.DiskSlow,
		flags: func(fs *pflag.FlagSet, t *reckon.DiskFault) {
			flags.SecondsVar(fs, &t.Delay, "disk-delay", 100*time.Millisecond,
				"how much longer each flush of a slow disk takes; a real fsync usually flushes twice, "+
					"and a simulated one once")
			flags.SecondsVar(fs, &t.Spread, "disk-spread", 0,
				"the mean of a random, exponentially distributed delay on top of --disk-delay")
			measured := &distributionValue{diskFault: t, flags: fs}
			fs.Var(measured, "disk-distribution", "in place of --disk-delay, "+flushtime.Usage)
		},
		check: func(t reckon.DiskFault) error {
			if t.Times != "" {
				if t.Delay != 0 || t.Spread != 0 {
					return errors.New("--disk-distribution cannot be combined with --disk-delay or --disk-spread")
				}
				return nil
			}
			if t.Delay != 0 && (t.Delay < time.Millisecond || t.Delay > time.Hour) {
				return fmt.Errorf("--disk-delay %v: must be 0, or from 1ms to 1h", t.Delay)
			}
			if t.Delay == 0 && t.Spread > 0 { // the fault and its heal are verified by the delay
				return errors.New("--disk-spread: needs a --disk-delay of at least 1ms")
			}
			if t.Spread < 0 || t.Spread > time.Hour {
				return fmt.Errorf("--disk-spread %v: must be from 0 to 1h", t.Spread)
			}
			return nil
		},
	})
}

// distributionValue is the value of --disk-distribution. Setting it clears the default of --disk-delay.
type distributionValue struct {
	flushtime.Distribution
	diskFault *reckon.DiskFault
	flags     *pflag.FlagSet
}

func (v *distributionValue) Set(s string) error {
	if err := v.Distribution.Set(s); err != nil {
		return err
	}
	v.diskFault.Times = v.String()
	if !v.flags.Changed("disk-delay") {
		v.diskFault.Delay = 0
	}
	return nil
}

var _ reckon.Noter = (*diskFault)(nil)

// Notes says what was read from a file of fsync times.
func (f *diskFault) Notes() []string {
	times, err := flushtime.Parse(f.Times)
	if err != nil { // there is none
		return nil
	}
	return []string{"disk-distribution: " + times.Summary()}
}
