// Package kibishii generates trees of files in which every block proves where it belongs, and
// verifies them. The format is exactly that of Kibishii, the distributed data generator of
// vmware-tanzu-experiments: each verifies the trees that the other wrote.
//
//	make(dir, L): if L > 1, dir0 ... dir<Dirs-1>, each made with L-1; then file0 ... file<Files-1>
//
// A file is a sequence of blocks. Block n, of size B, is at the offset n*B:
//
//	[0,8)    n*B, big-endian         [20,B-40)    the text "iGeekTest-<Pass>-<n>" again and again, cut at B-40
//	[8,16)   n, big-endian           [B-40,B-20)  zeros
//	[16,20)  Pass, big-endian        [B-20,B)     SHA-1 of the bytes [0,B-20)
//
// The original's verifier checks the first three fields and the checksum, never the text. So the
// text may also contain the node, the volume and the path to which the block belongs (see
// Identity): then a file that was swapped with another is detected, and the original still accepts
// the tree.
package kibishii

import (
	"fmt"
	"math"
	"math/bits"
)

// A Spec describes a tree. The zero Spec is an empty root.
type Spec struct {
	Levels    int   `json:"levels"`    // levels of directories, counting the root; 0 is the same as 1
	Dirs      int   `json:"dirs"`      // directories in each directory above the last level
	Files     int   `json:"files"`     // files in each directory
	Length    int64 `json:"length"`    // bytes of a file; a multiple of BlockSize
	BlockSize int64 `json:"blockSize"` // bytes; ignored if there are no files
	Pass      int32 `json:"pass"`      // written into every block, to distinguish one generation from the next
}

const (
	headerSize = 20
	padSize    = 20 // zeros
	sumSize    = 20

	// minBlockSize is the smallest block: a header and a checksum. The original also writes
	// blocks of 20 to 39 bytes, and then reports them as corrupt.
	minBlockSize = headerSize + sumSize

	// maxLevels limits the depth of a tree, because walking it keeps a descriptor open for each
	// level.
	maxLevels = 256
)

// Validate returns an error if the Spec describes no valid tree.
func (s Spec) Validate() error {
	for _, f := range []struct {
		name  string
		value int64
	}{
		{"levels", int64(s.Levels)}, {"dirs", int64(s.Dirs)}, {"files", int64(s.Files)},
		{"length", s.Length}, {"block size", s.BlockSize},
	} {
		if f.value < 0 {
			return fmt.Errorf("%s %d: must not be negative", f.name, f.value)
		}
	}
	if s.Levels > maxLevels {
		return fmt.Errorf("levels %d: must be at most %d", s.Levels, maxLevels)
	}
	if _, ok := s.size(); !ok {
		return fmt.Errorf("levels %d, dirs %d, files %d, length %d: too many for a count of 64 bits",
			s.Levels, s.Dirs, s.Files, s.Length)
	}
	if s.Files == 0 {
		return nil // callers in the wild ask for 0 files of 0 bytes in blocks of 0
	}
	if s.BlockSize < minBlockSize {
		return fmt.Errorf("block size %d: must be at least %d where there are files", s.BlockSize, minBlockSize)
	}
	if s.Length%s.BlockSize != 0 {
		return fmt.Errorf("length %d: must be a multiple of the block size %d", s.Length, s.BlockSize)
	}
	return nil
}

// A Size is the size of a tree, or of the part of it that is done.
type Size struct {
	Files int64 `json:"files"`
	Dirs  int64 `json:"dirs"` // without the root
	Bytes int64 `json:"bytes"`
}

// Size returns the size of the whole tree. The Spec must be valid.
func (s Spec) Size() Size {
	size, _ := s.size()
	return size
}

func (s Spec) size() (Size, bool) { return s.subtreeSize(max(s.Levels, 1)) }

// subtreeSize returns the size of a directory with that many levels, counting its own; ok is false if it
// exceeds an int64.
func (s Spec) subtreeSize(levels int) (Size, bool) {
	ok := true
	mul := func(a, b int64) int64 {
		hi, lo := bits.Mul64(uint64(a), uint64(b))
		ok = ok && hi == 0 && lo <= math.MaxInt64
		return int64(lo)
	}
	dirs := int64(0)
	row := int64(1) // row: the directories on the level above
	for range levels - 1 {
		if row = mul(row, int64(s.Dirs)); row == 0 || !ok {
			break
		}
		dirs += row
		ok = ok && dirs > 0 && dirs < math.MaxInt64
	}
	files := mul(dirs+1, int64(s.Files))
	return Size{Files: files, Dirs: dirs, Bytes: mul(files, s.Length)}, ok
}

// Options control how a tree is generated or verified.
type Options struct {
	Identity   Identity  // the owner of the tree; the zero Identity writes none and requires none
	AllowExtra bool      // verify: files and directories that are not in the Spec do not count as damage
	Progress   *Progress // counts what is done, if not nil; one for each call
	Workers    int       // how many files, or parts of files, at a time; 0: as many as suit the machine
	Cached     bool      // verify: read through the page cache, instead of from the device
	// Snapshot makes a verify accept a tree that was being overwritten. Its blocks may be of the Spec's pass or of
	// later ones, also mixed within a block. The Result's Passes says which were found.
	Snapshot bool
	// OptionalIdentity leaves the Identity out of a tree whose blocks have no room for it. A verify also accepts a tree
	// in which no block has an identity, such as an older backup. A mixed tree is damaged.
	OptionalIdentity bool

	syncBlocks bool // generate: sync every block before the next is written, as the original does
}

// Validate returns an error if the Spec or the identity is invalid, or if a required identity does not fit into a
// block.
func (o Options) Validate(s Spec) error {
	if err := s.Validate(); err != nil {
		return err
	}
	if err := o.Identity.Validate(); err != nil || o.OptionalIdentity {
		return err
	}
	return o.Identity.checkBlockSize(s)
}
