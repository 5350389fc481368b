package e2e_test

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest/newfault"
)

// A fault that has just been registered is injected into a real cluster, although no test names it.
func TestNewFaultIsInjected(t *testing.T) {
	t.Parallel()
	needHosts(t)
	if name := newfault.Name(); name != "" {
		isNew := func(b faultRun) bool { return b.args == "etcd "+name && b.injections == 1 }
		if b := otherFaultRuns(t); !slices.ContainsFunc(b, isNew) {
			t.Errorf("TestFaults injects %+v", b)
		}
		return
	}
	if err := newfault.Run("brand-new", "TestEveryFaultCanBeTried", "TestFaults", t.Name()); err != nil {
		t.Error(err)
	}
	if newfault.Run("with,comma", "TestEveryFaultCanBeTried") == nil {
		t.Error("a fault that no run can name passes")
	}
}
