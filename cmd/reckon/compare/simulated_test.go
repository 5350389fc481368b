package compare

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestSimulatedSidesMustDifferInWhatIsSimulated(t *testing.T) {
	const quota, tls = "quota-backend-bytes: 4294967296\n", "listen-client-urls: https://192.0.2.1:2379\n"
	for _, tc := range []struct {
		a, b    string // configuration files; "" for none
		refused bool
	}{
		{"", quota + "election-timeout: 2000\n", false},
		{"", quota + "heartbeat-interval: 50\n", false},
		{"", tls + "snapshot-count: 50\n", false},
		{"", tls + "pre-vote: false\n", false},
		{quota + "election-timeout: 3000\n", quota + "election-timeout: 2000\n", false},
		{"", "election-timeout: 1000\n", false}, // nothing is left out, so it is a control
		{quota, quota, false},
		{tls, tls, false},
		{quota + "max-txn-ops: 200\n", "# reordered\nmax-txn-ops: 200\n" + quota, false},
		{quota, "quota-backend-bytes: 1073741824\n", true},
		{"", quota, true},
		{quota, "", true},
		{"", tls, true},
		{"", "max-txn-ops: 200\n", true},
		{"", tls + "election-timeout: 1000\nheartbeat-interval: 100\nsnapshot-count: 10000\n", true},
		{"election-timeout: 2000\n", quota + "election-timeout: 2000\n", true},
	} {
		r := pairedRuns{
			Args:  plan.Args{Topology: "simple", Workload: "uniform", Fault: "leader"},
			Flags: plan.Flags{}, Simulated: true, simulator: simulate.Plans{},
		}
		for i, content := range []string{tc.a, tc.b} {
			r.Sides[i].System = "etcd"
			if content == "" {
				continue
			}
			path := filepath.Join(t.TempDir(), "etcd.yaml")
			require.NoError(t, os.WriteFile(path, []byte(content), 0o666))
			r.Sides[i].Flags = plan.Flags{"etcd-config": {path}}
		}
		err := new(compareOptions).checkBeforeRuns(&r)
		if err == nil {
			err = errors.Join(r.prepare(0), r.prepare(1))
		}
		isRefusal := err != nil && strings.Contains(err.Error(), "the sides differ only in")
		assert.Equal(t, tc.refused, isRefusal, "%q against %q", tc.a, tc.b)
		assert.False(t, err != nil && !isRefusal,
			"%q against %q: got %v, want a refusal: %v", tc.a, tc.b, err, tc.refused)
	}
}
