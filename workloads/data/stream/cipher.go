package stream

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"fmt"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// cipherBlock is the size of an AES block in bytes.
const cipherBlock = aes.BlockSize

// A counter's tag says whether the bytes belong to one stream or to a block that several streams share.
const (
	tagOwn    = 0xd1a7
	tagShared = 0xd1a8
)

// A counter is the plaintext of one AES block. Its fields and their widths in bits are:
//
//	tag 16 | generation 16 | stream 32 | index 64, big-endian
//
// The index counts AES blocks.
type counter [cipherBlock]byte

func newCounter(tag uint16, s Source) (c counter) {
	binary.BigEndian.PutUint16(c[0:], tag)
	binary.BigEndian.PutUint16(c[2:], s.Generation)
	binary.BigEndian.PutUint32(c[4:], s.Stream)
	binary.BigEndian.PutUint64(c[8:], uint64(s.Offset)/cipherBlock)
	return c
}

// byteCipher generates incompressible bytes, and decrypts them to their source.
type byteCipher struct {
	block  cipher.Block
	kernel kernel
	keys   *roundKeys // nil for noVAES
}

// A kernel is an assembly routine that encrypts several blocks per instruction.
type kernel uint8

const (
	noVAES  kernel = iota
	vaes256        // two blocks, with AVX2
	vaes512        // four, with AVX-512
)

func (k kernel) String() string {
	return [...]string{"AES", "VAES with AVX2", "VAES with AVX-512"}[k]
}

// Instructions names the CPU instructions that generate the bytes on this machine.
func Instructions() string { return bestKernel().String() }

func newByteCipher(number uint64) byteCipher {
	key := seed.Key(number, fmt.Sprintf("data %d", Version))
	block, err := aes.NewCipher(key[:cipherBlock])
	if err != nil {
		panic(err) // only for a key of another length
	}
	r := byteCipher{block: block, kernel: bestKernel()}
	if r.kernel != noVAES {
		r.keys = expandKey([cipherBlock]byte(key[:cipherBlock]))
	}
	return r
}

// groupBytes is the smallest amount that keystream generates.
const groupBytes = 4 * cipherBlock

// fillVAES implements fill with keystream, which is several times as fast as the standard library.
func (bc byteCipher) fillVAES(b []byte, tag uint16, s Source) {
	high := uint64(tag)<<48 | uint64(s.Generation)<<32 | uint64(s.Stream)
	index := uint64(s.Offset) / cipherBlock
	var part [groupBytes]byte
	if skip := s.Offset % cipherBlock; skip != 0 {
		bc.keystream(&part[0], 1, high, index)
		b = b[copy(b, part[skip:]):]
		index = index + groupBytes/cipherBlock
	}
	if n := len(b) / groupBytes; n > 0 {
		bc.keystream(&b[0], n, high, index)
		b = b[n*groupBytes:]
		index = index + uint64(n)*(groupBytes/cipherBlock)
	}
	if len(b) > 0 {
		bc.keystream(&part[0], 1, high, index)
		copy(b, part[:])
	}
}

// maxBlockwiseBytes is the length up to which encrypting single blocks is faster than setting up a CTR stream.
const maxBlockwiseBytes = 8 * cipherBlock

// fill fills b with the bytes of the source, whose offset may lie inside an AES block.
func (bc byteCipher) fill(b []byte, tag uint16, s Source) {
	if bc.keys != nil {
		bc.fillVAES(b, tag, s)
		return
	}
	if skip := int(s.Offset % cipherBlock); skip != 0 {
		whole := newCounter(tag, s)
		bc.block.Encrypt(whole[:], whole[:])
		n := copy(b, whole[skip:])
		b = b[n:]
		s.Offset = s.Offset + int64(n)
	}
	c := newCounter(tag, s)
	if len(b) > maxBlockwiseBytes {
		clear(b)
		cipher.NewCTR(bc.block, c[:]).XORKeyStream(b, b)
		return
	}
	for index := uint64(s.Offset) / cipherBlock; len(b) > 0; index++ {
		binary.BigEndian.PutUint64(c[8:], index)
		if len(b) >= cipherBlock {
			bc.block.Encrypt(b, c[:])
			b = b[cipherBlock:]
			continue
		}
		var last counter
		bc.block.Encrypt(last[:], c[:])
		b = b[copy(b, last[:]):]
	}
}

// open implements Content.Open, and returns the counter's tag.
func (bc byteCipher) open(b []byte) (tag uint16, s Source, ok bool) {
	var c counter
	bc.block.Decrypt(c[:], b[:cipherBlock])
	tag = binary.BigEndian.Uint16(c[0:])
	index := binary.BigEndian.Uint64(c[8:])
	const indexLimit = 1 << 59 // from here on, the offset in bytes overflows an int64
	if (tag != tagOwn && tag != tagShared) || index >= indexLimit {
		return 0, s, false
	}
	return tag, Source{binary.BigEndian.Uint32(c[4:]), binary.BigEndian.Uint16(c[2:]), int64(index) * cipherBlock}, true
}

// Open decrypts the first 16 bytes of b to their source. It reports false if this seed did not generate them,
// or if they do not begin at an AES block boundary. Foreign bytes pass at one position in 2^15, so the caller
// must check that the file and the generation exist. For shared bytes, the offset is the pool's content number
// times its block size, plus the offset in the block.
func (c *Content) Open(b []byte) (s Source, shared, ok bool) {
	tag, s, ok := c.cipher.open(b)
	return s, tag == tagShared, ok
}
