package clusterstate

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Settling decides what follows the load, in real and simulated runs alike: how long the run waits for its cluster,
// whether it waits again, and whose data it then reads. Its functions are what differs between those runs.
type Settling struct {
	Nodes   []string
	Serving reckon.Serving
	// Timeout limits the first wait, and LiftedTimeout the one after Lift.
	Timeout, LiftedTimeout time.Duration

	// Await waits until the cluster has settled. An error ends the run.
	Await func(timeout time.Duration) (Wait, error)
	// Lift is called if the cluster did not settle. It lifts the links' loss, rate limits and MTU, and reports whether
	// there were any.
	Lift  func() (lifted bool, err error)
	Event func(history.Event)
}

// A Wait is the result of waiting for a cluster to settle.
type Wait struct {
	Missing    string // what kept it from settling; "" if it settled
	Finding    string // Missing without a node's output; "" if it quotes none
	NotServing []string
}

// A Settlement is the state of a cluster after the last wait.
type Settlement struct {
	Settled  bool     // within the timeout, on the planned links
	Stable   bool     // it settled in the end, perhaps only on lifted links
	Readable []string // the nodes whose data can be checked
}

// Settle waits for the cluster, and records each wait but a successful first one. The second wait tells a node that its
// links hold back from one that is stuck.
func (s Settling) Settle() (Settlement, error) {
	wait, err := s.Await(s.Timeout)
	if err != nil {
		return Settlement{}, err
	}
	if wait.Missing == "" {
		return Settlement{Settled: true, Stable: true, Readable: s.Nodes}, nil
	}
	s.Event(history.NewUnsettled(s.Timeout, wait.Missing).WithFinding(wait.Finding).Without(wait.NotServing...))
	lifted, err := s.Lift()
	if !lifted || err != nil {
		return s.settlementAfter(wait), err
	}
	if wait, err = s.Await(s.LiftedTimeout); err != nil {
		return Settlement{}, err
	}
	s.Event(history.NewLifted(s.LiftedTimeout, wait.Missing).WithFinding(wait.Finding).Without(wait.NotServing...))
	return s.settlementAfter(wait), nil
}

// settlementAfter returns the state of a cluster that did not settle in its first wait.
func (s Settling) settlementAfter(last Wait) Settlement {
	// If members may differ, an acknowledged write may exist only on a node that does not serve, and would seem lost.
	if last.Missing != "" && s.Serving.Agree > 0 {
		return Settlement{}
	}
	isOut := func(node string) bool { return slices.Contains(last.NotServing, node) }
	return Settlement{Stable: last.Missing == "", Readable: slices.DeleteFunc(slices.Clone(s.Nodes), isOut)}
}
