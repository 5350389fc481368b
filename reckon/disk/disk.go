// Package disk names the kinds of disk that nodes of a real cluster can have, and their faults.
package disk

import "slices"

// Kind is a kind of disk.
type Kind string

// The kinds of disk. Each supports all faults of those before it.
const (
	// Dir is a directory on the disk that holds the run. All nodes share that disk.
	Dir Kind = "dir"
	// FS is a file system for one node. It can lose power and be full.
	FS Kind = "fs"
	// Block is a file system on reckon's block device. It can also be slow, fail, corrupt data and ignore flushes.
	Block Kind = "block"
)

var kinds = []Kind{Dir, FS, Block}

// Covers reports whether k supports every fault that other does.
func (k Kind) Covers(other Kind) bool {
	return slices.Index(kinds, k) >= slices.Index(kinds, other)
}
