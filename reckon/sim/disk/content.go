package disk

import "slices"

// A content is the bytes of a file, in pages. The cache and the medium share the pages that a sync has
// made equal; whoever changes a shared page copies it first.
type content struct {
	size  int
	pages []page // all zero beyond size
}

type page struct {
	bytes  *[PageSize]byte
	shared bool
}

// PageSize is that of what Written can begin with.
const PageSize = 8 * Sector

var blank [PageSize]byte

// own returns the page of that number, to be changed.
func (c *content) own(n int) *[PageSize]byte {
	p := &c.pages[n]
	if p.shared {
		own := *p.bytes
		*p = page{bytes: &own}
	}
	return p.bytes
}

// grow makes the content at least so long, with zeros.
func (c *content) grow(size int) {
	c.size = max(c.size, size)
	for len(c.pages)*PageSize < size {
		c.pages = append(c.pages, page{&blank, true})
	}
}

// flip changes the bits of the byte at the offset.
func (c *content) flip(at int, mask byte) { c.own(at / PageSize)[at%PageSize] ^= mask }

func (c *content) write(at int, b []byte) {
	c.grow(at + len(b))
	for len(b) > 0 {
		n := copy(c.own(at / PageSize)[at%PageSize:], b)
		at = at + n
		b = b[n:]
	}
}

func (c *content) truncate(size int) {
	c.size = size
	c.pages = slices.Delete(c.pages, (size+PageSize-1)/PageSize, len(c.pages))
	if rest := size % PageSize; rest > 0 {
		clear(c.own(size / PageSize)[rest:])
	}
}

// read fills b from the offset on, and returns how many bytes there were.
func (c *content) read(at int, b []byte) int {
	b = b[:max(0, min(len(b), c.size-at))]
	for n := 0; n < len(b); {
		n += copy(b[n:], c.pages[(at+n)/PageSize].bytes[(at+n)%PageSize:])
	}
	return len(b)
}

// from returns a copy of the bytes from the offset on.
func (c *content) from(at int) []byte {
	b := make([]byte, max(0, c.size-at))
	c.read(at, b)
	return b
}

// take makes the bytes between the offsets those of the other content, which has them.
func (c *content) take(other *content, from, to int) {
	if from < to {
		c.grow(to)
	}
	for from < to {
		n := from / PageSize
		start := n * PageSize
		end := min((n+1)*PageSize, to)
		whole := end-from == PageSize
		if !whole {
			copy(c.own(n)[from-start:], other.pages[n].bytes[from-start:end-start])
		}
		if whole || end-start == PageSize && *c.pages[n].bytes == *other.pages[n].bytes {
			other.pages[n].shared = true
			c.pages[n] = other.pages[n]
		}
		from = end
	}
}

// clone returns the same content.
func (c *content) clone() content {
	for i := range c.pages {
		c.pages[i].shared = true
	}
	return content{c.size, slices.Clone(c.pages)}
}
