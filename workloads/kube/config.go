package kube

import "time"

// Config describes a control plane.
type Config struct {
	Programs string // the directory with the components' binaries
	// AllMembers makes each API server use all members of etcd, not only the one on its host.
	AllMembers bool
	// WholeHost extends a fault on a member to the components on its host.
	WholeHost bool
	Liveness  string // the path by which API servers are probed
	Flags     Flags
	Nodes     int           // how many nodes kwok simulates
	Pods      int           // the replicas of the Deployment that does not change
	Change    time.Duration // the interval between rollouts of the other Deployment
}
