package trait

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
)

func TestFaultThatTheProgramLacksHasItsImpliedTraits(t *testing.T) {
	implied["retired"] = reckon.Instant
	defer delete(implied, "retired")
	if !Has("retired", reckon.Instant) || Has("retired", reckon.Silent) {
		t.Errorf("got instant %v and silent %v, want only instant",
			Has("retired", reckon.Instant), Has("retired", reckon.Silent))
	}
}

// A stored run must look the same in programs with and without the built-in faults, and keep its summary.
func TestImpliedTraitsAreThoseOfTheFaults(t *testing.T) {
	var recorded reckon.Trait
	for trait := range recordedNames {
		recorded |= trait
	}
	for fault, want := range implied {
		w, _ := registeredFault(fault)
		got := w.Traits & recorded
		assert.Equal(t, want, got, fault)
		assert.Nil(t, ToRecord(fault), fault)
	}
}
