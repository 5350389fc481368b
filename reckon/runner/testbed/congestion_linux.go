package testbed

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/reckon-bench/reckon/reckon/link"
)

// setCongestionControl gives every host the plan's congestion control. If the kernel lacks it, the hosts keep the
// machine's. The result warns of that, and one that the user asked for was refused before the run.
func (t *Testbed) setCongestionControl() error {
	name := t.Plan.Options.CongestionControl
	if name == link.CongestionHost || link.MissingCongestion(name) {
		return nil
	}
	t.congestionControl = name
	for _, h := range t.Hosts {
		if err := h.SetCongestionControl(name); err != nil {
			return err
		}
	}
	return nil
}

// verifyCongestionControl returns an error if a node has connections, and none has the plan's congestion control.
// Single connections may have another, because a program can choose its own.
func (t *Testbed) verifyCongestionControl() error {
	if t.congestionControl == "" {
		return nil
	}
	for _, m := range t.Plan.Members {
		counts, err := t.Hosts[m.Name].CongestionControls()
		if errors.Is(err, fs.ErrNotExist) { // this kernel lists no connections, but it has accepted the route
			return nil
		} else if err != nil {
			return fmt.Errorf("verify the congestion control: %w", err)
		}
		for other := range counts {
			if counts[t.congestionControl] == 0 {
				return fmt.Errorf("the connections of %s use the congestion control %s, not %s; "+
					"if its program chooses that, add --%s %s", m.Name, other, t.congestionControl, link.CongestionFlag, other)
			}
		}
	}
	return nil
}
