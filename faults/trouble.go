package faults

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/disk"
)

// trouble is a fault that has something wrong with a node's disk during the middle third of the load. The
// node's process may end by itself meanwhile, and is started again when the disk is mended.
type trouble struct {
	disk.Trouble
	word, doc, from string
	role            string // whom it strikes unless another target is named
	does            string // "make the disk of WHO slow", for the plan
	flags           func(*pflag.FlagSet, *disk.Trouble)
	check           func(disk.Trouble) error
}

// registerTrouble registers the word.
func registerTrouble(t trouble) {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{Name: t.word, Doc: t.doc, Source: t.from, New: func(fs *pflag.FlagSet) reckon.Fault {
		f := t
		if f.flags != nil {
			f.flags(fs, &f.Trouble)
		}
		return &f
	}})
}

// diskNeed returns what a fault requires that needs members with a disk of the kind.
func diskNeed(word string, kind disk.Kind) []reckon.Requirement {
	need := map[disk.Kind]string{disk.FS: reckon.OwnDisks, disk.Block: reckon.BlockDisks}
	return []reckon.Requirement{{Name: need[kind], By: "fault " + word}}
}

func (f *trouble) Requires() []reckon.Requirement { return diskNeed(f.word, f.Needs()) }

func (*trouble) HealsItself() bool { return true }

func (f *trouble) Validate(s reckon.Setting) error {
	errs := []error{anyTarget.check(s), wantDisk(s, f.Needs())}
	if s.Target == follows || s.Target == "" && f.role == follows {
		errs = append(errs, wantNodes(s, 2, 0, "so that there is a follower"))
	}
	// Only etcd's log is known to be allocated before it is written, which a real disk needs to recognise it.
	if f.Times != "" && !s.Simulated && !s.Administered {
		errs = append(errs, errors.New("--disk-distribution: real runs support it for etcd only; want --disk-delay"))
	}
	if f.check != nil {
		errs = append(errs, f.check(f.Trouble))
	}
	return first(errs)
}

func (f *trouble) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	h := harm{Harm: reckon.Harm{Kind: reckon.DiskTrouble, Disk: f.Trouble}, role: f.role, does: f.does, window: middle}
	return h.Strikes(s, rng)
}

// harmAll returns what harms every node.
func harmAll(nodes []reckon.Node, h reckon.Harm) (acts []act) {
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
