package sweep

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

// drawDiskFault draws a run with a disk fault that a correct etcd survives. Half of the runs have one node, and some
// have a load without writes.
func drawDiskFault(seed int) string {
	rng := rand.New(rand.NewPCG(uint64(seed), 2))
	pick := func(values ...string) string { return values[rng.IntN(len(values))] }
	workload := pick("uniform", "uniform --write-ratio=0", emptyLoad,
		"uniform,lease", "watch", "mixed", "append", "set", "lock")
	fault := pick("none", "leader", "power-cut", "power-cut", "power-cut --fault-target=all", "torn-write", "slow-disk",
		"stalled-disk", "full-disk --fault-target=leader", "failing-disk --fault-target=leader")
	return strings.Join([]string{
		workload, fault, "simple", fmt.Sprint("--seed=", seed), "--duration=" + pick("9s", "12s"),
		"--number-nodes=" + pick("1", "1", "3", "5"), "--link-latency=" + pick("0", "1ms", "20ms"),
	}, " ")
}

// emptyLoad leaves the store at its first revision.
const emptyLoad = "script --script=get%20a"

func TestHealthyWithDiskFaultsIsValid(t *testing.T) {
	lines := []string{
		"uniform power-cut simple --number-nodes=1 --duration=9s",
		emptyLoad + " none simple --duration=3s",
	}
	for i := range *slowCells {
		lines = append(lines, drawDiskFault(*firstSlowSeed+i))
	}
	for i, line := range lines {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			if s := simulatedSummary(t, line); s.Verdict != results.StatusValid && !hadNothingToJudge(s) {
				t.Errorf("%s: got %s %q, want a valid run", line, s.Answer, s.Inconclusive)
			}
		})
	}
}
