package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A region is lost or cut off as a whole, as in the outages that providers of public clouds report.
// Whether the store goes on depends on how many of its members live there.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "lose-region",
		Summary: "kill every node in one region",
		Group:   reckon.CrashFaults,
		Traits:  reckon.Regional,
		Doc:     "every node in the leader's region is killed (SIGKILL), or in the region that the flag names",
		Source:  "outages of availability zones",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &region{}
			f.bind(fs)
			signalVar(fs, &f.signal)
			return f
		},
	})
	register(reckon.Word[reckon.Fault]{
		Name:    "cut-region",
		Summary: "cut one region from all others",
		Group:   reckon.NetworkFaults,
		Traits:  reckon.Regional,
		Doc:     "the leader's region, or the one that the flag names, is cut from all others, clients included",
		Source:  "NEAT: complete partition; GitHub's incident of October 2018",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &region{cuts: true}
			f.bind(fs)
			reckon.CutModeVar(fs, &f.mode)
			return f
		},
	})
}

// region affects all hosts of one region.
type region struct {
	name   string // "" for the leader's region at the time of the injection
	cuts   bool
	mode   reckon.CutMode
	signal reckon.State
}

func (reg *region) bind(fs *pflag.FlagSet) {
	fs.StringVar(&reg.name, "fault-region", "", "the region that is lost or cut off (default: the leader's)")
}

var _ reckon.Validator = (*region)(nil)

func (reg *region) Validate(s reckon.Setting) error {
	if s.Regions == nil {
		return errors.New("there are no regions; want a topology that has some, such as wan")
	}
	known := map[string]bool{}
	for host, region := range s.Regions {
		if slices.Contains(s.Nodes, host) || (reg.cuts && slices.Contains(s.Clients, host)) {
			known[region] = true
		}
	}
	if reg.name != "" && !known[flags.ResolveRegion(s.Regions, reg.name)] {
		return flags.Suggest("--fault-region", reg.name, slices.Sorted(maps.Keys(known)))
	}
	errs := []error{refuseTarget(s, "choose a region with --fault-region"), rejectLinkDown(reg.mode)}
	if reg.cuts && len(known) == 1 {
		errs = append(errs, errors.New("every node is in one region, so there is nothing to cut it from"))
	}
	return cmp.Or(errs...)
}

var _ reckon.Requirer = (*region)(nil)

func (reg *region) Requires() []reckon.Requirement { return cutRequirements(reg.mode) }

var _ reckon.Trialer = (*region)(nil)

// Trial returns test settings in which each node has its own region.
func (reg *region) Trial() reckon.Trial { return reckon.Trial{Topology: "wan"} }

func (reg *region) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	tgt := drawTarget(s, roleLeader, rng)
	where := "the leader's region"
	if reg.name != "" {
		where = reg.name
	}
	verb, pastTense := stateVerbs(reg.signal)
	plan := verb + " every node in " + where
	if reg.cuts {
		plan = "cut " + where + " from all others"
	}
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		name := flags.ResolveRegion(s.Regions, reg.name)
		if name == "" {
			leader, err := c.Leader(ctx)
			if err != nil {
				return reckon.Injection{}, err
			}
			name = s.Regions[leader.Name()]
		}
		r := tgt.resolveIn(c)
		if reg.cuts {
			groups, err := r.hostsOfNames(ctx, []string{name, allOthers})
			if err != nil {
				return reckon.Injection{}, err
			}
			inside := groups[0]
			outside := groups[1]
			detail := fmt.Sprintf("cut %s (%s) from all others", name, joinNames(inside))
			injection, err := inject(ctx, detail, cut(c, link.Cut(inside, outside).Paths(), reg.mode))
			injection.Region = name
			return injection, err
		}
		victims := slices.DeleteFunc(r.liveNodes(), func(n reckon.Node) bool { return s.Regions[n.Name()] != name })
		if len(victims) == 0 {
			return reckon.Injection{}, fmt.Errorf("every node in %s is dead already", name)
		}
		return inject(ctx, fmt.Sprintf("%s all of %s (%s)", pastTense, name, joinNodes(victims)),
			holdAll(c, victims, reg.signal)...)
	}
	return []reckon.Strike{{From: from, To: to, Name: plan, Inject: apply}}
}
