package cluster

import (
	"context"
	"fmt"

	"github.com/reckon-bench/reckon/reckon"
)

// Instance returns the instance of the user's application on a client host, as the target of a fault.
func (v *View) Instance(host string) reckon.Node { return instanceView{host, v} }

type instanceView struct {
	host string
	view *View
}

func (i instanceView) Name() string { return i.host }

// State is always Running: the holds of several faults on an instance compose.
func (instanceView) State() reckon.State { return reckon.Running }

func (instanceView) Ready(context.Context) error { return nil }

func (i instanceView) Hold(_ context.Context, s reckon.State) (func(context.Context) error, error) {
	holder := i.view.cluster.Application()
	if holder == nil {
		return nil, fmt.Errorf("hold %s: the run has no application", i.host)
	}
	i.view.Begin()
	return i.view.holdServer(holder, i.host, s)
}
