package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestSetupNamesAnEmulatedDiskButNoTimeline(t *testing.T) {
	flags := map[string]string{"faults": "leader at=5s", "warmup": "1s"}
	for disk, want := range map[string]string{
		"dir": "etcd, 3 nodes, warmup 1s", "block": "etcd, 3 nodes, disk block, warmup 1s",
	} {
		s := results.Summary{Args: []string{"etcd"}, Setup: &results.Setup{Nodes: 3, Disk: disk, Flags: &flags}}
		if got := setupRows(run{Summary: &s})[0].Detail; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSetupNamesAGivenDiskOnce(t *testing.T) {
	s := results.Summary{Args: []string{"etcd"}}
	s.Setup = &results.Setup{Nodes: 3, Disk: "fs", Flags: &map[string]string{"disk": "fs"}}
	if got, want := setupRows(run{Summary: &s})[0].Detail, "etcd, 3 nodes, disk fs"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
