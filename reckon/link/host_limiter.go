package link

import "context"

// HostLimiter is a Fabric that can limit what each host sends on all its paths together.
type HostLimiter interface {
	// LimitHosts gives every attached host one queue, which sends that many bits a second. It is as long as that of a
	// path with the same rate. Packets enter their path, and its counters, when they leave the queue. It may be called
	// only once, and then once with 0, which lifts the limit.
	LimitHosts(ctx context.Context, rate uint64) error
}

// ProbePort is the UDP port of the probes that verify paths: that of OWAMP, the protocol for one-way measurements
// (RFC 4656). Probes bypass the queues of a HostLimiter and those of Shared, so that overload does not look like a
// faulty path.
const ProbePort = 861
