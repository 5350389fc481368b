package e2e_test

import (
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
)

// slowness returns by how much longer the election timeouts of runs in the tests are, from the
// variable RECKON_TEST_SLOWNESS, which scripts/ci/test-slow sets; elsewhere it is 1. A run allows a
// tenth of its election timeout for its own lag, so that on a slow machine every run with a short
// one would be inconclusive.
func slowness(tb interface{ Fatalf(string, ...any) }) int {
	given := os.Getenv("RECKON_TEST_SLOWNESS")
	if given == "" {
		return 1
	}
	n, err := strconv.Atoi(given)
	if isValid := err == nil && n >= 1 && n <= 100; !isValid {
		tb.Fatalf("RECKON_TEST_SLOWNESS=%s: must be a whole number from 1 to 100", given)
	}
	return n
}

// slowMachine is the slowness at which a run is repeated that was inconclusive, mostly since this machine is
// slow just now.
const slowMachine = 3

// patient returns the command with an election timeout that is that many times the default, where
// it starts runs of a system and has none of its own.
func patient(command []string, n int) []string {
	system := func(word string) bool {
		_, err := reckon.Systems.Lookup(strings.SplitN(word, "@", 2)[0])
		return err == nil
	}
	if n == 1 || !slices.ContainsFunc(command, system) || slices.Contains(command, "--failure-timeout") {
		return command
	}
	if i := slices.Index(command, "--link-latency"); i >= 0 { // the bound on lag follows it
		command = slices.Clone(command)
		command[i+1] = strconv.Itoa(20 * n)
	}
	return append(command, "--failure-timeout", strconv.Itoa(n)+"s")
}
