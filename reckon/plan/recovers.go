package plan

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/run/traffic"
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
		_, missing, _ := strings.Cut(r.Detail, ": ")
		r.Verdict = check.Unknown
		r.Detail = "the cluster did not recover after the load; reckon cannot tell whether your fault has ended: " +
			missing
		return r
	}
	i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Unsettled })
	hasCrash := slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Ended })
	if i < 0 || hasCrash {
		return r
	}
	notServing := h.Events[i].Waived()
	if path, found := p.catchUpPath(traffic.ReadWait(h, h.Events[i]), notServing); found {
		what := "no leader stayed"
		if len(notServing) > 0 {
			what = strings.Join(notServing, ", ") + " did not serve"
		}
		r.Verdict = check.Unknown
		r.Detail = fmt.Sprintf("%s within %v, but the slow link %s still had a backlog: raise --settle-timeout",
			what, p.SettleTimeout(), path)
	}
	return r
}

// catchUpPath returns a lossy or limited path whose backlog explains why the cluster did not settle. It leads to or from
// a node that did not serve. If all nodes served but no leader stayed, any path counts.
func (p *Plan) catchUpPath(wait traffic.Wait, notServing []string) (path link.Path, found bool) {
	slowPathsOf := func(nodes ...string) func(link.Path) bool {
		return func(x link.Path) bool {
			isTheirs := len(nodes) == 0 || slices.Contains(nodes, x.From) || slices.Contains(nodes, x.To)
			return isTheirs && p.isLossyOrLimited(x)
		}
	}
	for _, node := range notServing {
		// TCP keeps delivering to a process that stands still, until its buffers are full.
		standsStill := traffic.IsMost(wait.Unread(node))
		// While some nodes serve, the backlog of one node cannot hold up another.
		ownSamples, _ := wait.CatchingUp(slowPathsOf(node))
		hasNoReason := ownSamples == 0 && len(notServing) < len(p.Setting.Nodes)
		if standsStill || hasNoReason {
			return link.Path{}, false
		}
	}
	samples, path := wait.CatchingUp(slowPathsOf(notServing...))
	return path, traffic.IsMost(samples)
}

// isLossyOrLimited reports whether the path loses packets or has a rate when no fault is in effect.
func (p *Plan) isLossyOrLimited(path link.Path) bool {
	s := p.Links[path]
	return s.Loss > 0 || s.Burst != (link.Burst{}) || s.Corrupt > 0 || s.Rate > 0 || p.Options.HostRate > 0
}
