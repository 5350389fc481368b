package kibishii

import (
	"crypto/sha1"
	"encoding"
	"encoding/binary"
	"hash"
	"strconv"
	"sync"
)

// textPrefix begins the text of every block.
const textPrefix = "iGeekTest-"

// blockCount returns the number of blocks in a file. The Spec must have files.
func (s Spec) blockCount() int64 { return s.Length / s.BlockSize }

// textEnd returns the offset at which the text ends in a block of that size. Blocks of 40 to 60 bytes have no text.
func textEnd(size int64) int64 { return max(headerSize, size-sumSize-padSize) }

// A blockCache holds the part of a file's first blocks that is the same in every file of the tree, so that it is not
// hashed again for each file. Without an identity, that part is the whole block. With one, it ends where the longest
// identity line begins. A blockCache is immutable.
type blockCache struct {
	spec      Spec
	prefixLen int64  // bytes cached at the beginning of each block
	blocks    int64  // number of cached blocks
	prefixes  []byte // the prefixes, concatenated
	hashes    []byte // the state of each block's hash after its prefix; nil if whole blocks are cached
}

// maxCacheBytes limits a blockCache. The rest of a file is computed each time.
const maxCacheBytes = 16 << 20

// newBlockCache returns a cache that leaves lineLen bytes for the identity line at the end of each block's text.
func newBlockCache(s Spec, lineLen, workers int) *blockCache {
	c := &blockCache{spec: s, prefixLen: s.BlockSize}
	if s.Size().Files < 2 || s.Length == 0 {
		return c // nothing would be used twice
	}
	stateSize := 0
	if lineLen > 0 {
		c.prefixLen = textEnd(s.BlockSize) - int64(lineLen)
		stateSize = len(appendHashState(sha1.New(), nil))
	}
	c.blocks = min(s.blockCount(), maxCacheBytes/(c.prefixLen+int64(stateSize)))
	c.prefixes = make([]byte, c.blocks*c.prefixLen)
	c.hashes = make([]byte, c.blocks*int64(stateSize))
	var wg sync.WaitGroup
	for first := range min(int64(workers), c.blocks) {
		wg.Go(func() {
			g := newGenerator(&blockCache{spec: s}) // with an empty cache
			for n := first; n < c.blocks; n += int64(workers) {
				g.startBlock(n)
				g.fill(c.prefixes[n*c.prefixLen:][:c.prefixLen])
				if stateSize > 0 {
					appendHashState(g.hash, c.hashes[n*int64(stateSize):n*int64(stateSize)])
				}
			}
		})
	}
	wg.Wait()
	return c
}

// appendHashState appends the hash's internal state to b.
func appendHashState(h hash.Hash, b []byte) []byte {
	b, _ = h.(encoding.BinaryAppender).AppendBinary(b) // crypto/sha1 implements it, and never fails
	return b
}

// A generator produces the bytes of one file at a time, block after block.
type generator struct {
	*blockCache
	line    []byte // the identity line at the end of each block's text
	n, at   int64  // the position of the next byte: its block, and its offset in the block
	pattern []byte // what this block's text repeats
	hash    hash.Hash
	head    [headerSize]byte
	sum     [sumSize]byte
	buffer  []byte
}

func newGenerator(c *blockCache) *generator { return &generator{blockCache: c, hash: sha1.New()} }

// chunk returns n bytes of the file from the offset. They are valid until the next call. The offset must be the end of
// the last chunk or the beginning of a block.
func (g *generator) chunk(offset int64, n int) []byte {
	if g.prefixLen == g.spec.BlockSize && offset+int64(n) <= int64(len(g.prefixes)) {
		return g.prefixes[offset:][:n]
	}
	if cap(g.buffer) < n {
		g.buffer = make([]byte, n)
	}
	p := g.buffer[:n]
	for rest := p; len(rest) > 0; {
		if offset%g.spec.BlockSize == 0 {
			g.startBlock(offset / g.spec.BlockSize)
		}
		k := min(int64(len(rest)), g.spec.BlockSize-g.at)
		g.fill(rest[:k])
		rest = rest[k:]
		offset = offset + k
	}
	return p
}

// startBlock moves to the beginning of block n.
func (g *generator) startBlock(n int64) {
	g.n = n
	g.at = 0
	g.head = header(g.spec, n)
	g.pattern = append(g.pattern[:0], textPrefix...)
	g.pattern = strconv.AppendInt(g.pattern, int64(g.spec.Pass), 10)
	g.pattern = append(g.pattern, '-')
	g.pattern = strconv.AppendInt(g.pattern, n, 10)
	g.hash.Reset()
}

// header returns the header of block n.
func header(s Spec, n int64) (b [headerSize]byte) {
	binary.BigEndian.PutUint64(b[0:], uint64(n*s.BlockSize))
	binary.BigEndian.PutUint64(b[8:], uint64(n))
	binary.BigEndian.PutUint32(b[16:], uint32(s.Pass))
	return b
}

// fill fills p with the next bytes of the current block.
func (g *generator) fill(p []byte) {
	end := textEnd(g.spec.BlockSize)
	body := g.spec.BlockSize - sumSize
	for len(p) > 0 {
		var k int
		switch at := g.at; {
		case g.n < g.blocks && at < g.prefixLen:
			k = copy(p, g.prefixes[g.n*g.prefixLen+at:(g.n+1)*g.prefixLen])
			g.restoreHash(at + int64(k))
			p = p[k:]
			g.at = at + int64(k)
			continue // the cached hash state covers these bytes
		case at < headerSize:
			k = copy(p, g.head[at:])
		case at < end:
			k = int(min(int64(len(p)), end-at))
			g.fillText(p[:k], at, end)
		case at < body:
			k = int(min(int64(len(p)), body-at))
			clear(p[:k])
		default:
			if at == body {
				g.hash.Sum(g.sum[:0])
			}
			k = copy(p, g.sum[at-body:])
		}
		if g.at < body {
			g.hash.Write(p[:k]) // never an error
		}
		p = p[k:]
		g.at = g.at + int64(k)
	}
}

// restoreHash loads the cached hash state if at is the end of the block's cached prefix.
func (g *generator) restoreHash(at int64) {
	if at == g.prefixLen && g.hashes != nil {
		size := int64(len(g.hashes)) / g.blocks
		state := g.hashes[g.n*size:][:size]
		_ = g.hash.(encoding.BinaryUnmarshaler).UnmarshalBinary(state) // crypto/sha1 wrote this state
	}
}

// fillText fills p with the block's text from the offset at. The text repeats the pattern, and has the identity line
// just before the offset end.
func (g *generator) fillText(p []byte, at, end int64) {
	size := int64(len(g.pattern))
	n := copy(p, g.pattern[(at-headerSize)%size:])
	for n < len(p) && int64(n) < size {
		n += copy(p[n:], g.pattern)
	}
	for n < len(p) { // double what has been filled
		n += copy(p[n:], p[int64(n)%size:n])
	}
	lineStart := end - int64(len(g.line))
	if at+int64(len(p)) > lineStart {
		copy(p[max(0, lineStart-at):], g.line[max(0, at-lineStart):])
	}
}
