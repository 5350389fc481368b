// Package tree describes file systems of up to four billion files without storing
// them: directories, files, symbolic and hard links with their attributes, at any
// generation. A query about one file takes a time that does not depend on the
// number of files.
//
// Terms:
//
//	generation  the state of the tree after a number of rounds of changes
//	cohort      the files that one generation added
//	slot        a name's number in its cohort, in the order of directories
//	rank        a name's number in a random order of its cohort; the highest are deleted first
//	position    a name's number by rank, not counting symbolic links
//	inode       a regular file, which has one stream and is named by one or more positions
//
// The totals of names, directories and bytes are exact.
package tree

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// A Tree is a file system at all generations up to its last. It is safe for concurrent use.
type Tree struct {
	Spec
	last     uint16
	content  *stream.Content
	links    linkLayout
	schedule changeSchedule
	cohorts  []*cohort // of those generations that added something, in order
	total    []Totals  // by generation

	sizeKey, rankKey, placeKey, nameKey, attrKey, timeKey, linkKey stream.DrawKey
}

// Totals are the counts of a tree at one generation.
type Totals struct {
	Files       int64 `json:"files"` // names other than directories
	Symlinks    int64 `json:"symlinks"`
	Inodes      int64 `json:"inodes"` // regular files; one with several names counts once
	Directories int64 `json:"directories"`
	Bytes       int64 `json:"bytes"`
}

// New returns the tree with its generations up to last.
func New(s Spec, last int) (*Tree, error) {
	s.setDefaults()
	if err := s.Validate(); err != nil {
		return nil, err
	}
	if last < 0 || last > MaxGeneration {
		return nil, fmt.Errorf("generation %d: must be between 0 and %d", last, MaxGeneration)
	}
	content, err := stream.New(stream.Options{Seed: s.Seed, Holes: s.Holes, Redundancy: s.Redundancy})
	if err != nil {
		return nil, err
	}
	t := &Tree{Spec: s, last: uint16(last), content: content, links: newLinkLayout(s)}
	for i, k := range []*stream.DrawKey{&t.sizeKey, &t.rankKey, &t.placeKey, &t.nameKey, &t.attrKey, &t.timeKey, &t.linkKey} {
		*k = stream.DrawKey(seed.Derive(s.Seed, fmt.Sprintf("data tree %d", i)))
	}
	t.schedule = newChangeSchedule(s, t.last)
	growth := uint64(growthOne)
	for g := range last + 1 {
		if g > 0 {
			if growth, err = compoundGrowth(growth, s.Growth, g); err != nil {
				return nil, err
			}
			t.deleteNames(uint16(g))
		}
		if err := t.addCohort(uint16(g), growth); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// Last returns the last generation.
func (t *Tree) Last() int { return int(t.last) }

// Content returns the generator of the bytes of the tree's files.
func (t *Tree) Content() *stream.Content { return t.content }

// deleteNames removes generation g's share of every cohort's names.
func (t *Tree) deleteNames(g uint16) {
	rate := (t.Change - t.Growth) / 2 // the other half is deleted within files
	phase := t.rankKey.Sub(uint64(g)).At(0) % uint64(stream.DrawOne)
	sum := uint64(0)
	// The product stays below 2^62, because there are at most 2^32 files.
	deleted := func() uint64 { return (uint64(rate)*sum + phase) / uint64(stream.DrawOne) }
	for _, c := range t.cohorts {
		before := deleted()
		alive := c.alive[len(c.alive)-1]
		sum += alive
		c.alive = append(c.alive, alive-(deleted()-before))
	}
}

// addCohort adds generation g's cohort, with enough names and bytes to bring the totals to growth times those
// of generation 0.
func (t *Tree) addCohort(g uint16, growth uint64) error {
	have := t.countTotals(g)
	names := max(0, int64(stream.DrawMulDiv(uint64(t.Files), growth, growthOne))-have.Files)
	inodes := t.links.inodes(uint64(names))
	if names > 0 {
		bytes := uint64(max(0, int64(stream.DrawMulDiv(uint64(t.Size), growth, growthOne))-have.Bytes))
		if inodes == 0 {
			bytes = 0
		}
		c := &cohort{
			birth: g, names: uint64(names), inodes: inodes, alive: []uint64{uint64(names)},
			perm: stream.NewDrawPerm(t.rankKey.Sub(uint64(g)), uint64(names)), place: t.placeKey.Sub(uint64(g)),
			sizes: fileSizes{t.sizeKey.Sub(uint64(g)), inodes, max(bytes, inodes)},
		}
		if n := len(t.cohorts); n > 0 {
			c.first = t.cohorts[n-1].first + t.cohorts[n-1].inodes
		}
		if c.first+inodes > MaxFiles {
			return fmt.Errorf("generation %d: all generations together would have more than %d files",
				g, int64(MaxFiles))
		}
		if err := t.addPool(c); err != nil {
			return err
		}
		t.cohorts = append(t.cohorts, c)
	}
	t.total = append(t.total, t.countTotals(g))
	return nil
}

// addPool gives the cohort a pool of duplicate blocks, if the spec asks for duplication.
func (t *Tree) addPool(c *cohort) (err error) {
	blocks := c.sizes.bytes / uint64(t.DedupUnit)
	if t.Duplication == 1 || blocks == 0 {
		return nil
	}
	contents := max(1, uint64(float64(blocks)/t.Duplication))
	c.pool, err = t.content.NewPool(c.birth, t.DedupUnit, blocks, contents)
	return err
}

// countTotals adds up the names and bytes that exist at generation g.
func (t *Tree) countTotals(g uint16) Totals {
	sum := Totals{Directories: t.Directories}
	for _, c := range t.cohorts {
		alive := c.aliveAt(g)
		inodes := t.links.inodes(alive)
		sum.Files += int64(alive)
		sum.Symlinks += int64(t.links.symlinksBefore(alive))
		sum.Inodes += int64(inodes)
		sum.Bytes += int64(c.totalBytes(&t.schedule, inodes, g))
	}
	return sum
}

// At returns the tree at a generation.
func (t *Tree) At(generation int) (*View, error) {
	if generation < 0 || generation > int(t.last) {
		return nil, fmt.Errorf("generation %d: must be between 0 and %d", generation, t.last)
	}
	return &View{t, uint16(generation)}, nil
}

// cohortOf returns the cohort that generation birth added, or nil.
func (t *Tree) cohortOf(birth uint16) *cohort {
	for _, c := range t.cohorts {
		if c.birth == birth {
			return c
		}
	}
	return nil
}

// A View is the tree at one generation.
type View struct {
	tree       *Tree
	generation uint16
}

// Tree returns the tree of all generations.
func (v *View) Tree() *Tree { return v.tree }

// Generation returns the view's generation.
func (v *View) Generation() int { return int(v.generation) }

// Totals returns the exact totals of the view.
func (v *View) Totals() Totals { return v.tree.total[v.generation] }
