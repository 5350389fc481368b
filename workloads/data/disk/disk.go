// Package disk writes trees of generated files to a directory, advances them from
// one generation to the next, and verifies them. It needs neither a copy nor a
// list of files, because it computes what should be there.
//
// A label in the directory, LabelName, records the tree and its generation. It
// lets an interrupted call resume, and protects directories with other content.
package disk

import (
	"context"
	"runtime"
	"sync/atomic"

	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// Options control how a tree is written and verified. They do not affect which tree it is.
type Options struct {
	Workers  int       // files handled at a time; 0 for twice the number of cores, from 4 to 64
	Progress *Progress // may be nil
	// These turn off setting and verifying owners, extended attributes and holes. Setting owners needs
	// privileges. The other two need support from the file system.
	NoOwners, NoXattrs, NoHoles bool
	// AllowExtra makes Verify accept names that no generation has.
	AllowExtra bool
	// Cached makes Verify read contents through the page cache, instead of from the device.
	Cached bool
	// Hosts is what Generate records as Label.Hosts.
	Hosts int
	// Host is what Generate records as Label.Host.
	Host string
	// Snapshot, if not nil, is called halfway through an Advance, after the finished files have been synced.
	// The Advance continues during the call. Afterwards, ReadCut tells how far it had come.
	Snapshot func(context.Context) error
}

func (o *Options) workers() int {
	if o.Workers > 0 {
		return o.Workers
	}
	return min(max(4, 2*runtime.GOMAXPROCS(0)), 64)
}

// Progress counts the work done. Its methods are safe for concurrent use, and the zero value is ready to use.
type Progress struct{ files, bytes, allFiles, allBytes atomic.Int64 }

// Done returns how many names and bytes have been processed.
func (p *Progress) Done() (files, bytes int64) { return p.files.Load(), p.bytes.Load() }

// All returns the total numbers of names and bytes, which are zero until the work begins.
func (p *Progress) All() (files, bytes int64) { return p.allFiles.Load(), p.allBytes.Load() }

func (p *Progress) begin(t tree.Totals) {
	p.files.Store(0)
	p.bytes.Store(0)
	p.allFiles.Store(t.Files)
	p.allBytes.Store(t.Bytes)
}
