package tree

import (
	"fmt"
	"iter"
	"sort"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// locateStream returns the cohort of a stream, and the file's number within it.
func (t *Tree) locateStream(number uint32) (c *cohort, inode uint64, ok bool) {
	i := sort.Search(len(t.cohorts), func(i int) bool { return t.cohorts[i].first > uint64(number) })
	if i == 0 {
		return nil, 0, false
	}
	c = t.cohorts[i-1]
	inode = uint64(number) - c.first
	return c, inode, inode < c.inodes
}

// Stream returns the file with that stream number, including its whole history.
func (t *Tree) Stream(number uint32) (*stream.File, error) {
	c, inode, ok := t.locateStream(number)
	if !ok {
		return nil, fmt.Errorf("stream %d: there is no such file", number)
	}
	s := c.span(inode)
	history := stream.History{Birth: c.birth, Size: int64(s.hi - s.lo)}
	f := &stream.File{Content: t.content, Stream: number, History: history}
	if c.pool != nil {
		f.Pool = c.pool
		f.First = c.sizes.bytesBefore(inode) / uint64(t.DedupUnit)
	}
	changes := uint16(0)
	size := f.History.Size
	for g := int(c.birth) + 1; g <= int(t.last); g++ {
		if !t.schedule.isDue(s.group, uint64(g)) {
			continue
		}
		changes++
		newSize := t.schedule.fileSize(s, changes)
		deleted := int64(t.schedule.delete.Of(uint64(size)))
		deleted -= deleted % t.Spread.Align
		change := stream.Change{Add: deleted + newSize - size, Delete: deleted}
		step, err := stream.NewStep(f.Key(uint16(g)), uint16(g), size, change, t.Spread)
		if err != nil {
			return nil, fmt.Errorf("stream %d, generation %d: %w", number, g, err)
		}
		f.History.Steps = append(f.History.Steps, step)
		size = newSize
	}
	return f, nil
}

// File returns the content of the entry, which must be a regular file.
func (v *View) File(e Entry) (*stream.View, error) {
	if e.Kind != File {
		return nil, fmt.Errorf("read %s: is a %v", e.Name, e.Kind)
	}
	f, err := v.tree.Stream(uint32(e.Number))
	if err != nil {
		return nil, err
	}
	return f.At(v.generation), nil
}

// Size returns the size of the entry's file in bytes.
func (v *View) Size(e Entry) int64 {
	if e.Kind != File {
		return 0
	}
	s := e.cohort.span(e.Number - e.cohort.first)
	return v.tree.schedule.fileSize(s, v.tree.schedule.changeCount(s.group, e.cohort.birth, v.generation))
}

// Names yields the names of the stream's file in a fixed order. It yields none if the file does not exist in the view.
func (v *View) Names(number uint32) iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		c, inode, ok := v.tree.locateStream(number)
		if !ok {
			return
		}
		alive := c.aliveAt(v.generation)
		first, n := v.tree.links.namePositions(inode)
		for p := first; p < first+n; p++ {
			rank := v.tree.links.rank(p)
			if rank >= alive {
				return
			}
			slot := c.perm.From(rank)
			if !yield(v.tree.fileEntry(c, slot, c.directoryOf(slot, v.tree.directoryCount()))) {
				return
			}
		}
	}
}

// First reports whether the entry is the first name of its file. It is true for directories and symbolic links.
func (v *View) First(e Entry) bool {
	if e.Kind != File {
		return true
	}
	first, _ := v.tree.links.namePositions(e.Number - e.cohort.first)
	return v.tree.links.positions(e.cohort.perm.To(e.slot)) == first
}

// Links returns how many names the entry's file has.
func (v *View) Links(e Entry) int {
	if e.Kind != File {
		return 1
	}
	first, n := v.tree.links.namePositions(e.Number - e.cohort.first)
	return int(min(n, v.tree.links.positions(e.cohort.aliveAt(v.generation))-first))
}

// Holds returns the number of the stream that contains a pool block, and the block's offset in that file when it was
// created. birth selects the cohort whose pool is used. ok is false if no file contains the block.
func (t *Tree) Holds(birth uint16, block uint64) (number uint32, off int64, ok bool) {
	c := t.cohortOf(birth)
	if c == nil || c.pool == nil {
		return 0, 0, false
	}
	unit := uint64(t.DedupUnit)
	if (block+1)*unit > c.sizes.bytes {
		return 0, 0, false
	}
	// Start at the last file whose first block is at or before this one. Files divide the cohort's bytes in
	// order, and each counts its blocks from the one in which it begins.
	inode := c.sizes.fileAt(min((block+1)*unit-1, c.sizes.bytes-1))
	for {
		start := c.sizes.bytesBefore(inode) / unit
		size := c.sizes.bytesBefore(inode+1) - c.sizes.bytesBefore(inode)
		if block >= start && block-start < size/unit {
			return uint32(c.first + inode), int64((block - start) * unit), true
		}
		if inode == 0 || start+1 < block {
			return 0, 0, false
		}
		inode--
	}
}

