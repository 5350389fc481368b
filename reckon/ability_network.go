package reckon

import (
	"context"

	"github.com/reckon-bench/reckon/reckon/link"
)

// ConnectionCluster is a reckon.Cluster whose TCP connections can be the targets of faults.
type ConnectionCluster interface {
	// BreakConnections returns when the fault is in effect.
	BreakConnections(context.Context, ConnectionFault) (heal func(context.Context) error, err error)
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

// FlagSharer is a fault that leaves some of its flags to other faults of the same comma-separated list.
type FlagSharer interface {
	ShareFlagsWith(faults []string)
}

// HostLimiter is a link.Fabric that can limit what each host sends on all its paths together.
type HostLimiter interface {
	// LimitHosts gives every attached host one queue, which sends that many bits a second. It is as long as that of a
	// path with the same rate. Packets enter their path, and its counters, when they leave the queue. It may be called
	// only once, and then once with 0, which lifts the limit.
	LimitHosts(ctx context.Context, rate uint64) error
}

// ProbePort is the UDP port of the probes that verify paths: that of OWAMP, the protocol for one-way measurements
// (RFC 4656). Probes bypass the queues of a HostLimiter, so that an overloaded host does not look like a faulty path.
const ProbePort = 861
