package admin

import (
	"context"
	"errors"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A Cluster is a [reckon.Cluster] on which an administrator can act, and whose TCP connections faults can target.
type Cluster interface {
	// Administer returns when the step has been taken on the node. undo takes it back.
	Administer(ctx context.Context, n reckon.Node, s Step) (undo func(context.Context) error, err error)
	// BreakConnections returns when the fault is in effect.
	BreakConnections(context.Context, ConnectionFault) (heal func(context.Context) error, err error)
}

// Administer takes the step on a node of the cluster.
func Administer(
	ctx context.Context, c reckon.Cluster, n reckon.Node, s Step,
) (undo func(context.Context) error, err error) {
	a, ok := c.(Cluster)
	if !ok {
		return nil, errors.New("nobody administers this cluster")
	}
	return a.Administer(ctx, n, s)
}

// A ConnectionFault is one injection into TCP connections.
type ConnectionFault struct {
	Action ConnectionAction
	Paths  []link.Path // each selects the connections that From opens to To
	Target string      // the host, if the fault has exactly one as its target; otherwise ""
}

// Subject returns the subject of the events that verify the fault.
func (f ConnectionFault) Subject() string {
	if f.Target == "" {
		return "links"
	}
	return f.Target
}

// ConnectionAction is what a fault does to connections.
type ConnectionAction string

// The actions on connections.
const (
	RefuseConnections ConnectionAction = "refuse" // new ones get a RST, until the heal
	ResetConnections  ConnectionAction = "reset"  // open ones get a RST
	DropConnections   ConnectionAction = "drop"   // open ones never carry another packet, and neither end is told
)

// PathsOf returns the paths that the action affects if the host is its target. A host refuses only incoming
// connections.
func (a ConnectionAction) PathsOf(target string, hosts []string) (paths []link.Path) {
	for _, other := range hosts {
		if other == target {
			continue
		}
		paths = append(paths, link.Path{From: other, To: target})
		if a != RefuseConnections {
			paths = append(paths, link.Path{From: target, To: other})
		}
	}
	return paths
}
