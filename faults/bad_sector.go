package faults

import "github.com/reckon-bench/reckon/reckon"

func init() {
	registerDiskFault(diskFault{
		name:    "bad-sector",
		summary: "make a sector of a follower's log unreadable",
		traits:  reckon.DiskErrors,
		doc: "a sector of a follower's log becomes unreadable. The node is restarted, so that it has to read " +
			"that sector",
		source: "latent sector errors (Bairavasundaram et al., SIGMETRICS'07)",
		role:   roleFollower, plan: "make a sector of the log of WHO unreadable, and start it again",
		Kind: reckon.DiskBadSector,
	})
}
