package cluster

import (
	"context"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// holdServer puts a workload's server into the state. It records the same events as for a node, under the server's
// name.
func (v *View) holdServer(holder worker.Holder, server string, s reckon.State) (func(context.Context) error, error) {
	seen, release, err := holder.Hold(server, s)
	if err != nil {
		return nil, err
	}
	v.cluster.Event(clusterstate.Entered(v.injection, server, s))
	return v.trackHold(server, s.Held().String(), seen, release), nil
}

// trackHold records that the server was seen in the state held. It returns the function that releases it, and records
// that too.
func (v *View) trackHold(server, held, seen string, release func() (string, error)) func(context.Context) error {
	v.Verified(history.EndInjected, server, seen)
	return v.Enter(server+" "+held, func(context.Context) error {
		seen, err := release()
		if err != nil {
			return err
		}
		v.cluster.Event(history.NewReleased(v.injection, server, history.State(held)))
		v.Verified(history.EndHealed, server, seen)
		return nil
	})
}
