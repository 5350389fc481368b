package faults

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// size is what a fault does to links where the run says so: the same parts as those of links, with
// the prefix "fault-". Without any of them, a word has a size of its own.
type size struct {
	parts *link.Flags
	given bool
}

// bind declares the flags. Each is empty until it is given, and so on the record only then.
func (z *size) bind(fs *pflag.FlagSet) {
	z.parts = link.NewFlags(0)
	z.parts.Set.VisitAll(func(f *pflag.Flag) {
		f.Value, f.DefValue = &givenValue{Value: f.Value, size: z}, ""
	})
	z.parts.Bind(fs, sizePrefix)
	z.parts.BindNetem(fs, netemFlag)
	line := fs.Lookup(netemFlag)
	line.Value = &givenValue{Value: line.Value, size: z}
}

// notes says what was read from a file of delays or a netem line.
func (z *size) notes() []string {
	if !z.given {
		return nil
	}
	return z.parts.Notes()
}

const (
	sizePrefix = "fault-"
	netemFlag  = sizePrefix + "netem"
)

type givenValue struct {
	pflag.Value
	size  *size
	given bool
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
	v.given, v.size.given = true, true
	return nil
}

// shape returns the size that was given, which must change something; otherwise where none was.
func (z *size) shape(otherwise link.Shape) (link.Shape, error) {
	if !z.given {
		return otherwise, nil
	}
	s, err := z.parts.Shape()
	if err == nil {
		err = z.parts.Validate()
	}
	if err == nil && s == (link.Shape{}) {
		err = errors.New("latency, loss and all else are 0: that would change nothing")
	}
	if err != nil {
		return s, fmt.Errorf("--%s%w", sizePrefix, err)
	}
	return s, nil
}

// validate refuses a size that no link can have, or none of the paths.
func (z *size) validate(s reckon.Setting, paths []link.Path) error {
	added, err := z.shape(link.Shape{})
	return first([]error{err, fits(s, paths, added)})
}

// fits refuses what none of the paths can have besides its own shape: a second jitter, or a second burst.
func fits(s reckon.Setting, paths []link.Path, added ...link.Shape) error {
	if s.Recorded {
		return nil
	}
	for _, shape := range added {
		if err := fitsNone(s.Links, paths, shape); err != nil {
			return fmt.Errorf("it cannot add %v to the links that it affects: %w", shape, err)
		}
	}
	return nil
}

// fitsNone returns an error if none of the paths can have the shape added.
func fitsNone(links link.Matrix, paths []link.Path, added link.Shape) (err error) {
	for _, p := range paths {
		if _, err = links[p].Then(added); err == nil {
			return nil
		}
	}
	return err
}

func flakyLink(ctx context.Context, g *site) (string, []act, error) {
	a, b, err := g.pair(ctx)
	if err != nil {
		return "", nil, err
	}
	p := link.Path{From: a, To: b}
	s, err := g.size.shape(link.Shape{Loss: 0.3})
	detail := fmt.Sprintf("lost 30%% of the packets between %s and %s", a, b)
	if g.size.given {
		detail = fmt.Sprintf("added to the link between %s and %s: %v", a, b, s)
	}
	return detail, []act{degrade(g, link.Matrix{p: s, p.Back(): s})}, err
}

func lossy(ctx context.Context, g *site) (string, []act, error) {
	return g.overlay(ctx, "lost 10%% of the packets between %s and the other nodes", func(link.Path) link.Shape { return link.Shape{Loss: 0.1} })
}

// slowdown is the latency added to a slow link, in multiples of its baseline.
const slowdown = 9

func slowLink(ctx context.Context, g *site) (string, []act, error) {
	return g.overlay(ctx, "made the links between %s and the other nodes ten times as slow", func(p link.Path) link.Shape {
		return link.Shape{Delay: slowdown * g.setting.Links[p].Delay}
	})
}

// overlay degrades the links between the target and the other nodes, in both directions.
func (g *site) overlay(ctx context.Context, detail string, shape func(link.Path) link.Shape) (string, []act, error) {
	nodes, err := g.struck(ctx)
	if err != nil {
		return "", nil, err
	}
	who := list(inOrder(names(nodes)))
	detail = fmt.Sprintf(detail, who)
	m := link.Matrix{}
	for p := range link.Cut(names(nodes), names(g.Nodes())) {
		if m[p], err = g.size.shape(shape(p)); err != nil {
			return "", nil, err
		}
		if g.size.given {
			detail = fmt.Sprintf("added to the links between %s and the other nodes: %v", who, m[p])
		}
	}
	return detail, []act{degrade(g, m)}, nil
}

// wantLatency refuses links that have no latency to multiply.
func wantLatency(s reckon.Setting) error {
	for _, p := range link.Cut(s.Nodes, s.Nodes).Paths() {
		if d := s.Links[p].Delay; d == 0 {
			return fmt.Errorf("the path %s has no latency that could be ten times as long: want --link-latency above 0", p)
		}
	}
	return nil
}
