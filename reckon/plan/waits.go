package plan

import (
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Timeouts returns the timeouts of reckon's own requests.
func (p *Plan) Timeouts() Timeouts {
	s := p.Setting
	s.Links = p.Links
	return TimeoutsOf(s, p.Options.HostRate)
}

// SettleTimeout returns how long the cluster may take to settle after the load: --settle-timeout, or Bounds.Settle.
func (p *Plan) SettleTimeout() time.Duration {
	if t := p.Options.SettleTimeout; t != nil {
		return *t
	}
	return p.Bounds.Settle
}

// LiftedTimeout returns how long the cluster may take to settle once its links' limits are lifted. A
// short --settle-timeout does not shorten it, because a node that misses it is blamed.
func (p *Plan) LiftedTimeout() time.Duration { return max(p.Bounds.Settle, p.SettleTimeout()) }

// checkSettleTimeout rejects a timeout that a healthy cluster would miss after an election.
func (p *Plan) checkSettleTimeout() error {
	const probeTime, longest = 2 * time.Second, 24 * time.Hour
	agree := reckon.SystemInfoOf(p.System).Serving.Agree
	shortest := probeTime + max(history.StableTenure(p.Options.FailureTimeout), agree)
	if t := p.Options.SettleTimeout; t != nil && (*t < shortest || *t > longest) {
		return fmt.Errorf("--settle-timeout %v: must be from %v to 24h", *t, shortest)
	}
	return nil
}

// PreloadStall returns how long a preload may go on without an acknowledged write.
func (p *Plan) PreloadStall() time.Duration {
	backlog := p.Timeouts().SendTime(PreloadBytes * int64(len(p.Setting.Clients)))
	return min(p.Bounds.Preload, p.Bounds.Ready+p.Options.ClientReady+backlog)
}

// PreloadLimit returns how long a preload may take while it makes progress.
func (p *Plan) PreloadLimit() time.Duration { return p.Bounds.Preload + WorkBound }
