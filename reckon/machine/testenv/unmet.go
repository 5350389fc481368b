// Package testenv gives tests what they need of this machine, and ends those whose needs it does not meet.
package testenv

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
)

// Skip skips the test, with what the machine lacks as the reason. With CI=true in the environment the test fails
// instead, because one that does not run must not look like one that passes; but not where the reason has the words
// of RECKON_TEST_WITHOUT, by which .ci/run passes on what it reports as missing.
func Skip(t testing.TB, what ...any) {
	t.Helper()
	why := "missing here: " + fmt.Sprint(what...)
	known := os.Getenv("RECKON_TEST_WITHOUT")
	if os.Getenv("CI") == "true" && (known == "" || !strings.Contains(why, known)) {
		t.Fatal(why)
	}
	t.Skip(why)
}

// SkipIfRefused is Skip for an error of the code under test. It fails the test unless the kernel has refused a
// permission or lacks a feature, because broken code must not skip its own tests.
func SkipIfRefused(t testing.TB, err error) {
	t.Helper()
	for _, refusal := range []error{
		os.ErrPermission, os.ErrNotExist, errors.ErrUnsupported, syscall.ENODEV, syscall.ENXIO, syscall.EPROTONOSUPPORT,
	} {
		if errors.Is(err, refusal) {
			Skip(t, err)
		}
	}
	t.Fatal(err)
}
