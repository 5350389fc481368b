package faults

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// diskFault is a fault of a node's disk during the middle third of the load. If the node's process exits meanwhile, it
// is restarted when the disk is healed.
type diskFault struct {
	reckon.DiskFault
	name, doc, source string
	summary           string
	traits            reckon.Trait
	role              string // the default target
	plan              string // describes the injection in the plan; WHO stands for its target
	hitsWorkers       bool   // a worker can be its target
	flags             func(*pflag.FlagSet, *reckon.DiskFault)
	check             func(reckon.DiskFault) error
}

func registerDiskFault(template diskFault) {
	register(reckon.Word[reckon.Fault]{
		Name: template.name, Doc: template.doc, Source: template.source,
		Summary: template.summary, Group: reckon.DiskFaults, Traits: template.traits,
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := template
			if f.flags != nil {
				f.flags(fs, &f.DiskFault)
			}
			return &f
		},
	})
}

// diskRequirements returns the requirements of a fault that needs disks of the given kind.
func diskRequirements(faultName string, kind reckon.DiskKind) []reckon.Requirement {
	need := map[reckon.DiskKind]string{reckon.DiskFS: reckon.OwnDisks, reckon.DiskBlock: reckon.BlockDisks}
	return []reckon.Requirement{{Name: need[kind], By: "fault " + faultName}}
}

var _ reckon.Requirer = (*diskFault)(nil)

func (f *diskFault) Requires() []reckon.Requirement { return diskRequirements(f.name, f.Needs()) }

var _ reckon.SelfHealing = (*diskFault)(nil)

func (*diskFault) HealsItself() bool { return true }

var _ reckon.Targeter = (*diskFault)(nil)

func (f *diskFault) Targets() reckon.Targets {
	if f.hitsWorkers {
		return reckon.AnyNodes | reckon.ClientTarget
	}
	return reckon.AnyNodes
}

var _ reckon.Validator = (*diskFault)(nil)

func (f *diskFault) Validate(s reckon.Setting) error {
	var errs []error
	if !f.hitsWorkers || !targetsWorker(s) {
		errs = append(errs, validateTarget(s, f.Targets()), requireDisk(s, f.Needs()))
	}
	if cmp.Or(s.Target, f.role) == roleFollower {
		errs = append(errs, requireFollower(s))
	}
	// A real disk recognises only a log that is preallocated. Only etcd's is known to be.
	if f.Times != "" && !s.Simulated && (!s.Administered || targetsWorker(s)) {
		errs = append(errs, errors.New("--disk-distribution: real runs support it for etcd only; want --disk-delay"))
	}
	if f.check != nil {
		errs = append(errs, f.check(f.DiskFault))
	}
	return cmp.Or(errs...)
}

func (f *diskFault) hasExtremeSize() bool {
	return (f.Kind == reckon.DiskSlow && f.Delay == 0 && f.Times == "") || (f.Kind == reckon.DiskFailing && f.Share == 0)
}

func (f *diskFault) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	if f.hasExtremeSize() {
		return controlInjections(middleThird(s))
	}
	h := nodeFault{
		Kind: reckon.FaultyDisk, Disk: f.DiskFault, role: f.role,
		plan: f.plan, window: middleThird,
	}
	return h.Strikes(s, rng)
}

// nodeFaultActions returns the actions that inject h into each node.
func nodeFaultActions(nodes []reckon.Node, h reckon.NodeFault) (acts []action) {
	for _, n := range nodes {
		acts = append(acts, func(ctx context.Context) (undo, error) { return n.Inject(ctx, h) })
	}
	return acts
}
