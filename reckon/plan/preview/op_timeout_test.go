package preview_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

func TestAnOperationTimeoutBelowTheRouteIsWarnedOf(t *testing.T) {
	const slow = "--link-latency=400ms --op-timeout=2s "
	const farThird = "--wan-matrix=rtt,a,b,c;a,,100,3000;b,100,,3000;c,3000,3000, "
	for _, tc := range []struct{ args, flags, want string }{
		{"etcd wan none", "--link-latency=1500ms --balance=pinned", "from c2 to n2 takes 6s"},
		{"etcd wan none", "--link-latency=1500ms --balance=pinned --op-timeout=6s", "use --op-timeout 12s"},
		{"etcd wan none", "--link-latency=1500ms --balance=pinned --op-timeout=6001ms", ""},
		{"etcd wan none", slow + "--balance=pinned", ""},
		{"etcd wan none", slow + "--balance=sticky", ""},
		{"etcd wan none", slow, "takes 2.4s"}, // a client also uses the nodes of other sites
		{"etcd simple none", slow, "takes 2.4s"},
		{"etcd simple none", slow + "--reads=serializable", "takes 2.4s"},
		{"etcd simple none", slow + "--balance=leader", ""},
		{"etcd simple none", slow + "--number-nodes=1", ""},
		{"gossip simple none", slow, ""},
		{"etcd simple leader", "", ""},
		{"etcd wan none", farThird + "--balance=pinned", ""},
		{"etcd wan leader", farThird + "--balance=pinned", "while n3 leads"},
	} {
		flags := plan.Flags{"failure-timeout": {"30s"}, "seed": {"1"}, "duration": {"300s"}}
		for flag := range strings.FieldsSeq(tc.flags) {
			name, value, _ := strings.Cut(strings.TrimPrefix(flag, "--"), "=")
			flags[name] = []string{value}
		}
		w := strings.Fields(tc.args)
		p, err := plan.New(plan.Args{System: w[0], Topology: w[1], Workload: "uniform", Fault: w[2]}, flags)
		if err != nil {
			t.Errorf("%s %s: %v", tc.args, tc.flags, err)
			continue
		}
		got := strings.Join(preview.FlagWarnings(p), "\n")
		warns := strings.Contains(got, "--op-timeout")
		assert.Equal(t, tc.want != "", warns, "tc.args %s, tc.flags %s", tc.args, tc.flags)
		assert.Contains(t, got, tc.want, "tc.args %s, tc.flags %s", tc.args, tc.flags)
	}
}
