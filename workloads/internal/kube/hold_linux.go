package kube

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

var _ reckon.Holder = (*Plane)(nil)

// Hold puts the API server of that name into the state, until release is called.
func (p *Plane) Hold(server string, s reckon.State) (seen string, release func() (string, error), err error) {
	i := slices.IndexFunc(p.apis, func(c *component) bool { return c.String() == server })
	if i < 0 {
		return "", nil, fmt.Errorf("hold %s: there is no such server", server)
	}
	seen, err = p.apis[i].Hold(s)
	return seen, func() (string, error) { return p.apis[i].Release(s.Held()) }, err
}

// Struck has the components on the member's host share what a fault did to the member, or its end.
func (p *Plane) Struck(e history.Event) {
	s, shared := map[history.State]reckon.State{history.Dead: reckon.Dead, history.Paused: reckon.Paused}[e.State]
	if !p.WholeHost || !shared {
		return
	}
	for _, c := range slices.Concat(p.apis, p.others) {
		if c.host != e.Subject {
			continue
		}
		do := c.Release
		if e.Kind == history.Held {
			do = c.Hold
		}
		if _, err := do(s); err != nil {
			p.env.Event(history.NewHarness(err.Error()))
		}
	}
}
