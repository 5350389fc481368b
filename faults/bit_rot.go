package faults

import (
	"fmt"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// With --rot-byte 504 the flip can hit a record's length. etcd then discards the rest of its log as an unfinished
// write, and later panics with "tocommit is out of range".
func init() {
	const maxOffset = 1 << 20 // exclusive
	registerDiskFault(diskFault{
		name:    "bit-rot",
		summary: "flip a bit in a follower's log",
		traits:  reckon.DiskErrors,
		doc:     "a bit of a follower's log is flipped. The node is restarted, so that it has to read that bit",
		source:  "redundancy does not imply fault tolerance (Ganesan et al., FAST'17)",
		role:    roleFollower, plan: "flip a bit of the log of WHO, and start it again",
		Kind: reckon.DiskRot,
		flags: func(fs *pflag.FlagSet, t *reckon.DiskFault) {
			fs.IntVar(&t.Byte, "rot-byte", 40,
				"the offset of the damaged byte in the newest log file. Zero bytes are skipped. Offset 40 lies in etcd's "+
					"first record with data")
			flags.AllowSizeUnits(fs, "rot-byte", 1)
		},
		check: func(t reckon.DiskFault) error {
			if t.Byte < 0 || t.Byte >= maxOffset {
				return fmt.Errorf("--rot-byte %d: must be from 0 to %d", t.Byte, maxOffset-1)
			}
			return nil
		},
	})
}
