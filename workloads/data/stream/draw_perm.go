package stream

import "math/bits"

// rounds is the number of Feistel rounds. Four make the permutation pseudorandom (Luby and Rackoff 1988).
const rounds = 4

// DrawPerm is a keyed permutation of [0, n) that is computed in either direction without a table. The zero value is empty.
type DrawPerm struct {
	n    uint64
	half uint // bits in each half of the Feistel network, whose domain has 4^half >= n elements
	mask uint64
	keys [rounds]DrawKey
}

// NewDrawPerm returns the permutation of [0, n) for the key.
func NewDrawPerm(k DrawKey, n uint64) DrawPerm {
	p := DrawPerm{n: n, half: uint(max(1, (bits.Len64(max(n, 1)-1)+1)/2))}
	p.mask = 1<<p.half - 1
	for i := range p.keys {
		p.keys[i] = k.Sub(uint64(i))
	}
	return p
}

// Len returns how many numbers are permuted.
func (p *DrawPerm) Len() uint64 { return p.n }

// To returns the image of x, which must be below n. It applies the network until the result is in [0, n),
// which is known as cycle walking. That takes few steps, because the network's domain has at most 4n elements.
func (p *DrawPerm) To(x uint64) uint64 {
	for {
		l := x >> p.half
		r := x & p.mask
		for _, k := range p.keys {
			l, r = r, l^k.At(r)&p.mask
		}
		if x = l<<p.half | r; x < p.n {
			return x
		}
	}
}

// From is the inverse of To.
func (p *DrawPerm) From(y uint64) uint64 {
	for {
		l := y >> p.half
		r := y & p.mask
		for i := rounds - 1; i >= 0; i-- {
			l, r = r^p.keys[i].At(l)&p.mask, l
		}
		if y = l<<p.half | r; y < p.n {
			return y
		}
	}
}
