package resources

import (
	"slices"
	"time"

	"github.com/prometheus/procfs"
	"github.com/prometheus/procfs/blockdevice"
)

// SampleInterval is how often a run samples the machine.
const SampleInterval = 250 * time.Millisecond

// The keys of the writes to the disk in a sample of the machine, in MB/s.
const (
	OwnWritesKey   = "own_writes_mb_s"
	OtherWritesKey = "other_writes_mb_s"
)

// Writes is a reading of the counters of written bytes.
type Writes struct {
	Disk  float64 // that the disks have written
	Dirty float64 // that wait in the page cache now, for any disk
	Busy  bool    // the disks have requests in flight
	// Own are those of the command's processes. They count when they enter the page cache, long before the disk's do.
	Own   float64
	Known bool
}

// ReadWrites reads the counters for the disks of those names. It must follow a call of CommandTicks, and must not
// overlap one.
func ReadWrites(disks []string) (w Writes) {
	if command == nil {
		return w
	}
	devices, err := blockdevice.NewDefaultFS()
	if err != nil {
		return w
	}
	stats, errStats := devices.ProcDiskstats()
	memory, errMemory := command.proc.Meminfo()
	w.Disk, w.Busy = diskCounters(stats, disks)
	if memory.DirtyBytes != nil && memory.WritebackBytes != nil {
		w.Dirty = float64(*memory.DirtyBytes + *memory.WritebackBytes)
	}
	w.Own, w.Known = command.writtenBytes() // last, so that it includes all that the others do
	w.Known = w.Known && errStats == nil && errMemory == nil && disks != nil
	return w
}

// diskCounters returns how many bytes the disks have written, and whether they have requests in flight.
func diskCounters(stats []blockdevice.Diskstats, disks []string) (bytes float64, busy bool) {
	for _, s := range stats {
		if slices.Contains(disks, s.DeviceName) {
			bytes += float64(s.WriteSectors) * procfs.SectorSize
			busy = busy || s.IOsInProgress > 0
		}
	}
	return bytes, busy
}

// writtenBytes returns what the processes of the last scan have written, with the children that they have waited for.
// ok is false if a process that may be a node keeps that secret, as those of another user namespace do.
func (t *tree) writtenBytes() (sum float64, ok bool) {
	for pid, inside := range t.inside {
		if !inside {
			continue
		}
		counters, err := readProcess(t, pid, procfs.Proc.IO)
		if err != nil && !t.isAncestor(pid) && !t.isChecker(pid) {
			return 0, false
		}
		sum += float64(counters.WriteBytes)
	}
	return sum, t.inside[t.root]
}

// isChecker reports whether the process checks a record. It runs outside the run's user namespace, and is no node.
func (t *tree) isChecker(pid int) bool {
	args, _ := readProcess(t, pid, procfs.Proc.CmdLine)
	return len(args) > 0 && args[0] == "reckon-check"
}

// isAncestor reports whether this process descends from that one.
func (t *tree) isAncestor(pid int) bool {
	self, _ := t.proc.Self() // its ID is 0 if there is no link
	next := self.PID
	for range len(t.inside) { // a reused ID must not cause an endless loop
		if next, _ = t.stat(next); next == pid || next == 0 {
			break
		}
	}
	return next == pid
}

// A WriteLedger tells the command's writes to a disk from those of other work.
type WriteLedger struct {
	submitted float64 // the last known Writes.Own
	pending   float64 // bytes of the command that may not have reached the disk yet
}

// LedgerFrom returns a ledger that begins at a reading. Of the command's earlier writes, such as those of a matrix's
// earlier runs, only what is still dirty can reach the disk.
func LedgerFrom(first Writes) WriteLedger {
	return WriteLedger{submitted: first.Own, pending: min(first.Own, first.Dirty)}
}

// Split divides the bytes that the disk wrote between two readings. In doubt they are the command's, so that a store
// is never excused by its own writes. ok is false if they cannot be divided.
func (l *WriteLedger) Split(last, now Writes) (own, other float64, ok bool) {
	if !now.Known {
		return 0, 0, false
	}
	written := now.Disk - last.Disk
	added := now.Own - l.submitted
	l.submitted = now.Own
	if written < 0 || added < 0 { // the sum can fall when a process ends
		l.pending = max(l.pending, now.Dirty)
		return 0, 0, false
	}
	own = min(written, l.pending+added)
	l.pending += added - own
	if !now.Busy { // deleted files never reach the disk; but direct writes in flight are not dirty either
		l.pending = min(l.pending, now.Dirty+added)
	}
	return own, written - own, true
}
