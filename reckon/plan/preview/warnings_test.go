package preview

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/plan"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/app"
	_ "github.com/reckon-bench/reckon/workloads/data/filetree"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

func TestWarningsBeforeARun(t *testing.T) {
	const threeKills = "timeline --faults=leader at=10s; leader at=20s; leader at=30s"
	const lost = "the majority is lost"
	for _, tc := range []struct{ line, want string }{
		{threeKills, "entry 1: leader lasts 20s by default, so the faults overlap and " + lost +
			" at 20s; give the entries a length, such as for=5s"},
		{threeKills + " --fault-for=5s", ""},
		{threeKills + " --fault-for=20s", ""},
		{threeKills + " --number-nodes=5", ""},
		{"timeline --faults=isolate at=10s; pause at=20s for=1s", lost},
		{"timeline --faults=leader at=1s every=30s; leader at=35s for=1s", lost},
		{"timeline --faults=lossy at=5s; leader at=10s; leader at=20s", "entry 2: leader lasts"},
		{"timeline --faults=leader at=10s for=20s; leader at=20s", ""},
		{"timeline --faults=leader target=n1; leader target=n2 at=20s", ""},
		{"timeline --faults=leader at=10s; restart-all at=15s", ""},
		{"timeline --faults=leader at=10s; leader at=30s target=follower", ""},
		{"timeline --faults=leader at=10s; leader at=20s when=ops>5000", ""},

		{"timeline --faults=kill target=n1 at=2 for=6; kill target=n2 at=4 for=6; kill target=n3 at=6 for=6", ""},
		{"timeline --faults=kill target=n1 at=2 for=6; kill target=all at=6 for=6", "does not affect n1,"},
		{"timeline --faults=kill target=n1 at=2 for=6; restart-all at=6 for=6", "does not affect n1,"},
		{"kill,partial-partition --fault-every=60s --duration=40m", `tests nothing: fault "leader" keeps`},

		{"leader,pause", "--faults 'leader at=5s for=20s; pause at=30s for=20s'"},
		{"majority,leader,pause --number-nodes=5", "give each fault its own at and for"},
		{"timeline --faults=kill target=n1 at=5 for=9; pause target=n1 at=5 for=1", "give each fault its own"},

		{"partial-partition --fault-target=n2", ""},
		{"partial-partition --fault-target=n2 --leader=n2", ""},
		{"partial-partition --fault-target=follower", ""},
		{"partial-partition --fault-target=leader", ""},
		{"intermittent-full --fault-target=n2", ""},

		{"timeline --faults=leader for=5s; intermittent-full for=10s", "write at=25s to begin when that one ends"},
		{"timeline --faults=lossy for=5s; slow-link --warmup=9s", "write at=25s to begin when that one ends"},
		{"timeline --faults=lossy for=30s; slow-link", "give both their own at and for, or at=20s"},
		{"timeline --faults=kill-n for=5s; lossy; slow-link", "entry 3: without at, slow-link overlaps entry 2"},
		{"timeline --faults=leader for=5s; intermittent-full for=10s at=25s", ""},
		{"timeline --faults=kill-n for=20s; none; pause", ""},
		{"timeline --faults=lossy queue=a for=5s; slow-link queue=a for=5s", ""},

		{"timeline --faults=leader at=10s for=5s; pause when=leader-change for=3s", "at 20s; write at=10s"},
		{"timeline --faults=leader at=10s for=5s; pause when=leader-change for=3s at=12s", ""},
		{"timeline --faults=leader for=5s; pause when=leader-change for=3s", ""},

		{"intermittent-full --mtbf=10s --warmup=30s", "write --mtbf 4s for three cuts"},
		{"intermittent-full,intermittent-partial --mtbf=10s", "only one cut"},
		{"intermittent-full --mtbf=4s", ""},

		{"intermittent-full --mtbf=100ms --link-latency=120ms", "no packet through, because the link's delay is 120ms"},
		{"intermittent-partial --mtbf=120ms --link-latency=120ms", "no packet through"},
		{"intermittent-partial --mtbf=121ms --link-latency=120ms", ""},
		{"intermittent-full --mtbf=150ms --mtbf-jitter=50 --link-latency=120ms", "no packet through"},
		{"timeline --faults=intermittent-full mtbf=50ms --link-latency=120ms", "no packet through"},
		{"isolate --fault-for=900ms --fault-every=1s --link-latency=120ms", "no packet through"},
		{"isolate --fault-for=800ms --fault-every=1s --link-latency=120ms", ""},
		{"lossy --fault-for=900ms --fault-every=1s --link-latency=120ms", ""},
		{"timeline --faults=lossy at=1s for=900ms every=1s; cut between=c1,n1 at=5s for=9s --link-latency=120ms", ""},
		{"isolate --cut=link-down", ""},

		{"leader --fault-at=5 --fault-at=5s", ""},
		{"leader --fault-at=5 --fault-at=9 --fault-at=9s", `"9s" replaces "5"`},
		{"leader --netem=delay 5ms --netem=loss 1%", "put all options into one line"},
		{"leader --rate=5 --rate=6", ""},
	} {
		args := strings.Split(tc.line, " --")
		flags := plan.Flags{}
		for _, arg := range args[1:] {
			name, value, _ := strings.Cut(arg, "=")
			flags[name] = append(flags[name], value)
		}
		for _, seed := range []string{"1", "2", "3"} {
			flags["seed"] = []string{seed}
			runArgs := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: args[0]}
			p, err := plan.New(runArgs, flags)
			require.NoError(t, err, tc.line)
			got := AllWarnings(p)
			assert.Len(t, got, min(1, len(tc.want)), "%s, seed %s", tc.line, seed)
			assert.Contains(t, strings.Join(got, ""), tc.want, "%s, seed %s", tc.line, seed)
		}
	}
}
