// Package repository_test tests the repository as a whole: the direction of imports, the files that docs
// name, and scripts.
package repository_test

import (
	"fmt"
	"os"
	"testing"
)

// TestMain has all tests run in the module's root, where the paths that they name begin.
func TestMain(m *testing.M) {
	if err := os.Chdir("../../.."); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}
