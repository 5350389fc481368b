package simulate

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/moby/sys/reexec"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/judge/validity"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

func TestMain(m *testing.M) {
	if reexec.Init() {
		return
	}
	os.Exit(m.Run())
}

// planLine plans a simulation from four arguments and flags in the form name=value.
func planLine(line string) (*plan.Plan, error) {
	w := strings.Fields(line)
	flags := plan.Flags{"seed": {"1"}}
	for _, f := range w[4:] {
		name, value, _ := strings.Cut(f, "=")
		flags[name] = []string{value}
	}
	return plan.Simulated(plan.Args{System: w[0], Topology: w[1], Workload: w[2], Fault: w[3]}, flags)
}

// judgeBothWays simulates the plan as one run and as a seed of --runs. It expects the same verdict, and no failed
// validity check.
func judgeBothWays(t *testing.T, p *plan.Plan) {
	t.Helper()
	many, _, _, err := Seed(t.Context(), p, p.Options.Seed, sim.Machine{})
	require.NoError(t, err)
	dir, _, err := recordOne(p, Options{Location: filepath.Join(t.TempDir(), "run")})
	require.NoError(t, err)
	one, err := launch.Judge.Conclude(dir)
	require.NoError(t, err)
	assert.Equal(t, many.Verdict, one.Verdict,
		"one run is %s (%s); with --runs it is %s (%s)", one.Verdict, one.Reason, many.Verdict, many.Reason)
	assert.NotEqual(t, results.StatusInconclusive, one.Verdict,
		"one run is %s (%s); with --runs it is %s (%s)", one.Verdict, one.Reason, many.Verdict, many.Reason)
}

func TestBothWaysAgree(t *testing.T) {
	for _, line := range testenv.Few(2, []string{
		"etcd simple uniform isolate cut=reset duration=6s rate=10",
		"etcd simple uniform isolate cut=link-down duration=6s rate=10",
		"etcd simple uniform cut fault-between=nodes fault-at=1s fault-for=15s link-latency=1ms duration=20s rate=10",
		"etcd simple uniform timeline faults=../../../examples/timeline.yaml number-nodes=5 duration=60s rate=5",
		"etcd simple uniform none payload-size=100 duration=3s rate=20",
		"etcd simple uniform leader failure-timeout=20s duration=9s rate=20",
		"etcd simple lock random duration=20s seed=3", // an operation once outlasted its timeout
	}) {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			p, err := planLine(line)
			require.NoError(t, err)
			judgeBothWays(t, p)
		})
	}
}

// faultVariants lists the fault's flags to try: none, and each other value of each enumerated flag.
func faultVariants(fs *pflag.FlagSet) []string {
	all := []string{""}
	fs.VisitAll(func(f *pflag.Flag) {
		if v, ok := f.Value.(flags.Chooser); ok {
			for _, choice := range v.Choices() {
				if choice != f.DefValue {
					all = append(all, f.Name+"="+choice)
				}
			}
		}
	})
	return all
}

// simulatedPlan returns a plan of the fault on the first cluster that it fits, or the reason why it has none.
func simulatedPlan(fault, variant string) (*plan.Plan, error) {
	var first error
	for _, c := range []struct{ topology, flags string }{
		{"simple", ""}, {"simple", "number-nodes=5"}, {"wan", ""}, {"simple", "duration=60s"},
		{"simple", "fault-between=nodes"}, {"simple", "fault-between=nodes fault-loss=5"},
	} {
		p, err := planLine(fmt.Sprintf("etcd %s uniform %s duration=18s rate=5 %s %s", c.topology, fault, c.flags, variant))
		if err == nil {
			return p, nil
		}
		first = cmp.Or(first, err)
	}
	return nil, first
}

func TestBothWaysAgreeOnEveryFault(t *testing.T) {
	if testing.Short() {
		t.Skip("TestBothWaysAgree has a sample")
	}
	swept := 0
	for _, w := range reckon.Faults.All() {
		fs := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
		w.New(fs)
		for _, variant := range faultVariants(fs) {
			p, err := simulatedPlan(w.Name, variant)
			if err != nil {
				t.Logf("%s %s cannot be simulated: %v", w.Name, variant, err)
				continue
			}
			swept++
			t.Run(w.Name+" "+variant, func(t *testing.T) {
				t.Parallel()
				judgeBothWays(t, p)
			})
		}
	}
	if swept < 50 {
		t.Errorf("only %d faults and variants could be planned", swept)
	}
}

func TestBothWaysAgreeOnExampleMatrices(t *testing.T) {
	if testing.Short() {
		t.Skip("TestBothWaysAgree has a sample")
	}
	plans := map[string]*plan.Plan{} // by command, so that repeats count once
	for _, name := range []string{"matrix.yaml", "election-timeout.yaml"} {
		f, err := matrix.Read(testenv.Path("examples", name))
		require.NoError(t, err)
		cells, err := f.Cells()
		require.NoError(t, err)
		for _, c := range cells {
			flags := maps.Clone(c.Flags)
			flags["seed"] = []string{"1"}
			p, err := plan.Simulated(c.Args, flags)
			require.NoError(t, err)
			plans[results.CommandLine(p)] = p
		}
	}
	for command, p := range plans {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			judgeBothWays(t, p)
		})
	}
}

// A record without its resets is inconclusive, unless it is from a simulator that did not record them.
func TestUnrecordedReset(t *testing.T) {
	t.Parallel()
	p, err := planLine("etcd simple uniform isolate cut=reset duration=6s rate=10")
	require.NoError(t, err)
	s, err := sim.New(p)
	require.NoError(t, err)
	defer s.Close()
	require.NoError(t, s.RunPlan())
	h := &s.History
	h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool {
		return e.Kind == history.Verified && e.Subject == ""
	})
	sum := judge.Of(p, results.PlanFile{Backend: results.Simulated}, h, s.Verdicts(t.Context()))
	if sum.Verdict != results.StatusInconclusive {
		t.Errorf("without its resets the run is %s", sum.Verdict)
	}
	for i, e := range h.Events {
		if e.Kind == history.Verified {
			h.Events[i].Detail = string(e.End) + ": 6 paths do as the links say"
		}
	}
	if defects := validity.Violated(p, h); len(defects) > 0 {
		t.Errorf("an earlier release's record: %v", defects)
	}
}
