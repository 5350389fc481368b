package command

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest/newfault"
)

// A fault that has just been registered needs no other file: the tests that ask something of every
// fault pass with it, and each has asked it.
func TestNewFaultReachesEveryCommand(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real registers one")
	}
	t.Parallel()
	err := newfault.Run("brand-new", "TestFlagsOfOneNameMeanTheSame",
		"TestRegistrationsAreDocumented", "TestNightlyPlans",
		"TestNightlyHasEveryFault", "TestNightlyIsPairwise", "TestScenariosAreComplete", "TestNewFaultIsDrawnAndListed")
	if err != nil {
		t.Error(err)
	}
}

// The new fault is in every list that people see, in the nightly on each version, and churn draws it.
func TestNewFaultIsDrawnAndListed(t *testing.T) {
	name := newfault.Name()
	if name == "" {
		t.Skip("TestNewFaultReachesEveryCommand runs it")
	}
	list, err := exec.Command(commandLink(t), "list").CombinedOutput()
	assert.NoError(t, err, "reckon list")
	assert.Contains(t, string(list), name, "reckon list")
	nightly := 0
	for _, c := range nightlyCells(t) {
		if c.Args.Fault == name {
			nightly++
		}
	}
	if nightly != 3 {
		t.Errorf("the nightly has it %d times, want once on each version", nightly)
	}
	out, err := exec.Command(commandLink(t), "plan", "etcd", "simple", "uniform", "churn", "--duration", "24h").CombinedOutput()
	assert.NoError(t, err, "churn draws among others than %s", name)
	assert.Contains(t, string(out), "pause the first node", "churn draws among others than %s", name)
}
