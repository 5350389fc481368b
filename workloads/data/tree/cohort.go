package tree

import (
	"fmt"
	"math/bits"

	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// A cohort is the set of files that one generation added. They are deleted from the highest rank down, so one
// comparison tells whether a name still exists.
type cohort struct {
	birth  uint16
	names  uint64          // at birth
	first  uint64          // the stream number of its first file
	inodes uint64          // at birth
	perm   stream.DrawPerm // from slot to rank
	place  stream.DrawKey  // for dividing the names among directories
	sizes  fileSizes       // at birth
	pool   *stream.Pool
	alive  []uint64 // names, by generation from birth on
}

// aliveAt returns how many names are alive at the generation.
func (c *cohort) aliveAt(generation uint16) uint64 {
	if generation < c.birth {
		return 0
	}
	return c.alive[generation-c.birth]
}

// firstSlot returns the slot at which the names of directory d begin. The boundaries between directories are random.
func (c *cohort) firstSlot(d, directories uint64) uint64 {
	const one = 1 << 16
	switch d {
	case 0:
		return 0
	case directories:
		return c.names
	}
	return stream.DrawMulDiv(d*one+c.place.At(d)%one, c.names, directories*one)
}

// directoryOf returns the directory that contains the slot.
func (c *cohort) directoryOf(slot, directories uint64) uint64 {
	d := stream.DrawMulDiv(slot, directories, c.names)
	for d > 0 && c.firstSlot(d, directories) > slot {
		d--
	}
	for c.firstSlot(d+1, directories) <= slot {
		d++
	}
	return d
}

// groups is the number of groups into which a cohort's files are divided by rank. A generation changes all
// files of some groups. The first group changes every time, so that some files are hot. The others take turns.
const groups = 16

// group returns the group that contains the file.
func (c *cohort) group(inode uint64) uint64 { return stream.DrawMulDiv(inode, groups, c.inodes) }

// groupStart returns the first file of group k.
func (c *cohort) groupStart(k uint64) uint64 { return (k*c.inodes + groups - 1) / groups }

// A changeSchedule says which groups change in which generation, and by how much their files grow.
type changeSchedule struct {
	perGeneration uint64           // groups
	delete        stream.DrawRate  // share of a file that each change deletes
	growth        uint64           // of a file per change, in units of 1/growthOne
	count         [][groups]uint16 // by generation, how often each group has changed
}

// isDue reports whether generation g changes group k.
func (c *changeSchedule) isDue(k, g uint64) bool {
	others := c.perGeneration - 1
	return k == 0 || (k-1+g*others)%(groups-1) < others
}

// newChangeSchedule plans the generations up to last. Half of the added and deleted bytes are whole files. The
// schedule spreads the other half over the changed files.
func newChangeSchedule(s Spec, last uint16) changeSchedule {
	const minPerGeneration = 4
	needed := (uint64(s.Change)*groups/2 + uint64(stream.DrawOne) - 1) / uint64(stream.DrawOne) // rounded up
	t := changeSchedule{perGeneration: max(minPerGeneration, needed)}
	share := func(r stream.DrawRate) stream.DrawRate { return r * groups / 2 / stream.DrawRate(t.perGeneration) }
	t.delete = share(s.Change - s.Growth)
	t.growth = stream.DrawMulDiv(uint64(share(s.Growth)), growthOne, uint64(stream.DrawOne))
	t.count = make([][groups]uint16, int(last)+1)
	for g := 1; g <= int(last); g++ {
		t.count[g] = t.count[g-1]
		for k := range uint64(groups) {
			if t.isDue(k, uint64(g)) {
				t.count[g][k]++
			}
		}
	}
	return t
}

// Growth factors are fixed-point numbers with 32 fractional bits.
const (
	growthOne = 1 << 32
	maxGrowth = growthOne << 16 // keeps sizes from overflowing
)

// compoundGrowth returns the growth factor after one more generation.
func compoundGrowth(growth uint64, rate stream.DrawRate, generation int) (uint64, error) {
	if growth = stream.DrawMulDiv(growth, uint64(stream.DrawOne+rate), uint64(stream.DrawOne)); growth > maxGrowth {
		return 0, fmt.Errorf("generation %d: the tree would have grown more than %d times", generation, maxGrowth>>32)
	}
	return growth, nil
}

// changeCount returns how often group k changes in the generations (from, to].
func (c *changeSchedule) changeCount(k uint64, from, to uint16) uint16 {
	return c.count[to][k] - c.count[from][k]
}

// grownSize returns the size that the first x bytes of a group have after a number of changes. It applies the
// changes one by one. A rounded power would sometimes make a part of a group shrink.
func (c *changeSchedule) grownSize(x uint64, changes uint16) uint64 {
	for range changes {
		hi, lo := bits.Mul64(x, c.growth)
		x += hi<<32 | lo>>32
	}
	return x
}

// totalBytes returns the size of the cohort's first n files at the generation.
func (c *cohort) totalBytes(t *changeSchedule, n uint64, generation uint16) (sum uint64) {
	for k := range uint64(groups) {
		lo := c.groupStart(k)
		hi := min(n, c.groupStart(k+1))
		if lo >= hi {
			continue
		}
		sum += t.grownSize(c.sizes.bytesBefore(hi)-c.sizes.bytesBefore(lo), t.changeCount(k, c.birth, generation))
	}
	return sum
}

// A span is the range that a file takes up among its group's bytes at birth.
type span struct {
	group  uint64
	lo, hi uint64
}

func (c *cohort) span(inode uint64) span {
	k := c.group(inode)
	start := c.sizes.bytesBefore(c.groupStart(k))
	return span{k, c.sizes.bytesBefore(inode) - start, c.sizes.bytesBefore(inode+1) - start}
}

// fileSize returns the size in bytes of the file with span s after a number of changes.
func (c *changeSchedule) fileSize(s span, changes uint16) int64 {
	return int64(c.grownSize(s.hi, changes) - c.grownSize(s.lo, changes))
}
