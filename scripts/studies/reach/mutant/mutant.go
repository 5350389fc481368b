// Package mutant switches on one of the mutants that the program mutate has written into etcd. It is copied into etcd's
// module.
package mutant

import (
	"os"
	"strconv"
	"sync"
)

var (
	// chosen is 0, which is no mutant, unless the variable MUTANT has a number.
	chosen, _ = strconv.Atoi(os.Getenv("MUTANT"))
	// noteAction creates the file MUTANT_ACTED. Without that file, the mutant counts as not reached.
	noteAction = sync.OnceFunc(func() { _ = os.WriteFile(os.Getenv("MUTANT_ACTED"), nil, 0o644) })
)

// On reports whether mutant n is switched on. The caller must then change what etcd does.
func On(n int) bool {
	if n == chosen {
		noteAction()
	}
	return n == chosen
}

// Negate returns the condition, or its opposite if mutant n is on.
func Negate(n int, condition bool) bool { return condition != On(n) }

// Replace returns right, or wrong if mutant n is on.
func Replace(n int, right, wrong bool) bool {
	if right != wrong && On(n) {
		return wrong
	}
	return right
}
