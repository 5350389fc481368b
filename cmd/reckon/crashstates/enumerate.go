package crashstates

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/machine/volume"
)

// This file makes the states in which a power cut may leave a disk, from a recording of what was written to it, and
// judges what a store makes of each. The method is CrashMonkey's (Mohan et al., OSDI'18): what was written before a
// flush is on the medium, and of what was written after it, up to the next, there may be any part.

// A class says which part of the writes after the last flush is on the medium.
type class string

// The classes.
const (
	inOrder   class = "in order"  // the first of them, up to some write
	reordered class = "reordered" // any of them
	torn      class = "torn"      // any of their sectors
)

// classes lists them.
var classes = []class{inOrder, reordered, torn}

// An Image is a state of a disk after a power cut.
type Image struct {
	Number int   `json:"number"` // from 1
	Class  class `json:"class"`
	// Flush and Next are the places of two flushes in the recording, one after the other: Flush is the last
	// that was complete when the power was cut.
	Flush int `json:"flush"`
	Next  int `json:"next"`
	Kept  int `json:"kept_sectors"` // of those written between the two
	Of    int `json:"of_sectors"`
	// Cut is when the next flush was complete: whatever was acknowledged before relied on earlier ones.
	Cut time.Time `json:"cut"`

	keep []bool // by sector, in the order in which they were written
}

// enumerate draws so many images among the power cuts between the two instants, in order of time. The seed
// decides, and a smaller number gives some of the same images. Where nothing was flushed between the instants,
// the power is cut at the later one.
func enumerate(all []volume.DeviceRequest, from, to time.Time, images int, seed uint64) ([]Image, error) {
	type gap struct {
		flush, next, sectors int
		cut                  time.Time
	}
	var gaps []gap
	last := -1
	sectors := 0
	for i, q := range all {
		if !q.When.Before(to) {
			all = all[:i]
			break
		}
		switch {
		case q.Data != nil:
			sectors += len(q.Data) / volume.DeviceSector
			continue
		case sectors > 0 && q.When.After(from) && q.When.Before(to):
			gaps = append(gaps, gap{last, i, sectors, q.When})
		}
		last = i
		sectors = 0
	}
	if len(gaps) == 0 {
		if last < 0 {
			return nil, errors.New("nothing was ever flushed to the disk")
		}
		gaps = append(gaps, gap{last, len(all), sectors, to})
	}
	rng := rand.New(rand.NewPCG(seed, 0))
	var drawn []Image
	for n := range images {
		g := gaps[rng.IntN(len(gaps))]
		x := Image{Number: n + 1, Class: classes[n%len(classes)], Flush: g.flush, Next: g.next, Of: g.sectors, Cut: g.cut}
		x.draw(all, rand.New(rand.NewPCG(seed, uint64(n+1))))
		drawn = append(drawn, x)
	}
	slices.SortStableFunc(drawn, func(a, b Image) int { return cmp.Compare(a.Flush, b.Flush) })
	return drawn, nil
}

// draw draws which sectors are on the medium.
func (img *Image) draw(all []volume.DeviceRequest, rng *rand.Rand) {
	var writes []int // their lengths in sectors
	for _, q := range all[img.Flush+1 : img.Next] {
		writes = append(writes, len(q.Data)/volume.DeviceSector)
	}
	first := rng.IntN(len(writes) + 1)
	for i, n := range writes {
		whole := i < first
		if img.Class == reordered {
			whole = rng.IntN(2) == 0
		}
		for range n {
			kept := whole
			if img.Class == torn {
				kept = rng.IntN(2) == 0
			}
			if kept {
				img.Kept++
			}
			img.keep = append(img.keep, kept)
		}
	}
}

// A writer is a disk's medium.
type writer interface {
	WriteAt(b []byte, at int64) (int, error)
}

// put writes the sectors that the image keeps of the writes after its flush.
func (img *Image) put(all []volume.DeviceRequest, w writer) error {
	n := 0
	for _, q := range all[img.Flush+1 : img.Next] {
		for at := 0; at < len(q.Data); at += volume.DeviceSector {
			if img.keep[n] {
				if _, err := w.WriteAt(q.Data[at:at+volume.DeviceSector], q.At+int64(at)); err != nil {
					return err
				}
			}
			n++
		}
	}
	return nil
}