// Pool returns the pool of blocks of the generation's cohort, or nil.
func (t *Tree) Pool(birth uint16) *stream.Pool {
	if c := t.cohortOf(birth); c != nil {
		return c.pool
	}
	return nil
}

// Attributes are the metadata of an entry, apart from its kind.
type Attributes struct {
	Mode     uint32 // permission bits
	UID, GID uint32
	Time     time.Time // of the last change; zero for directories, whose times are not generated
	Xattrs   map[string]string
}

var (
	fileModes      = [...]uint32{0o644, 0o644, 0o644, 0o600, 0o640, 0o664, 0o444, 0o755}
	directoryModes = [...]uint32{0o755, 0o755, 0o750, 0o775, 0o700}
)

// owners is how many users and groups own files; their numbers begin at firstOwner.
const (
	owners     = 8
	firstOwner = 1000
)

// Attributes returns the entry's attributes, which are the same for all names of a file.
func (v *View) Attributes(e Entry) Attributes {
	t := v.tree
	k := t.attrKey.Sub(e.ID())
	const modeFamily, xattrFamily = 1 << 40, 1 << 41 // indexes of k above those of the generations
	birth := e.Birth()
	since := birth // when mode and owner last changed
	for g := v.generation; g > birth; g-- {
		if t.Spec.Attributes.Hit(k.At(uint64(g))) {
			since = g
			break
		}
	}
	u := k.Sub(modeFamily).At(uint64(since))
	a := Attributes{UID: firstOwner + uint32(u>>8%owners), GID: firstOwner + uint32(u>>16%owners)}
	switch e.Kind {
	case Directory:
		a.Mode = directoryModes[u>>24%uint64(len(directoryModes))]
		return a
	case Symlink:
		a.Mode, a.Time = 0o777, t.modTime(e, birth)
		return a
	}
	a.Mode = fileModes[u>>24%uint64(len(fileModes))]
	a.Time = t.modTime(e, v.lastWritten(e))
	if t.Xattrs > 0 && t.Xattrs.Hit(k.Sub(xattrFamily).At(0)) {
		a.Xattrs = map[string]string{
			"user.reckon.kind":   fileWords[u>>32%uint64(len(fileWords))],
			"user.reckon.serial": fmt.Sprintf("%016x", u),
		}
	}
	return a
}

// lastWritten returns the last generation that wrote to the file.
func (v *View) lastWritten(e Entry) uint16 {
	if e.Kind == Symlink {
		return e.cohort.birth
	}
	k := e.cohort.group(e.Number - e.cohort.first)
	for g := v.generation; g > e.cohort.birth; g-- {
		if v.tree.schedule.isDue(k, uint64(g)) {
			return g
		}
	}
	return e.cohort.birth
}

// Changed reports whether the view's generation wrote to the entry's file, or added it.
func (v *View) Changed(e Entry) bool { return e.cohort != nil && v.lastWritten(e) == v.generation }

// modTime returns a random time within the generation's period at which the entry was written. It is in whole
// seconds, because not every tool preserves fractions.
func (t *Tree) modTime(e Entry, generation uint16) time.Time {
	periodSeconds := uint64(t.Period / time.Second)
	second := stream.DrawBelow(t.timeKey.Sub(e.ID()).At(uint64(generation)), periodSeconds)
	start := t.Start.Add(time.Duration(generation) * (t.Period / time.Second * time.Second))
	return start.Add(time.Duration(second) * time.Second)
}

// maxTargetLen limits the target of a symbolic link. Most file systems accept 4095 bytes, but some only 1023.
const maxTargetLen = 1023

// Target returns the target of a symbolic link: the path of another entry, relative to the link's directory. A
// later generation may delete that entry and leave the link dangling. If the path would be too long, the
// target is ".".
func (v *View) Target(e Entry) string {
	if path := v.drawTarget(e); len(path) <= maxTargetLen {
		return path
	}
	return "."
}

// drawTarget picks a directory for one link in four, and otherwise a file of the first cohort.
func (v *View) drawTarget(e Entry) string {
	t := v.tree
	u := t.linkKey.Sub(uint64(e.cohort.birth)).At(e.Number)
	var up strings.Builder
	for d := e.Parent; d > 0; d = t.parent(d) {
		up.WriteString("../")
	}
	first := t.cohorts[0]
	if (u%4 == 0 && t.Directories > 0) || first.inodes == 0 {
		return up.String() + "./" + t.directoryPath(stream.DrawBelow(u, t.directoryCount()))
	}
	position, _ := t.links.namePositions(stream.DrawBelow(u, first.inodes))
	slot := first.perm.From(t.links.rank(position))
	target := t.fileEntry(first, slot, first.directoryOf(slot, t.directoryCount()))
	return up.String() + v.Path(target)
}

// Alive returns the first and the last generation of the tree in which the stream has a name.
func (t *Tree) Alive(number uint32) (first, last int, ok bool) {
	c, inode, ok := t.locateStream(number)
	if !ok {
		return 0, 0, false
	}
	position, _ := t.links.namePositions(inode)
	rank := t.links.rank(position)
	n := sort.Search(len(c.alive), func(i int) bool { return c.alive[i] <= rank })
	return int(c.birth), int(c.birth) + n - 1, n > 0
}
