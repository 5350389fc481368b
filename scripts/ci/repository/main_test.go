// Package repository_test tests the repository as a whole: the direction of imports, the files that docs
// name, and scripts.
package repository_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// TestMain has all tests run in the module's root, where the paths that they name begin.
func TestMain(m *testing.M) {
	if err := os.Chdir(testenv.Path()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}
