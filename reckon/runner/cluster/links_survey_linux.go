package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/link"
)

// patienceSure and patienceLossy are how long to wait for probes, beyond what the shape and the slack explain. The wait
// for a probe that must arrive can be longer, because it is hardly ever used up.
const (
	patienceSure  = 3 * time.Second
	patienceLossy = 250 * time.Millisecond
	probeGap      = time.Millisecond
)

// patience returns how long to wait after the last of n probes on a path of shape s, until all that can arrive have
// arrived.
func patience(s link.Shape, n int, slack time.Duration) time.Duration {
	p := link.ProbeLatest(s) + time.Duration(n)*link.ProbeOnTheWire(s, link.ProbeBytes) + slack
	if link.ProbeSurvives(s) == 1 {
		return p + patienceSure
	}
	return p + patienceLossy
}

// Survey probes the paths between the hosts before anything else uses them. It probes all paths, or a sample drawn with
// rng, and records each measurement with the range that the path's shape allows. links are the planned shapes. slack is
// how late a busy machine may deliver a packet.
func (p *Prober) Survey(
	ctx context.Context, hosts []string, links link.Matrix, slack time.Duration, rng *rand.Rand,
	event func(history.Event),
) error {
	paths := link.ProbePaths(hosts, link.MaxProbed, rng)
	began := p.Clock.Now()
	sent, err := p.survey(ctx, paths, links, slack, event)
	if err != nil {
		return fmt.Errorf("probe the links: %w", err)
	}
	event(history.NewProbed(history.Survey{
		Paths: len(hosts) * (len(hosts) - 1), Probed: len(paths), Packets: sent, Took: p.Clock.Now() - began,
	}))
	return nil
}

// survey probes the paths, whose planned shapes are in plan, and records for each the measurement
// and its allowed range.
func (p *Prober) survey(
	ctx context.Context, paths []link.Path, plan link.Matrix, slack time.Duration, event func(history.Event),
) (packets int, err error) {
	var orders []Order
	for _, path := range paths {
		n := link.Probes(plan[path], len(paths))
		orders = append(orders, Order{Path: path, N: n})
		packets += n
	}
	small := len(orders)
	for _, path := range paths {
		if mtu := plan[path].MTU; mtu > 0 {
			orders = append(orders, Order{Path: path, N: link.ProbeTooLarge, Size: mtu + 1})
		}
	}
	trains, err := p.Send(ctx, orders, probeGap, 1)
	if err != nil {
		return 0, err
	}
	defer p.Forget(trains)
	timeout := func(t *Train) time.Duration { return patience(plan[t.Path], len(t.sent), slack) }
	done := func(t *Train) bool {
		return t.Size > 0 || t.Whole() // the large ones were sent before the last of the others
	}
	err = p.Await(ctx, trains, timeout, done)
	if err != nil {
		return 0, err
	}
	for _, t := range trains[small:] {
		if _, delays := p.Delays(t); len(delays) > 0 {
			return 0, fmt.Errorf("%d packets of %d bytes came through %s, whose MTU is %d",
				len(delays), t.Size, t.Path, plan[t.Path].MTU)
		}
	}
	for _, t := range trains[:small] {
		if n := p.Refusals(t); n > 0 {
			return 0, fmt.Errorf("%s refused to send %d probes to %s", t.Path.From, n, t.Path.To)
		}
		sent, delays := p.Delays(t)
		event(probeEvent(t.Path, plan[t.Path], sent, delays, slack))
	}
	return packets, nil
}

// probeEvent returns the event with a path's measurement and the range that its shape allows.
func probeEvent(path link.Path, s link.Shape, sent int, delays []time.Duration, slack time.Duration) history.Event {
	e := link.Expect(s, sent, slack)
	m := history.Measurement{
		Path: path.String(), Shape: s.String(), Sent: sent, Lost: sent - len(delays), Fewest: &e.Fewest, Most: &e.Most,
	}
	if len(delays) > 0 {
		m.Delay = &history.Delay{P50: human.Millis(stats.Quantile(delays, 0.5)), P99: human.Millis(stats.Quantile(delays, 0.99))}
	}
	if !s.Cut {
		m.Bounds = &history.Range{From: human.Millis(e.Floor), To: human.Millis(e.Ceiling)}
	}
	return history.NewProbe(m)
}
