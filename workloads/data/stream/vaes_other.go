//go:build !amd64

package stream

func vaes() kernel { return noVAES }

func (r random) keystream(*byte, int, uint64, uint64) { panic("no VAES here") }
