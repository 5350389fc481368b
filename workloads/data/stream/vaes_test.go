package stream

import (
	"bytes"
	"crypto/cipher"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// FuzzVAES wants of the assembly what the standard library makes.
func FuzzVAES(f *testing.F) {
	f.Add(uint64(1), uint32(7), uint16(3), int64(0), uint16(4096))
	f.Add(uint64(2), uint32(1<<32-1), uint16(1<<16-1), int64(1<<62-5), uint16(511))
	f.Add(uint64(3), uint32(0), uint16(0), int64(16*(1<<32-3)+9), uint16(1000)) // the index outgrows 32 bits
	f.Add(uint64(4), uint32(1), uint16(1), int64(15), uint16(1))
	f.Fuzz(func(t *testing.T, number uint64, stream uint32, generation uint16, off int64, n uint16) {
		r := newByteCipher(number)
		if r.keys == nil {
			t.Skip("this processor has no VAES")
		}
		if off < 0 || off > 1<<62 {
			t.Skip()
		}
		s := Source{stream, generation, off}
		const guard = 0xa5
		got := bytes.Repeat([]byte{guard}, int(n)+2*groupBytes)
		r.fill(got[groupBytes:][:n], tagOwn, s) // by the best kernel; those below it follow
		for i, b := range got {
			if i < groupBytes || i >= groupBytes+int(n) {
				require.Equal(t, byte(guard), b, "byte %d outside of %d was written", i-groupBytes, n)
			}
		}
		c := newCounter(tagOwn, s)
		want := make([]byte, off%cipherBlock+int64(n))
		cipher.NewCTR(r.block, c[:]).XORKeyStream(want, want)
		if !bytes.Equal(got[groupBytes:][:n], want[off%cipherBlock:]) {
			t.Errorf("%d bytes of %+v differ from the standard library's", n, s)
		}
		for r.kernel > noVAES {
			if r.kernel--; r.kernel == noVAES {
				r.keys = nil
			}
			r.fill(got[groupBytes:][:n], tagOwn, s)
			if !bytes.Equal(got[groupBytes:][:n], want[off%cipherBlock:]) {
				t.Errorf("%d bytes of %+v by %v differ from the standard library's", n, s, r.kernel)
			}
		}
	})
}

// The example of FIPS 197, appendix A.1; each round key depends on all before it.
func TestRoundKeys(t *testing.T) {
	key := [cipherBlock]byte{0x2b, 0x7e, 0x15, 0x16, 0x28, 0xae, 0xd2, 0xa6, 0xab, 0xf7, 0x15, 0x88, 0x09, 0xcf, 0x4f, 0x3c}
	k := expandKey(key)
	want := [cipherBlock]byte{0xd0, 0x14, 0xf9, 0xa8, 0xc9, 0xee, 0x25, 0x89, 0xe1, 0x3f, 0x0c, 0xc8, 0xb6, 0x63, 0x0c, 0xa6}
	assert.Equal(t, key, k[0])
	assert.Equal(t, want, k[10])
}
