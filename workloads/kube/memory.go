package kube

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// The memory that is needed, in bytes.
const (
	buildMemory = 4e9   // by the compiler and the linker
	hostMemory  = 700e6 // by a member with the components beside it, and its kwok
)

// Fits returns an error if a control plane on that many members needs more than free bytes of memory.
func Fits(members int, free uint64) error {
	what := fmt.Sprintf("a control plane on %d hosts", members)
	return checkMemory(what, float64(members)*hostMemory, free, "--number-nodes")
}

// checkMemory returns an error if less memory is free than needed, in bytes. The error suggests the flag.
func checkMemory(what string, need float64, free uint64, flag string) error {
	if float64(free) >= need {
		return nil
	}
	return fmt.Errorf("%s needs %s of memory, and %s are free: make room, or see %s",
		what, human.Size(need), human.Size(float64(free)), flag)
}
