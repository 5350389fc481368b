package faults

import "github.com/reckon-bench/reckon/reckon"

func init() {
	registerDiskFault(diskFault{
		name:    "full-disk",
		summary: "fill a follower's disk",
		traits:  reckon.DiskErrors,
		doc:     "a follower's disk is full (ENOSPC), because reckon fills the free space with a file",
		source:  "etcd's documentation (out of disk space); Jepsen and chaos-mesh have it too",
		role:    roleFollower, plan: "fill the disk of WHO", hitsWorkers: true,
		Kind: reckon.DiskFull,
	})
}
