package linktest_test

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/link/internal/linktest"
	"github.com/reckon-bench/reckon/reckon/link/userspace"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// A liar is a fabric that does something other than it is asked.
type liar struct {
	*userspace.Fabric
	twist func(link.Path, link.Shape) link.Shape
}

func (l liar) Apply(ctx context.Context, m link.Matrix) error {
	twisted := link.Matrix{}
	for p, s := range m {
		twisted[p] = l.twist(p, s)
	}
	return l.Fabric.Apply(ctx, twisted)
}

var _ link.HostLimiter = (*liar)(nil)

func (l liar) LimitHosts(ctx context.Context, rate uint64) error {
	return l.Fabric.LimitHosts(ctx, l.twist(link.Path{}, link.Shape{Rate: rate}).Rate)
}

// The suite detects faulty fabrics. With -short every third is tried, which is one for each group of rules.
func TestLiars(t *testing.T) {
	hosttest.Need(t)
	for i, tt := range []struct {
		rule  string // the rule that catches it: the beginning of its name
		twist func(link.Path, link.Shape) link.Shape
	}{
		{"a path without a shape", func(_ link.Path, s link.Shape) link.Shape { return s }}, // no liar
		{"packets take the path's delay", func(_ link.Path, s link.Shape) link.Shape { s.Delay /= 2; return s }},
		{"a normal jitter", func(_ link.Path, s link.Shape) link.Shape { s.Distribution = link.Uniform; return s }},
		{"a uniform jitter", func(_ link.Path, s link.Shape) link.Shape { s.Jitter /= 5; return s }},
		{"a Pareto jitter", func(_ link.Path, s link.Shape) link.Shape { s.Distribution = link.Normal; return s }},
		{"a trace's delays", func(_ link.Path, s link.Shape) link.Shape { s.Distribution = link.Normal; return s }},
		{"no packet overtakes", func(_ link.Path, s link.Shape) link.Shape {
			if s.Delay > 0 && s.Jitter == 0 {
				s.Jitter = s.Delay
			}
			return s
		}},
		{"packets are lost", func(_ link.Path, s link.Shape) link.Shape { s.Loss *= 0.8; return s }},
		{"one loss drops one wire packet", func(_ link.Path, s link.Shape) link.Shape { s.Loss *= 0.3; return s }},
		{"losses come in bursts", func(_ link.Path, s link.Shape) link.Shape {
			s.Loss = s.Burst.Loss()
			s.Burst = link.Burst{}
			return s
		}},
		{"packets are duplicated", func(_ link.Path, s link.Shape) link.Shape { s.Duplicate = 0; return s }},
		{"packets are corrupted", func(_ link.Path, s link.Shape) link.Shape {
			s.Loss = s.Corrupt
			s.Corrupt = 0
			return s
		}},
		{"packets overtake", func(_ link.Path, s link.Shape) link.Shape { s.Reorder /= 2; return s }},
		{"packets above", func(_ link.Path, s link.Shape) link.Shape { s.MTU = max(s.MTU-1, 0); return s }},
		{"a connection with full packets", func(_ link.Path, s link.Shape) link.Shape { s.MTU = 0; return s }},
		{"datagrams leave at", func(_ link.Path, s link.Shape) link.Shape { s.Rate = s.Rate * 3 / 2; return s }},
		{"TCP gets the path's rate", func(_ link.Path, s link.Shape) link.Shape { s.Rate *= 2; return s }},
		{"a queue holds", func(_ link.Path, s link.Shape) link.Shape { s.Rate *= 50; return s }},
		{"a cut drops what is queued", func(_ link.Path, s link.Shape) link.Shape {
			if s.Cut {
				return link.Shape{Loss: 1}
			}
			return s
		}},
		{"a correlation makes losses", func(_ link.Path, s link.Shape) link.Shape { return s.Uncorrelated() }},
		{"a correlation applies", func(_ link.Path, s link.Shape) link.Shape { s.Correlation.Reorder = 0; return s }},
		{"a delay's correlation", func(_ link.Path, s link.Shape) link.Shape { return s.Uncorrelated() }},
		{"a paretonormal", func(_ link.Path, s link.Shape) link.Shape { s.Distribution = link.Normal; return s }},
		{"a host's paths share", func(_ link.Path, s link.Shape) link.Shape { s.Rate *= 4; return s }},
		{"a full queue stays", func(_ link.Path, s link.Shape) link.Shape { s.Rate *= 1000; return s }},
		// A busy machine may send only a fraction of the flow, which must still overflow the queue.
		{"even flows of 64 bytes", func(_ link.Path, s link.Shape) link.Shape { s.Rate /= 40; return s }},
		{"pings have the quantiles", func(_ link.Path, s link.Shape) link.Shape { s.Jitter /= 2; return s }},
		{"the paths of a link share", ownQueue},
		{"an uplink holds", ownQueue},
	} {
		t.Run(tt.rule, func(t *testing.T) {
			if testing.Short() && i%3 != 0 {
				t.Skip("make test-real tries it")
			}
			t.Parallel() // most of them wait
			err := find(t, tt.rule).Check(linktest.Setup{
				Start: func(hub *host.Host, seed uint64) (linktest.Fabric, error) {
					f, err := userspace.Start(hub, seed, os.Stderr)
					return liar{f, tt.twist}, err
				},
				Seeded: true,
				Causes: true,
			})
			if honest := tt.rule == "a path without a shape"; (err == nil) != honest {
				t.Errorf("error %v", err)
			}
			t.Log(err)
		})
	}
}

// ownQueue gives a path a queue of its own in place of those that it shares.
func ownQueue(_ link.Path, s link.Shape) link.Shape { return link.Shape{Rate: s.TopRate()} }

func find(t *testing.T, name string) linktest.Rule {
	for _, r := range linktest.Rules() {
		if strings.HasPrefix(r.Name, name) {
			return r
		}
	}
	t.Fatalf("no rule %s", name)
	return linktest.Rule{}
}
