package faults

import (
	"cmp"
	"errors"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// A process gets too few resources, as with a noisy neighbour or a limit that is too low.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    starveName,
		Summary: "limit the leader's CPU, memory or disk bandwidth",
		Group:   reckon.OverloadFaults,
		Traits:  reckon.Throttles,
		Doc: "the leader is limited to --starve-cpu of a core, --starve-memory and --starve-io. The last two " +
			"limits restart it first",
		Source: "chaos-mesh (StressChaos); limits of containers",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &starve{}
			flags.PercentVar(fs, &f.CPU, "starve-cpu", 0.1,
				"the CPU limit of a starved process, in percent of one core; 0: no limit")
			flags.SizeVar(fs, &f.Memory, "starve-memory", 0,
				"the memory limit of a starved process, including its page cache; 0: no limit")
			flags.SizeVar(fs, &f.IO, "starve-io", 0,
				"the disk bandwidth of a starved process, per second and direction; 0: no limit")
			return f
		},
	})
}

const starveName = "starve"

type starve struct{ reckon.Limits }

var _ reckon.SelfHealing = (*starve)(nil)

func (*starve) HealsItself() bool { return true }

var _ reckon.Describer[reckon.FaultInfo] = (*starve)(nil)

func (*starve) Info() reckon.FaultInfo { return reckon.FaultInfo{Only: reckon.RealOnly} }

var _ reckon.Requirer = (*starve)(nil)

func (s *starve) Requires() []reckon.Requirement {
	all := []reckon.Requirement{{Name: reckon.ControlGroups, By: "fault " + starveName}}
	if s.IO > 0 {
		all = append(all, diskRequirements("starve with --starve-io", reckon.DiskFS)...)
	}
	return all
}

// minMemoryBytes is the memory that a program needs to run at all.
const minMemoryBytes = 4 << 20

var _ reckon.Targeter = (*starve)(nil)

func (*starve) Targets() reckon.Targets { return reckon.AnyNodes }

var _ reckon.Validator = (*starve)(nil)

func (s *starve) Validate(setting reckon.Setting) error {
	errs := []error{setting.CheckClusterKind(s), validateTarget(setting, s.Targets())}
	switch {
	case s.Limits == reckon.Limits{}:
		errs = append(errs, errors.New("no limit is set; set --starve-cpu, --starve-memory or --starve-io above 0"))
	case s.CPU > 0 && s.CPU < 0.01:
		errs = append(errs, errors.New("--starve-cpu: want at least 1, the least that the kernel allows, or 0"))
	case s.Memory > 0 && s.Memory < minMemoryBytes:
		errs = append(errs, errors.New("--starve-memory: want at least "+flags.Size(minMemoryBytes)))
	case s.IO > 0:
		errs = append(errs, requireDisk(setting, reckon.DiskFS))
	}
	return cmp.Or(errs...)
}

func (s *starve) Strikes(setting reckon.Setting, rng *rand.Rand) []reckon.Strike {
	h := nodeFault{
		Kind: reckon.Starved, Only: s.Limits, role: roleLeader, plan: "starve WHO",
		window: middleThird,
	}
	return h.Strikes(setting, rng)
}
