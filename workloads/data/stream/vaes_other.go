//go:build !amd64

package stream

func bestKernel() kernel { return noVAES }

func (r byteCipher) keystream(*byte, int, uint64, uint64) { panic("no VAES here") }
