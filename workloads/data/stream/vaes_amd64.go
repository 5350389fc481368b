package stream

import "golang.org/x/sys/cpu"

// bestKernel returns the widest kernel that the CPU supports.
func bestKernel() kernel {
	const vaesBit = 1 << 9
	switch {
	case cpu.X86.HasAVX512VAES && cpu.X86.HasAVX512F && cpu.X86.HasAVX512BW:
		return vaes512
	case cpu.X86.HasAVX2 && features7()&vaesBit != 0:
		return vaes256
	}
	return noVAES
}

// features7 returns ECX of CPUID leaf 7. Call it only on a CPU with AVX2, which implies that the leaf exists.
func features7() uint32

// keystream512 and keystream256 write the given number of groups of four encrypted counters
// to dst. A counter's halves are high and index. Only index is incremented.
//
//go:noescape
func keystream512(dst *byte, groups int, keys *roundKeys, high, index uint64)

//go:noescape
func keystream256(dst *byte, groups int, keys *roundKeys, high, index uint64)

func (bc byteCipher) keystream(dst *byte, groups int, high, index uint64) {
	if bc.kernel == vaes512 {
		keystream512(dst, groups, bc.keys, high, index)
		return
	}
	keystream256(dst, groups, bc.keys, high, index)
}
