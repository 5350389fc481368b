package conditions_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/app"
	_ "github.com/reckon-bench/reckon/workloads/data/filetree"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

// planOf plans four arguments, which flags follow as " --NAME=VALUE".
func planOf(t *testing.T, line string) *plan.Plan {
	t.Helper()
	args := strings.Split(line, " --")
	flags := plan.Flags{}
	for _, arg := range args[1:] {
		name, value, _ := strings.Cut(arg, "=")
		flags[name] = []string{value}
	}
	w := strings.Fields(args[0])
	p, err := plan.New(plan.Args{System: w[0], Topology: w[1], Workload: w[2], Fault: w[3]}, flags)
	require.NoError(t, err, line)
	return p
}

func TestSetupOfAPlan(t *testing.T) {
	for line, want := range map[string]results.Setup{
		"etcd simple uniform none":                     {Disk: "dir"},
		"etcd simple uniform slow-disk":                {Disk: "block"},
		"etcd simple uniform none --disk=fs":           {Disk: "fs"},
		"etcd simple uniform none --payload-size=100":  {Disk: "dir", Payload: 100},
		"etcd simple set none --balance=least-request": {Disk: "dir", Balance: "least-request"},
		"etcd simple uniform none --balance=sticky":    {Disk: "dir", Balance: "sticky", NodesDiffer: true},

		"etcd simple uniform none --tls=peers --auth=true": {Disk: "dir", TLS: "peers", Auth: true},
	} {
		if got := conditions.OfPlan(planOf(t, line), results.PlanFile{}).Setup; got != want {
			t.Errorf("%s: got %+v, want %+v", line, got, want)
		}
	}
}

func TestNodesDiffer(t *testing.T) {
	const unequal = " --wan-regions=washington-dc,frankfurt,tokyo"
	for line, want := range map[string]bool{
		"etcd simple uniform leader":                                   false,
		"etcd simple uniform leader --leader=n2":                       false,
		"etcd simple uniform pause --fault-target=follower":            false,
		"etcd simple uniform pause --fault-target=n2":                  true,
		"etcd simple uniform timeline --faults=pause target=n2":        true,
		"etcd simple uniform none --balance=pinned --number-clients=1": true,
		"etcd simple uniform none --balance=pinned --number-clients=3": false,
		"etcd simple uniform none --balance=leader":                    false,
		"etcd simple uniform none --balance=follower":                  false,
		"etcd wan uniform none --balance=leader" + unequal:             true,
		"etcd wan uniform none":                                        false,
		"etcd wan uniform none --balance=pinned":                       false,
		"etcd wan uniform none" + unequal:                              true,
		"gossip wan uniform none" + unequal:                            false,
	} {
		if got := conditions.OfPlan(planOf(t, line), results.PlanFile{}).NodesDiffer; got != want {
			t.Errorf("%s: got %v, want %v", line, got, want)
		}
	}
}

func TestTimelineTextGivesTheSameTimeline(t *testing.T) {
	recorded := func(timeline string) string {
		return planOf(t, "etcd simple uniform timeline --faults="+timeline).Flags["faults"][0]
	}
	for _, tc := range []struct{ typed, want string }{
		{"leader at=5s for=2s; slow-disk at=20s", "leader at=5s for=2s; slow-disk at=20s"},
		{"slow-disk at=5s disk-delay=1s", "slow-disk at=5s disk-delay=1s"},
		{"shape between=n1,n3 loss=30 at=5s", "shape at=5s between=n1,n3 loss=30"},
		{"pause when='term > 5'", `pause when="term > 5"`},
		{"[{fault: isolate}]", "isolate"},
		{`pause when='log ~ "a;b"'`, `pause when='log ~ "a;b"'`},
		{`{fault: pause, when: 'log ~ "it''s"'}`, "[{"},
	} {
		got := conditions.TimelineText(recorded(tc.typed))
		assert.True(t, strings.HasPrefix(got, tc.want),
			"%s: got %q, want %q, which must give the same timeline", tc.typed, got, tc.want)
		assert.Equal(t, recorded(tc.typed), recorded(got),
			"%s: want %q, which must give the same timeline", tc.typed, tc.want)
	}
}

func FuzzTimelineText(f *testing.F) {
	f.Add(`[{"fault":"leader","at":"5s","with":{"signal":"term"}}]`)
	f.Add(`[null,{"fault":1,"with":[]}]`)
	f.Add("timeline.yaml")
	f.Fuzz(func(t *testing.T, value string) {
		if got := conditions.TimelineText(value); !strings.Contains(value, "[") && got != value {
			t.Errorf("got %q for %q, which is no list", got, value)
		}
	})
}

func TestExamplesVaryOnlyWhatTheySay(t *testing.T) {
	names, _ := filepath.Glob(testenv.Path("examples/*.yaml"))
	var checked []string
	for _, name := range names {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		f, err := matrix.Parse(name, text)
		if err != nil || filepath.Base(name) == "search.yaml" { // it is no matrix
			continue
		}
		cells, err := f.Cells()
		if err == nil {
			err = f.Plan(cells)
		}
		require.NoError(t, err)
		var rows [][]conditions.Conditions
		var configurations []string
		for _, c := range cells {
			key := c.Configuration(matrix.Dimensions(cells))
			if !slices.Contains(configurations, key) {
				configurations = append(configurations, key)
				rows = append(rows, nil)
			}
			run := conditions.OfPlan(c.Plan(), results.PlanFile{})
			i := slices.Index(configurations, key)
			run.FirstLeader = c.FirstLeader
			rows[i] = append(rows[i], run)
		}
		if warning := conditions.Warning(true, rows); warning != "" {
			t.Errorf("%s: %s", name, warning)
		}
		checked = append(checked, filepath.Base(name))
	}
	if !slices.Contains(checked, "link-loss.yaml") {
		t.Errorf("checked only %q", checked)
	}
}

func TestWorkersArePinnedToARoleToo(t *testing.T) {
	c := conditions.OfPlan(planOf(t, "etcd simple kibishii none --balance=follower"), results.PlanFile{})
	if assert.NotNil(t, c.PinnedNodes) {
		assert.Equal(t, "n2", strings.Join(*c.PinnedNodes, ","))
	}
}
