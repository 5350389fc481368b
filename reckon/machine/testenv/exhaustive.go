package testenv

import (
	"os"
	"testing"
)

// exhaustiveVariable switches on the tests and cases that take many minutes or a whole machine. A make target sets it,
// and selects its tests with -run.
const exhaustiveVariable = "RECKON_EXHAUSTIVE"

// Exhaustive reports whether tests are to run all of their cases, however long that takes.
func Exhaustive() bool { return os.Getenv(exhaustiveVariable) == "1" }

// Scaled returns exhaustive if Exhaustive reports true, and usual otherwise.
func Scaled[T any](usual, exhaustive T) T {
	if Exhaustive() {
		return exhaustive
	}
	return usual
}

// NeedExhaustive skips the test unless Exhaustive reports true. target is the make target that runs it.
func NeedExhaustive(t testing.TB, target string) {
	t.Helper()
	if !Exhaustive() {
		t.Skipf("make %s runs it, with %s=1", target, exhaustiveVariable)
	}
}
