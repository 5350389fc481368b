package reckon

import "slices"

// DiskKind is a kind of disk.
type DiskKind string

// The kinds of disk. Each supports all faults of those before it.
const (
	// DiskDir is a directory on the disk that holds the run. All nodes share that disk.
	DiskDir DiskKind = "dir"
	// DiskFS is a file system for one node. It can lose power and be full.
	DiskFS DiskKind = "fs"
	// DiskBlock is a file system on reckon's block device. It can also be slow, fail, corrupt data and ignore flushes.
	DiskBlock DiskKind = "block"
)

var kinds = []DiskKind{DiskDir, DiskFS, DiskBlock}

// Covers reports whether k supports every fault that other does.
func (k DiskKind) Covers(other DiskKind) bool {
	return slices.Index(kinds, k) >= slices.Index(kinds, other)
}
