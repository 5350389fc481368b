package simstore

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/reckontest"
)

func TestACraftedScenarioHolds(t *testing.T) {
	reckontest.Test(t, "simulate scenario testdata/power-cut.yaml")
}

func TestWritesSurviveDiskFaults(t *testing.T) {
	const flags = " --fault-target n1 --duration 9s --rate 20 --seed 1 --runs 3"
	faults := []string{"bad-sector", "failing-disk", "full-disk", "slow-disk", "stalled-disk", "torn-write"}
	for _, fault := range faults {
		reckontest.Test(t, "simulate simstore simple uniform "+fault+flags)
	}
}
