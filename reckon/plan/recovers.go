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
	_, missing, _ := strings.Cut(r.Detail, ": ")
	if p.Observed {
		r.Verdict = check.Unknown
		r.Detail = "the cluster did not recover after the load; reckon cannot tell whether your fault has ended: " +
			missing
	} else if path, found := p.catchUpPath(h); found {
		r.Verdict = check.Unknown
		r.Detail = fmt.Sprintf("the slow link %s still had a backlog after %v, so raise --settle-timeout: %s",
			path, p.SettleTimeout(), missing)
	}
	return r
}

// catchUpPath returns a lossy or limited path whose backlog explains why the cluster did not settle. It leads to or from
// a node that did not serve. One such node is enough, as others may wait for it. If all nodes served but no leader
// stayed, any path counts.
func (p *Plan) catchUpPath(h *reckon.History) (path link.Path, found bool) {
	i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Unsettled })
	hasCrash := slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Ended })
	if i < 0 || hasCrash {
		return link.Path{}, false
	}
	unsettled := h.Events[i]
	notServing := unsettled.Waived()
	return traffic.CatchingUp(h, unsettled, func(x link.Path) bool {
		concernsThem := len(notServing) == 0 || slices.Contains(notServing, x.From) || slices.Contains(notServing, x.To)
		return concernsThem && p.isLossyOrLimited(x)
	})
}

// isLossyOrLimited reports whether the path loses packets or has a rate when no fault is in effect.
func (p *Plan) isLossyOrLimited(path link.Path) bool {
	s := p.Links[path]
	return s.Loss > 0 || s.Burst != (link.Burst{}) || s.Corrupt > 0 || s.Rate > 0 || p.Options.HostRate > 0
}
