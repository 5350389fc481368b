package stream

import "math/bits"

// roundKeys holds the AES-128 key schedule: the initial key and one for each of ten rounds (FIPS 197, section 5.2).
type roundKeys [11][cipherBlock]byte

func expandKey(key [cipherBlock]byte) *roundKeys {
	box := sBox()
	k := &roundKeys{key}
	constant := byte(1)
	for i := 1; i < len(k); i++ {
		last := &k[i-1]
		word := [4]byte{box[last[13]] ^ constant, box[last[14]], box[last[15]], box[last[12]]}
		for j := range k[i] {
			word[j%4] ^= last[j]
			k[i][j] = word[j%4]
		}
		constant = gfDouble(constant)
	}
	return k
}

// gfDouble multiplies by x in GF(2^8), the field of AES.
func gfDouble(b byte) byte { return b<<1 ^ b>>7*0x1b }

// sBox computes the AES S-box. It visits every nonzero element p of the field by multiplying by 3, and keeps
// the inverse q by dividing by 3.
func sBox() (box [256]byte) {
	box[0] = 0x63
	for p, q := byte(1), byte(1); ; {
		box[p] = 0x63 ^ q ^ bits.RotateLeft8(q, 1) ^ bits.RotateLeft8(q, 2) ^
			bits.RotateLeft8(q, 3) ^ bits.RotateLeft8(q, 4)
		p ^= gfDouble(p)
		q ^= q << 1
		q ^= q << 2
		q ^= q << 4
		q ^= q >> 7 * 0x09
		if p == 1 {
			return box
		}
	}
}
