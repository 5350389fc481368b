package disk

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"
)

// This file has the disk's fault hooks, but for the power cut (cut.go). What can be undone returns
// how.

// hookState is what has been done to a disk. Whatever overlaps is undone in any order.
type hookState struct {
	failing  []*float64                        // probabilities that a request fails
	slow     []*float64                        // factors on every latency
	late     []*Latency                        // what each sync takes longer
	measured []*func(*rand.Rand) time.Duration // what draws the whole time of each sync
	limits   []*int                            // bytes at which the disk is full
	detached int
	lie      int // syncs put nothing on the medium
	stalled  int // nothing is answered
	torn     int // power cuts that would lose the cache leave any part of it
	waiting  []func()
	tear     bool // the next write is torn
}

// lay adds the value to those in effect, until the returned function is called.
func lay[T any](all *[]*T, value T) (undo func()) {
	p := &value
	*all = append(*all, p)
	return func() { *all = slices.DeleteFunc(*all, func(x *T) bool { return x == p }) }
}

// count is lay for what is in effect or not.
func count(n *int) (undo func()) {
	*n++
	done := false
	return func() {
		if !done {
			done = true
			*n--
		}
	}
}

// BadSector makes the sector of the file that holds the offset unreadable until it is mended.
func (d *Disk) BadSector(name string, offset int) (mend func(), err error) {
	f := d.files[name]
	if f == nil {
		return nil, fmt.Errorf("make a bad sector in %s: %w", name, ErrNotExist)
	}
	if f.bad == nil {
		f.bad = map[int]bool{}
	}
	f.bad[offset/Sector] = true
	return func() { delete(f.bad, offset/Sector) }, nil
}

func (i *inode) readable(from, to int) error {
	for s := range i.bad {
		if from < (s+1)*Sector && s*Sector < to {
			return ErrBadSector
		}
	}
	return nil
}

// FailRandomly makes every request fail with the probability.
func (d *Disk) FailRandomly(p float64) (mend func()) {
	return lay(&d.failing, p)
}

func (d *Disk) fails() error {
	if d.detached > 0 {
		d.counts.Failures++
		return ErrDetached
	}
	for _, p := range d.failing {
		if d.rng.Float64() < *p {
			d.counts.Failures++
			return ErrFailed
		}
	}
	return nil
}

// TearNextWrite has only the first sectors of the next write ever reach the medium, although its
// sync succeeds: nobody notices before the cache is lost. A write within one sector is not torn.
func (d *Disk) TearNextWrite() { d.tear = true }

// IgnoreSyncs has syncs succeed without putting anything on the medium, as drives do that lie about
// their cache.
func (d *Disk) IgnoreSyncs() (mend func()) {
	return count(&d.lie)
}

// Limit makes the disk full once its files hold so many bytes.
func (d *Disk) Limit(bytes int) (mend func()) { return lay(&d.limits, bytes) }

func (d *Disk) full(grown int) bool {
	if len(d.limits) == 0 {
		return false
	}
	used := d.Used() + grown
	return slices.ContainsFunc(d.limits, func(most *int) bool { return used > *most })
}

// Fill makes the disk full now.
func (d *Disk) Fill() (mend func()) { return d.Limit(d.Used()) }

// Slow multiplies every latency by the factor; of several, the largest counts.
func (d *Disk) Slow(factor float64) (mend func()) {
	return lay(&d.slow, factor)
}

// SlowSyncs has each sync take longer, by a time that is drawn for each; of several, the longest counts.
func (d *Disk) SlowSyncs(by Latency) (mend func()) { return lay(&d.late, by) }

// TimeSyncs has each sync take the time that draw returns, in place of the disk's own; of several, the longest counts.
func (d *Disk) TimeSyncs(draw func(*rand.Rand) time.Duration) (mend func()) {
	return lay(&d.measured, draw)
}

// Stall has the disk answer nothing until it goes on.
func (d *Disk) Stall() (goOn func()) {
	mend := count(&d.stalled)
	return func() {
		mend()
		if d.stalled == 0 {
			waiting := d.waiting
			d.waiting = nil
			for _, request := range waiting {
				request()
			}
		}
	}
}

// TearOnPowerCut has a power cut that would lose the cache leave any of its sectors.
func (d *Disk) TearOnPowerCut() (mend func()) { return count(&d.torn) }

// Detach makes every request fail until the disk is attached again. Its contents stay.
func (d *Disk) Detach() (attach func()) {
	return count(&d.detached)
}

// Medium returns what a power cut that leaves nothing of the cache would leave of the file, and
// whether its name would be there.
func (d *Disk) Medium(name string) (content []byte, ok bool) {
	f := d.medium[name]
	if f == nil {
		return nil, false
	}
	return f.medium.from(0), true
}

// MediumList returns the names in the directory that such a power cut would leave, in order.
func (d *Disk) MediumList(dir string) []string { return list(d.medium, dir) }

// Unsynced returns how many bytes of writes and how many changes of names are in the cache alone.
func (d *Disk) Unsynced() (bytes, names int) {
	for _, f := range d.files {
		bytes += f.unsyncedBytes()
	}
	return bytes, len(d.names)
}

// Clone makes a disk of another host with the same files, cache and all: a backup, or the disk of a
// clone.
func (d *Disk) Clone(owner int, name string) *Disk {
	c := New(d.loop, owner, name, d.timing)
	copies := map[*inode]*inode{}
	copied := func(f *inode) *inode {
		if f == nil {
			return nil
		}
		if copies[f] == nil {
			copies[f] = &inode{cache: f.cache.clone(), medium: f.medium.clone(), dirty: slices.Clone(f.dirty),
				cacheRot: maps.Clone(f.cacheRot), mediumRot: maps.Clone(f.mediumRot),
			}
		}
		return copies[f]
	}
	for n, f := range d.files {
		c.files[n] = copied(f)
	}
	for n, f := range d.medium {
		c.medium[n] = copied(f)
	}
	for _, n := range d.names {
		c.names = append(c.names, nameChange{n.name, copied(n.file)})
	}
	return c
}

// Files returns the names of all files, in order, as programs see them.
func (d *Disk) Files() []string { return slices.Sorted(maps.Keys(d.files)) }

// Size returns how long the file is, and how many bytes of it were written since it was synced.
func (d *Disk) Size(name string) (bytes, unsynced int) {
	f := d.files[name]
	if f == nil {
		return 0, 0
	}
	return f.cache.size, f.unsyncedBytes()
}

func (i *inode) unsyncedBytes() (bytes int) {
	for _, e := range i.dirty {
		bytes += max(0, e.to-e.from)
	}
	return bytes
}
