package stream

import "math/bits"

// The code in draw*.go makes stateless random choices. Each draw is a function of a key and an index, so draws can be
// made at any time and in any order. They use only integer arithmetic, because a compiler may fuse floating-point
// operations on one CPU and not on another.

// A DrawKey is the seed of a family of draws.
type DrawKey uint64

// At returns the draw with index a: 64 uniform bits. It uses the finalizer of SplitMix64 (Steele, Lea and Flood 2014).
func (k DrawKey) At(a uint64) uint64 {
	z := uint64(k) + (a+1)*0x9e3779b97f4a7c15
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// Sub derives the key of the independent family with index a.
func (k DrawKey) Sub(a uint64) DrawKey { return DrawKey(k.At(a)) }

// DrawBelow scales the draw u to [0, n).
func DrawBelow(u, n uint64) uint64 {
	hi, _ := bits.Mul64(u, n)
	return hi
}

// DrawOne is the Rate of 100 %.
const DrawOne DrawRate = 1_000_000_000

// A DrawRate is a share or a probability, in billionths.
type DrawRate uint64

// DrawRateOf returns the rate nearest to x, which must be between 0 and 1.
func DrawRateOf(x float64) DrawRate { return DrawRate(x*float64(DrawOne) + 0.5) }

// Float returns the rate as a fraction, in which One is 1.
func (r DrawRate) Float() float64 { return float64(r) / float64(DrawOne) }

// Hit reports whether an event with probability r happens, given the uniform draw u.
func (r DrawRate) Hit(u uint64) bool { return DrawBelow(u, uint64(DrawOne)) < uint64(r) }

// Of returns floor(n times the rate).
func (r DrawRate) Of(n uint64) uint64 { return DrawMulDiv(n, uint64(r), uint64(DrawOne)) }

// DrawMulDiv returns floor(a*b/c). The product may exceed 64 bits, but the result must not.
func DrawMulDiv(a, b, c uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	if hi == 0 {
		return lo / c
	}
	q, _ := bits.Div64(hi, lo, c)
	return q
}
