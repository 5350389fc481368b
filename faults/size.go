package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/internal/syntax/flagsyntax"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// impairments holds the flags that say how a fault degrades links. They are the flags of links, with the prefix
// "fault-". If none is given, the fault uses its own default.
type impairments struct {
	parts *link.Flags
	given bool
}

// bind declares the flags. Each prints as empty until it is given, so that only given flags are recorded.
func (imp *impairments) bind(fs *pflag.FlagSet) {
	imp.parts = link.NewFlags(0)
	imp.parts.Set.VisitAll(func(f *pflag.Flag) {
		f.Value = &givenValue{Value: f.Value, impairments: imp}
		f.DefValue = ""
	})
	imp.parts.Bind(fs, impairmentPrefix)
	imp.parts.BindNetem(fs, netemFlag)
	line := fs.Lookup(netemFlag)
	line.Value = &givenValue{Value: line.Value, impairments: imp}
}

// notes says what was read from a file of delays or a netem line.
func (imp *impairments) notes() []string {
	if !imp.given {
		return nil
	}
	return imp.parts.Notes()
}

// warnings reports a file of delays that misrepresents its links.
func (imp *impairments) warnings() []string {
	if !imp.given {
		return nil
	}
	return imp.parts.Warnings()
}

const (
	impairmentPrefix = "fault-"
	netemFlag        = impairmentPrefix + "netem"
)

// givenValue wraps the value of an impairment flag, and records whether it was set.
type givenValue struct {
	pflag.Value
	impairments *impairments
	given       bool
}

func (v *givenValue) String() string {
	if !v.given {
		return ""
	}
	return v.Value.String()
}

func (v *givenValue) Set(s string) error {
	if err := v.Value.Set(s); err != nil {
		return err
	}
	v.given, v.impairments.given = true, true
	return nil
}

// SyntaxWarnings returns those of the wrapped value.
func (v *givenValue) SyntaxWarnings() []string {
	if w, ok := v.Value.(flagsyntax.SyntaxWarner); ok {
		return w.SyntaxWarnings()
	}
	return nil
}

// isControl reports whether the impairments are 0 on purpose, as opposed to a share of no latency.
func (imp *impairments) isControl() bool {
	s, err := imp.shape(link.Shape{})
	return imp.given && imp.parts.ZeroGiven() && err == nil && s == link.Shape{}
}

// validShape returns the shape that the flags of a fault describe. A loss of 100% is a cut.
func validShape(parts *link.Flags) (link.Shape, error) {
	s, err := parts.Shape()
	if err != nil {
		return s, err
	}
	if s.Loss == 1 {
		return link.Shape{Cut: true}, nil
	}
	return s, parts.Validate()
}

// shape returns the impairments that were given, or fallback if none were. It returns an error if they are invalid or
// would change nothing by accident.
func (imp *impairments) shape(fallback link.Shape) (link.Shape, error) {
	if !imp.given {
		return fallback, nil
	}
	s, err := validShape(imp.parts)
	if err == nil && s == (link.Shape{}) && !imp.parts.ZeroGiven() {
		err = errors.New("latency, loss and all other impairments are 0, so the fault would have no effect; " +
			"set one above 0")
	}
	if err != nil {
		return s, fmt.Errorf("--%s%w", impairmentPrefix, err)
	}
	return s, nil
}

// validate returns an error if the impairments are invalid or cannot be added to any of the paths.
func (imp *impairments) validate(s reckon.Setting, paths []link.Path) error {
	added, err := imp.shape(link.Shape{})
	return cmp.Or(err, checkAddable(s, paths, added))
}

// checkAddable returns an error if one of the shapes cannot be added to any of the paths. A path cannot have a second
// jitter or a second burst.
func checkAddable(s reckon.Setting, paths []link.Path, added ...link.Shape) error {
	if s.Recorded {
		return nil
	}
	for _, shape := range added {
		if err := checkAnyPathAccepts(s.Links, paths, shape); err != nil {
			return fmt.Errorf("it cannot add %v to the links that it affects: %w", shape, err)
		}
	}
	return nil
}

// checkAnyPathAccepts returns an error unless the shape can be added to at least one of the paths.
func checkAnyPathAccepts(links link.Matrix, paths []link.Path, added link.Shape) (err error) {
	for _, p := range paths {
		if _, err = links[p].Then(added); err == nil {
			return nil
		}
	}
	return err
}

func flakyLink(ctx context.Context, r *resolver) (string, []action, error) {
	a, b, err := r.targetAndFollower(ctx)
	if err != nil {
		return "", nil, err
	}
	p := link.Path{From: a, To: b}
	s, err := r.impairments.shape(link.Shape{Loss: 0.3})
	detail := fmt.Sprintf("lost 30%% of the packets between %s and %s", a, b)
	if r.impairments.given {
		detail = fmt.Sprintf("added to the link between %s and %s: %v", a, b, s)
	}
	return detail, []action{degrade(r, link.Matrix{p: s, p.Back(): s})}, err
}

func lossy(ctx context.Context, r *resolver) (string, []action, error) {
	return r.degradeTargetLinks(ctx, "lost 10%% of the packets between %s and the other nodes",
		func(link.Path) link.Shape { return link.Shape{Loss: 0.1} })
}

// slowdown is the latency added to a slow link, in multiples of its baseline.
const slowdown = 9

func slowLink(ctx context.Context, r *resolver) (string, []action, error) {
	return r.degradeTargetLinks(ctx, "made the links between %s and the other nodes ten times as slow",
		func(p link.Path) link.Shape {
			return link.Shape{Delay: slowdown * r.setting.Links[p].Delay}
		})
}

// degradeTargetLinks degrades the links between the target and the other nodes, in both directions.
func (r *resolver) degradeTargetLinks(
	ctx context.Context, detail string, shape func(link.Path) link.Shape,
) (string, []action, error) {
	nodes, err := r.targetNodes(ctx)
	if err != nil {
		return "", nil, err
	}
	who := joinNodes(nodes)
	detail = fmt.Sprintf(detail, who)
	m := link.Matrix{}
	for p := range link.Cut(nodeNames(nodes), nodeNames(r.Nodes())) {
		if m[p], err = r.impairments.shape(shape(p)); err != nil {
			return "", nil, err
		}
		if r.impairments.given {
			detail = fmt.Sprintf("added to the links between %s and the other nodes: %v", who, m[p])
		}
	}
	return detail, []action{degrade(r, m)}, nil
}

// requireLatency refuses links that have no latency to multiply.
func requireLatency(s reckon.Setting) error {
	for _, p := range link.Cut(s.Nodes, s.Nodes).Paths() {
		if d := s.Links[p].Delay; d == 0 {
			return fmt.Errorf("the path %s has no latency to multiply by ten; set --link-latency above 0", p)
		}
	}
	return nil
}
