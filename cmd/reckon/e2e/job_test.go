package e2e_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/results"
)

// TestMainJob is make run with a lighter load. Its election timeout and link latency are long, because a run may lag
// by a share of them, and this test must pass on a busy machine.
func TestMainJob(t *testing.T) {
	t.Parallel()
	clitest.NeedHosts(t)
	s := recorded(t, strings.Fields("etcd simple uniform,kibishii leader --number-clients 2 --rate 20 "+
		"--failure-timeout 3s --link-latency 40ms --duration 20s --fault-at 4s --fault-for 12s --result-location"))
	if s.Verdict != results.StatusValid {
		t.Fatalf("%s: %s %q", s.Verdict, s.Reason, s.Inconclusive)
	}
	if assert.Len(t, s.Injections, 1, "want a verified kill and the workers' result") {
		assert.True(t, s.Injections[0].Verified, "want a verified kill and the workers' result")
		assert.NotNil(t, s.Kibishii, "want a verified kill and the workers' result")
	}
	for _, e := range []effect{unseats, down} {
		if why := e.seen(s); why != "" {
			t.Errorf("want that the kill %s; %s", e.name, why)
		}
	}
}
