package command

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestOnlyTargetedHostsGetDisks(t *testing.T) {
	for timeline, want := range map[string][3]reckon.DiskKind{ // of the nodes, c1 and c2
		"pause target=c1; isolate target=c2":           {reckon.DiskDir, reckon.DiskDir, reckon.DiskDir},
		"power-cut target=c1,c2; isolate target=c2,c1": {reckon.DiskDir, reckon.DiskFS, reckon.DiskFS},
		"power-cut target=c1":                          {reckon.DiskDir, reckon.DiskFS, reckon.DiskDir},
		"lost-flush target=c2; power-cut at=9s":        {reckon.DiskFS, reckon.DiskDir, reckon.DiskBlock},
		"full-disk target=c1; slow-disk target=c1":     {reckon.DiskDir, reckon.DiskBlock, reckon.DiskDir},
	} {
		args := plan.Args{System: "etcd", Topology: "simple", Workload: "kibishii", Fault: "timeline"}
		flags := plan.Flags{"faults": {timeline}, "number-clients": {"2"}}
		p, err := plan.New(args, flags)
		require.NoError(t, err)
		if got := [3]reckon.DiskKind{p.Disk(), p.ClientDisk("c1"), p.ClientDisk("c2")}; got != want {
			t.Errorf("%s: %v, want %v", timeline, got, want)
		}
		args.Workload = "uniform"
		_, err = plan.New(args, flags)
		assert.ErrorContains(t, err, "a client host is a target", "%s without workers", timeline)
	}
}
