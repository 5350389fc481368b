package faults

import "github.com/reckon-bench/reckon/reckon/disk"

func init() {
	registerDiskFault(diskFault{
		word: "bad-sector",
		doc: "a sector of a follower's log becomes unreadable. The node is restarted, so that it has to read " +
			"that sector",
		from: "latent sector errors (Bairavasundaram et al., SIGMETRICS'07)",
		role: roleFollower, does: "make a sector of the log of WHO unreadable, and start it again",
		Trouble: disk.Trouble{Kind: disk.BadSector},
	})
}
