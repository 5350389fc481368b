package tree

import "github.com/reckon-bench/reckon/workloads/data/stream"

// fileSizes divides a number of bytes exactly among files. It halves the files recursively, and splits the
// bytes between the halves at a random ratio. The sizes come out roughly log-normal, over three to four orders
// of magnitude. Every file gets one byte, and the rest are called spare.
type fileSizes struct {
	key   stream.DrawKey
	files uint64
	bytes uint64
}

// maxUnevenFiles is the largest number of files that is split very unevenly. Larger sets are split almost
// evenly, so large parts of the tree are alike while the totals of a few files still differ widely.
const maxUnevenFiles = 4 << 10

// leftShare returns how many of the spare bytes of the files [lo, hi) go to the files [lo, middle).
func (s fileSizes) leftShare(lo, middle, hi, spare uint64) uint64 {
	const one = 1 << 16
	tilt := s.key.Sub(lo).At(hi) % (one * 3 / 2) // makes each weight range from 1/4 to 7/4 of one
	leftWeight := one/4 + tilt
	rightWeight := one/4 + one*3/2 - tilt
	if hi-lo > maxUnevenFiles {
		leftWeight = one + leftWeight/16
		rightWeight = one + rightWeight/16
	}
	leftWeight = leftWeight * (middle - lo)
	rightWeight = rightWeight * (hi - middle)
	return stream.DrawMulDiv(spare, leftWeight, leftWeight+rightWeight)
}

// bytesBefore returns the total size of the first i files.
func (s fileSizes) bytesBefore(i uint64) uint64 {
	lo := uint64(0)
	hi := s.files
	spare := s.bytes - s.files
	sum := uint64(0)
	for i > lo {
		if i == hi {
			return sum + spare + i
		}
		middle := lo + (hi-lo)/2
		left := s.leftShare(lo, middle, hi, spare)
		if i < middle {
			hi = middle
			spare = left
		} else {
			lo = middle
			spare = spare - left
			sum = sum + left
		}
	}
	return sum + i
}

// fileAt returns the file that contains byte x of all files laid end to end. x must be below their total size.
func (s fileSizes) fileAt(x uint64) uint64 {
	lo := uint64(0)
	hi := s.files
	spare := s.bytes - s.files
	sum := uint64(0)
	for hi-lo > 1 {
		middle := lo + (hi-lo)/2
		left := s.leftShare(lo, middle, hi, spare)
		if x < sum+left+middle {
			hi = middle
			spare = left
		} else {
			lo = middle
			spare = spare - left
			sum = sum + left
		}
	}
	return lo
}
