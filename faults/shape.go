package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/internal/run/ability"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// shape and cut affect links that the user chooses, like netem, pumba and chaos-mesh.
func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name: "shape",
		Doc: "the links between chosen hosts get more latency, more loss or other impairments. With " +
			"--fault-mtu, large packets vanish",
		Source: "netem, pumba, chaos-mesh",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &customLinkFault{}
			f.bind(fs)
			f.impairments.bind(fs)
			fs.Var(&f.trace, "fault-trace", "impairments that vary over time: a CSV file with columns such as time, "+
				"latency, loss and rate, or a Mahimahi trace")
			return f
		},
	})
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name:   "cut",
		Doc:    "the links between chosen hosts are cut, as the flags say",
		Source: "chaos-mesh (partition)",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &customLinkFault{cuts: true}
			f.bind(fs)
			reckon.CutModeVar(fs, &f.mode)
			return f
		},
	})
}

// customLinkFault cuts or impairs the links between the hosts that its flags name.
type customLinkFault struct {
	chosenLinks
	cuts        bool
	mode        reckon.CutMode
	impairments impairments
	trace       linkTrace
}

func (f *customLinkFault) Validate(s reckon.Setting) error {
	const advice = "choose the links as in --fault-from leader or --fault-between n1,n3"
	if err := cmp.Or(refuseTarget(s, advice), f.checkHostNames(s), f.checkEnds(s)); err != nil {
		return err
	}
	if err := f.checkFlags(s); err != nil {
		return err
	}
	errs := []error{rejectLinkDown(f.mode)}
	if !f.cuts {
		paths := f.candidatePaths(s)
		errs = append(errs, f.impairments.validate(s, paths), checkAddable(s, paths, f.trace.shapes()...))
	}
	return cmp.Or(errs...)
}

// checkFlags returns an error for impairments that are missing or contradict each other.
func (f *customLinkFault) checkFlags(s reckon.Setting) error {
	switch {
	case f.impairments.given && len(f.trace.rows) > 0:
		return errors.New("--fault-trace already sets the impairments; leave out --fault-latency, " +
			"--fault-loss and the like")
	case hasTooManySpans(s, &f.trace):
		from, to := middleThird(s)
		return fmt.Errorf("--fault-trace: it changes more than %d times in the %v of the fault: want fewer rows, "+
			"or a shorter --fault-for", maxTraceSpans, to-from)
	case !f.cuts && !f.impairments.given && len(f.trace.rows) == 0:
		return errors.New("no impairment is given; want one of --fault-latency, --fault-loss, --fault-rate, " +
			"--fault-jitter, --fault-duplicate, --fault-reorder, --fault-corrupt, --fault-burst, --fault-mtu, " +
			"or a netem line in --fault-netem; --netem describes the links throughout the run")
	}
	return nil
}

// hasTooManySpans reports whether the trace has more than maxTraceSpans spans within the fault's window.
func hasTooManySpans(s reckon.Setting, t *linkTrace) bool {
	from, to := middleThird(s)
	return len(t.spansWithin(from, to)) > maxTraceSpans
}

var _ ability.Noter = (*customLinkFault)(nil)

func (f *customLinkFault) Notes() []string {
	return append(f.impairments.notes(), f.trace.warnings()...)
}

func (f *customLinkFault) Requires() []reckon.Requirement { return cutRequirements(f.mode) }

// Trial returns test settings that affect the link between the leader and a follower.
func (f *customLinkFault) Trial() reckon.Trial {
	t := reckon.Trial{Flags: map[string][]string{"fault-between": {"leader,follower"}}}
	if !f.cuts {
		t.Flags["fault-latency"] = []string{"50ms"}
	}
	return t
}

func (f *customLinkFault) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	if f.impairments.isControl() {
		return controlStrikes(from, to)
	}
	tgt := drawTarget(s, roleLeader, rng)
	shape, _ := f.impairments.shape(link.Shape{Cut: true}) // has been validated
	spans := []traceSpan{{from, to, shape}}
	if len(f.trace.rows) > 0 {
		spans = f.trace.spansWithin(from, to)
	}
	var all []reckon.Strike
	for _, span := range spans {
		plan := "cut the links " + f.describeLinks(nil)
		if !f.cuts && !span.shape.Cut {
			plan = fmt.Sprintf("add to the links %s: %v", f.describeLinks(nil), span.shape)
		}
		apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
			r := tgt.resolveIn(c)
			paths, err := f.paths(ctx, r)
			if err != nil {
				return reckon.Injection{}, err
			}
			if f.cuts || span.shape.Cut {
				return inject(ctx, "cut the links "+f.describeLinks(r), cut(c, paths, f.mode))
			}
			m := link.Matrix{}
			for _, p := range paths {
				m[p] = span.shape
			}
			return inject(ctx, fmt.Sprintf("added to the links %s: %v", f.describeLinks(r), span.shape), degrade(c, m))
		}
		all = append(all, reckon.Strike{From: span.from, To: span.to, Name: plan, Inject: apply})
	}
	return all
}
