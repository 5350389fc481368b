package kube

import "time"

// Config describes a control plane.
type Config struct {
	Programs string // the directory with those of all components
	// AllMembers: each API server uses all members of etcd, and not only the one beside it.
	AllMembers bool
	// WholeHost: what a fault does to a member befalls the components on its host too.
	WholeHost bool
	Liveness  string // the path by which API servers are probed
	Flags     Flags
	Nodes     int           // that kwok has
	Pods      int           // of a Deployment that is there from the beginning
	Change    time.Duration // how often another Deployment is changed
}
