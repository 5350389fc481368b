package faults

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/disk"
)

// diskFault is a fault of a node's disk during the middle third of the load. If the node's process exits meanwhile, it
// is restarted when the disk is healed.
type diskFault struct {
	disk.Trouble
	word, doc, from string
	role            string // the default target
	does            string // "make the disk of WHO slow", for the plan
	flags           func(*pflag.FlagSet, *disk.Trouble)
	check           func(disk.Trouble) error
}

func registerDiskFault(t diskFault) {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{Name: t.word, Doc: t.doc, Source: t.from, New: func(fs *pflag.FlagSet) reckon.Fault {
		f := t
		if f.flags != nil {
			f.flags(fs, &f.Trouble)
		}
		return &f
	}})
}

// diskRequirements returns the requirements of a fault that needs disks of the given kind.
func diskRequirements(word string, kind disk.Kind) []reckon.Requirement {
	need := map[disk.Kind]string{disk.FS: reckon.OwnDisks, disk.Block: reckon.BlockDisks}
	return []reckon.Requirement{{Name: need[kind], By: "fault " + word}}
}

func (f *diskFault) Requires() []reckon.Requirement { return diskRequirements(f.word, f.Needs()) }

func (*diskFault) HealsItself() bool { return true }

func (f *diskFault) Validate(s reckon.Setting) error {
	errs := []error{anyTarget.check(s), wantDisk(s, f.Needs())}
	if s.Target == roleFollower || (s.Target == "" && f.role == roleFollower) {
		errs = append(errs, wantNodes(s, 2, 0, "so that there is a follower"))
	}
	// Only etcd's log is known to be allocated before it is written, which a real disk needs to recognise it.
	if f.Times != "" && !s.Simulated && !s.Administered {
		errs = append(errs, errors.New("--disk-distribution: real runs support it for etcd only; want --disk-delay"))
	}
	if f.check != nil {
		errs = append(errs, f.check(f.Trouble))
	}
	return firstError(errs)
}

func (f *diskFault) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	h := nodeFault{Harm: reckon.Harm{Kind: reckon.DiskTrouble, Disk: f.Trouble}, role: f.role, does: f.does, window: middleThird}
	return h.Strikes(s, rng)
}

// nodeFaultActions returns the actions that inject h into each node.
func nodeFaultActions(nodes []reckon.Node, h reckon.Harm) (acts []action) {
	for _, n := range nodes {
		acts = append(acts, func(ctx context.Context) (undo, error) {
			x, ok := n.(reckon.Harmable)
			if !ok {
				return nil, errors.New("this cluster cannot suffer it")
			}
			return x.Harm(ctx, h)
		})
	}
	return acts
}
