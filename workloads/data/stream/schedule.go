package stream

import "math/bits"

// roundKeys are what AES-128 adds before its first round and after each of ten (FIPS 197, section 5.2).
type roundKeys [11][unit]byte

func expandKey(key [unit]byte) *roundKeys {
	box := substitutions()
	k := &roundKeys{key}
	constant := byte(1)
	for i := 1; i < len(k); i++ {
		last := &k[i-1]
		word := [4]byte{box[last[13]] ^ constant, box[last[14]], box[last[15]], box[last[12]]}
		for j := range k[i] {
			word[j%4] ^= last[j]
			k[i][j] = word[j%4]
		}
		constant = double(constant)
	}
	return k
}

// double multiplies by x in AES's field of 256 elements.
func double(b byte) byte { return b<<1 ^ b>>7*0x1b }

// substitutions returns AES's S-box. It goes through the field by p, which is
// multiplied by 3, beside its inverse q, which is divided by 3.
func substitutions() (box [256]byte) {
	box[0] = 0x63
	for p, q := byte(1), byte(1); ; {
		box[p] = 0x63 ^ q ^ bits.RotateLeft8(q, 1) ^ bits.RotateLeft8(q, 2) ^ bits.RotateLeft8(q, 3) ^ bits.RotateLeft8(q, 4)
		p ^= double(p)
		q ^= q << 1
		q ^= q << 2
		q ^= q << 4
		q ^= q >> 7 * 0x09
		if p == 1 {
			return box
		}
	}
}
