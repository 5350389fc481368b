package main

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/disk"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestOnlyTargetedHostsGetDisks(t *testing.T) {
	for timeline, want := range map[string][3]disk.Kind{ // of the nodes, c1 and c2
		"pause target=c1; isolate target=c2":           {disk.Dir, disk.Dir, disk.Dir},
		"power-cut target=c1,c2; isolate target=c2,c1": {disk.Dir, disk.FS, disk.FS},
		"power-cut target=c1":                          {disk.Dir, disk.FS, disk.Dir},
		"lost-flush target=c2; power-cut at=9s":        {disk.FS, disk.Dir, disk.Block},
		"full-disk target=c1; slow-disk target=c1":     {disk.Dir, disk.Block, disk.Dir},
	} {
		words := plan.Words{System: "etcd", Topology: "simple", Workload: "kibishii", Fault: "timeline"}
		flags := plan.Flags{"faults": {timeline}, "number-clients": {"2"}}
		p, err := plan.New(words, flags)
		if err != nil {
			t.Fatal(err)
		}
		if got := [3]disk.Kind{p.Disk(), p.ClientDisk("c1"), p.ClientDisk("c2")}; got != want {
			t.Errorf("%s: %v, want %v", timeline, got, want)
		}
		words.Workload = "uniform"
		if _, err := plan.New(words, flags); err == nil || !strings.Contains(err.Error(), "a client host is a target") {
			t.Errorf("%s without workers: %v", timeline, err)
		}
	}
}
