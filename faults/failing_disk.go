package faults

import (
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

func init() {
	registerDiskFault(diskFault{
		name:    "failing-disk",
		summary: "fail requests to a follower's disk with EIO",
		traits:  reckon.DiskErrors,
		doc: "requests to a follower's disk fail (EIO). --disk-fails chooses the kind of request, and " +
			"--disk-share how many fail",
		source: "fsync failures (Rebello et al., ATC'20)",
		role:   roleFollower, plan: "let requests to the disk of WHO fail",
		Kind: reckon.DiskFailing,
		flags: func(fs *pflag.FlagSet, t *reckon.DiskFault) {
			flags.ChoiceVar(fs, (*string)(&t.On), "disk-fails", string(reckon.DiskFlushes), reckon.DiskRequests,
				"which requests to a failing disk fail")
			flags.PercentVar(fs, &t.Share, "disk-share", 1, "percentage of the requests in --disk-fails that fail")
		},
	})
}
