package kube

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

var _ worker.Holder = (*Plane)(nil)

// Hold puts the API server of that name into the state, until release is called.
func (p *Plane) Hold(server string, s reckon.State) (seen string, release func() (string, error), err error) {
	i := slices.IndexFunc(p.apis, func(c *component) bool { return c.String() == server })
	if i < 0 {
		return "", nil, fmt.Errorf("hold %s: there is no such server", server)
	}
	seen, err = p.apis[i].Hold(s)
	return seen, func() (string, error) { return p.apis[i].Release(s.Held()) }, err
}

var _ worker.FaultListener = (*Plane)(nil)

// NotifyHold is called when a fault kills or pauses a member, and when that fault ends. With WholeHost, it does the
// same to the components on the member's host.
func (p *Plane) NotifyHold(e history.Event) {
	state, applies := map[history.State]reckon.State{history.Dead: reckon.Dead, history.Paused: reckon.Paused}[e.State]
	if !p.WholeHost || !applies {
		return
	}
	for _, c := range slices.Concat(p.apis, p.others) {
		if c.host != e.Subject {
			continue
		}
		apply := c.Release
		if e.Kind == history.Held {
			apply = c.Hold
		}
		if _, err := apply(state); err != nil {
			p.env.Event(history.NewInconclusive(err.Error()))
		}
	}
}
