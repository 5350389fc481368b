package plan

import (
	"context"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// checkRecovers runs check.Recovers. A failure is Unknown if the user's fault on an observed cluster may still be in
// effect, or if the nodes were still catching up over slow links.
func (p *Plan) checkRecovers(_ context.Context, h *reckon.History) check.Result {
	r := check.Recovers(h)
	if r.Verdict != check.Invalid {
		return r
	}
	if p.Observed {
		r.Verdict = check.Unknown
		r.Finding = "the cluster did not recover after the load"
		r.Detail = r.Finding + "; reckon cannot tell whether your fault has ended: " + check.WhyNotRecovered(h)
		return r
	}
	i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Unsettled })
	isDecided := slices.ContainsFunc(h.Events, func(e history.Event) bool {
		return e.Kind == history.Ended || e.Kind == history.Lifted
	})
	if i < 0 || isDecided {
		return r
	}
	// The run was interrupted, or its release made no second wait. TCP keeps delivering to a process that
	// stands still, so a backlog alone excuses only nodes that read.
	wait, notServing := link.ReadWaitSamples(h, h.Events[i]), h.Events[i].Waived()
	standsStill := slices.ContainsFunc(notServing, func(node string) bool { return link.IsMostOfWait(wait.Unread(node)) })
	if path, found := p.CatchUpPath(wait, notServing); found && !standsStill {
		return check.StillCatchingUp(h.Events[i], path.String())
	}
	return r
}

// LiftedLinks returns the links without their loss and rate limits. They keep their delays.
func (p *Plan) LiftedLinks() link.Matrix {
	lifted := link.Matrix{}
	for path, s := range p.Links {
		lifted[path] = withoutLossOrRate(s)
	}
	return lifted
}

func withoutLossOrRate(s link.Shape) link.Shape {
	s.Loss, s.Burst, s.Corrupt, s.Rate = 0, link.Burst{}, 0, 0
	s.Correlation.Loss, s.Correlation.Corrupt = 0, 0
	return s
}

// CatchUpPath returns a lossy or limited path whose backlog may explain why the cluster did not settle. It leads to or
// from a node that did not serve. If all nodes served but no leader stayed, any path counts.
func (p *Plan) CatchUpPath(wait link.WaitSamples, notServing []string) (path link.Path, found bool) {
	slowPathsOf := func(nodes ...string) func(link.Path) bool {
		return func(x link.Path) bool {
			isTheirs := len(nodes) == 0 || slices.Contains(nodes, x.From) || slices.Contains(nodes, x.To)
			return isTheirs && p.isLossyOrLimited(x)
		}
	}
	for _, node := range notServing {
		// While some nodes serve, the backlog of one node cannot hold up another.
		ownSamples, _ := wait.CatchingUp(slowPathsOf(node))
		if ownSamples == 0 && len(notServing) < len(p.Setting.Nodes) {
			return link.Path{}, false
		}
	}
	samples, path := wait.CatchingUp(slowPathsOf(notServing...))
	return path, link.IsMostOfWait(samples)
}

// isLossyOrLimited reports whether the path loses packets or has a rate when no fault is in effect.
func (p *Plan) isLossyOrLimited(path link.Path) bool {
	return p.Links[path] != withoutLossOrRate(p.Links[path]) || p.Options.HostRate > 0
}
