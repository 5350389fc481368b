package faults

import "github.com/reckon-bench/reckon/reckon"

func init() {
	registerDiskFault(diskFault{
		name:    "stalled-disk",
		summary: "block all requests to the leader's disk",
		doc: "the leader's disk stops responding. Its process blocks when it needs the disk, and cannot be " +
			"killed then",
		source: "hung storage, as after the loss of a path to a network disk; fail-slow hardware (Gunawi et al., FAST'18)",
		role:   roleLeader, plan: "let the disk of WHO stall",
		Kind: reckon.DiskStalled,
	})
}
