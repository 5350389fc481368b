//go:build !amd64

package stream

func bestKernel() kernel { return noVAES }

func (bc byteCipher) keystream(*byte, int, uint64, uint64) { panic("no VAES here") }
