package kibishii

import (
	"bytes"
	"io"
	"slices"
	"strconv"
)

const (
	// sectorSize is the unit in which an unfinished write may have reached a device.
	sectorSize = 512
	// maxMixedPasses bounds the work on a damaged block.
	maxMixedPasses = 8
)

// A mixture is what a block consists of that was being overwritten.
type mixture struct {
	passes *PassRange // nil if it is all zeros
	zeros  bool       // a part was never written
}

// decompose reports whether every byte of block n is one that some pass writes there, or was never written. The origin
// may change between sectors, and once within each: the kernel can write a page back while it is being changed.
func (w *worker) decompose(n int64, block io.ReaderAt) (mix mixture, ok bool) {
	passes := w.candidatePasses(block)
	var generators []*generator
	for _, pass := range passes {
		spec := w.spec
		spec.Pass = pass
		g := newGenerator(&blockCache{spec: spec})
		g.line = w.generator.line
		generators = append(generators, g)
	}
	var buffer, zeros [sectorSize]byte
	versions := make([][]byte, len(passes)+1) // of one sector: that of each pass, and then zeros
	for at, start := int64(0), n*w.spec.BlockSize; at < w.spec.BlockSize; {
		got := buffer[:min(sectorSize-(start+at)%sectorSize, w.spec.BlockSize-at)]
		if _, err := block.ReadAt(got, at); err != nil {
			return mix, false
		}
		for i, g := range generators {
			versions[i] = g.chunk(start+at, len(got))
		}
		versions[len(passes)] = zeros[:len(got)]
		origins, ok := sectorOrigins(got, versions)
		if !ok {
			return mix, false
		}
		for _, i := range origins {
			if i == len(passes) {
				mix.zeros = true
			} else {
				mix.passes = mix.passes.With(passes[i])
			}
		}
		at += int64(len(got))
	}
	return mix, true
}

// sectorOrigins returns the indexes of the versions with which got begins and ends. It prefers earlier versions.
func sectorOrigins(got []byte, versions [][]byte) (origins [2]int, ok bool) {
	if i := slices.IndexFunc(versions, func(v []byte) bool { return bytes.Equal(v, got) }); i >= 0 {
		return [2]int{i, i}, true
	}
	for first, version := range versions {
		same := 0
		for got[same] == version[same] { // they differ somewhere
			same++
		}
		last := slices.IndexFunc(versions, func(v []byte) bool { return bytes.Equal(v[same:], got[same:]) })
		if last >= 0 {
			return [2]int{first, last}, true
		}
	}
	return origins, false
}

// candidatePasses returns the passes of which the block may hold parts, the likeliest first. These are the passes that
// its text names. A part may be too short to name its pass, so their neighbours and the Spec's pass follow. The header
// counts only without any text, because a flipped bit there would otherwise pass for a write of some other pass.
func (w *worker) candidatePasses(block io.ReaderAt) (passes []int32) {
	add := func(pass int32) {
		if len(passes) < maxMixedPasses && !slices.Contains(passes, pass) {
			passes = append(passes, pass)
		}
	}
	var buffer [sectorSize]byte
	for at := int64(0); at < w.spec.BlockSize; at += sectorSize {
		n, _ := block.ReadAt(buffer[:], at) // decompose reads it again, and handles errors
		if match := blockTextPattern.FindSubmatch(buffer[:n]); match != nil {
			if pass, err := strconv.ParseInt(string(match[1]), 10, 32); err == nil {
				add(int32(pass))
			}
		}
	}
	var head [headerSize]byte
	if _, err := block.ReadAt(head[:], 0); err == nil && len(passes) == 0 {
		add(headerPass(head))
	}
	for _, pass := range slices.Clone(passes) {
		add(pass - 1)
		add(pass + 1)
	}
	add(w.spec.Pass)
	return passes
}
