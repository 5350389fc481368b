package stream

import "golang.org/x/sys/cpu"

// vaes returns by which instructions the processor encrypts several blocks at once.
func vaes() kernel {
	const inECX = 1 << 9
	switch {
	case cpu.X86.HasAVX512VAES && cpu.X86.HasAVX512F && cpu.X86.HasAVX512BW:
		return vaes512
	case cpu.X86.HasAVX2 && features7()&inECX != 0:
		return vaes256
	}
	return noVAES
}

// features7 returns what CPUID's leaf 7 has in ECX. The processor must have AVX2, and so that leaf.
func features7() uint32

// keystream512 and keystream256 write so many groups of four encrypted counters
// to dst. The halves of a counter are high and index, of which only the index counts.
//
//go:noescape
func keystream512(dst *byte, groups int, keys *roundKeys, high, index uint64)

//go:noescape
func keystream256(dst *byte, groups int, keys *roundKeys, high, index uint64)

func (r random) keystream(dst *byte, groups int, high, index uint64) {
	if r.kernel == vaes512 {
		keystream512(dst, groups, r.keys, high, index)
		return
	}
	keystream256(dst, groups, r.keys, high, index)
}
