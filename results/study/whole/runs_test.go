// Package whole tests that all outputs show the same reading of every measure.
package whole

import (
	"encoding/json"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/gate"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// A user's own measures must get the same marks.
func init() {
	results.RegisterMeasure(results.WorkloadMeasure{
		Workload: "uniform", Name: "first answer", Unit: "ms", Doc: "the latency of the first answer",
		Of: func(ops iter.Seq[*history.Op]) float64 {
			for op := range ops {
				if op.Outcome == history.OK {
					return human.Millis(op.Return - op.Due)
				}
			}
			return 0
		},
	})
	results.RegisterMeasure(results.WorkloadMeasure{
		Workload: "uniform", Name: "right answers", Unit: "%", Higher: true, Doc: "the answers that were right",
		Of: func(iter.Seq[*history.Op]) float64 { return 100 },
	})
}

// scenes has the four arguments and the flags of each run. The first ones have every state of a reading.
var scenes = func() (all []string) {
	all = []string{
		"etcd simple uniform kill-n kill-n=2 rate=20",
		"etcd simple uniform kill-n kill-n=2 fault-at=10s rate=1",
		"etcd simple uniform leader rate=1",
		"etcd simple watch kill-n kill-n=2 rate=20",
		"etcd simple watch leader rate=20",
		"etcd simple uniform,lease leader rate=20",
		"etcd simple uniform none rate=100",
		"etcd simple uniform leader rate=300",
		"etcd simple uniform leader rate=1 fault-at=4.1s",
		"etcd simple uniform leader rate=1 fault-at=4.1s seed=2",
		"etcd simple uniform kill-n kill-n=2 fault-at=11.7s rate=30",
		"etcd simple uniform leader fault-at=11s fault-for=500ms rate=30",
		"etcd simple uniform leader fault-at=2s fault-every=4s fault-for=2s rate=30",
		"etcd simple uniform cut number-clients=30 fault-from=c1 fault-to=nodes fault-for=2s",
		"etcd simple uniform leader link-rate=1mbit payload-size=1000 settle-timeout=5s",
		"etcd wan uniform none link-loss=10 rate=30",
		"gossip simple sessions majority rate=30",
	}
	for _, fault := range []string{
		"leader", "leader-only", "kill-n kill-n=2", "pause", "isolate", "isolate-follower", "partial-partition",
		"intermittent-full mtbf=2s", "lossy",
	} {
		for _, load := range []string{"rate=2", "rate=40", "rate=3 balance=pinned", "rate=30 balance=pinned"} {
			all = append(all, "etcd wan uniform "+fault+" "+load)
		}
	}
	return all
}()

// A run is a simulated one.
type run struct {
	results.Summary
	scene   string
	outcome measure.Outcome
}

func simulate(t *testing.T, scene string) run {
	w := strings.Fields(scene)
	flags := plan.Flags{"seed": {"1"}, "duration": {"12s"}, "slo": {"1s"}, "op-timeout": {"2s"}}
	if w[2] != "sessions" {
		flags["max-key"] = []string{"9"}
	}
	for _, f := range w[4:] {
		name, value, _ := strings.Cut(f, "=")
		flags[name] = []string{value}
	}
	p, err := plan.Simulated(plan.Args{System: w[0], Topology: w[1], Workload: w[2], Fault: w[3]}, flags)
	require.NoError(t, err)
	s, err := sim.New(p)
	require.NoError(t, err)
	defer s.Close()
	require.NoError(t, s.RunPlan())
	r := run{scene: scene,
		Summary: judge.Of(p, results.PlanFile{Backend: results.Simulated}, &s.History, s.Verdicts(t.Context()))}
	if len(r.Inconclusive) > 0 {
		t.Fatalf("%s is inconclusive: %s", scene, r.Inconclusive)
	}
	addUnsimulated(&r.Summary)
	r.outcome = measure.From(r.Summary)
	return r
}

// addUnsimulated adds workers, an application, a control plane, a procedure and the nodes' metrics. They wait if the
// store does.
func addUnsimulated(s *results.Summary) {
	isDown := s.Findings.EndsInOutage()
	took := &results.PassTime{P50: 400}
	s.Kibishii = &results.Kibishii{
		Verify: results.PassCount{OK: 6}, Outcomes: results.PassOutcomes{Passed: 6}, StalledAtEnd: isDown,
		Longest: results.ByPhase[*float64]{All: new(460.0)}, Standstill: results.ByPhase[*float64]{All: new(450.0)},
		Time: results.PassTimes{Before: took, During: took, After: took, All: took}, VerifyPassed: new(6), Files: 240,
	}
	gap := results.AppGap{Length: 2100, Outage: true, Unfinished: isDown}
	s.App = &results.App{Services: []results.AppService{{
		Longest: gap, Instances: []results.AppInstance{{Longest: gap}}, Leadership: &results.AppLeadership{None: 2300},
	}}}
	s.App.Observed = &results.AppObserved{
		Traced: true, Connected: []string{"c1"}, Registrations: make([]results.AppHolding, 1), Unregistered: 2600,
		StillUnregistered: isDown, Rules: []results.AppRule{{Name: "updates", Outcome: "kept"}}, UpdateDelay: 2700,
	}
	s.Kubernetes = &results.Kubernetes{}
	s.Procedure = &results.Procedure{Fault: "reconfigure", Took: 2900, Unfinished: isDown}
	s.Resources = &results.Resources{
		PeakMemory: new(64e6), CPUTime: new(2500.0), Database: new(3.5e6), FsyncP99: new(7.5), LateHeartbeats: new(2.0),
	}
}

// A corpus has the runs as two nights of a matrix. Its cell i has run i.
type corpus struct {
	runs  []run
	cells []*matrix.Cell
	root  string // has the nights
	dir   string // the second night
	index *index.Index
}

func newCorpus(t *testing.T) *corpus {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	c := &corpus{root: t.TempDir()}
	var rates []string
	for i, scene := range testenv.Few(3, scenes) {
		c.runs = append(c.runs, simulate(t, scene))
		rates = append(rates, fmt.Sprint(i+1))
	}
	const text = "{system: etcd, topology: simple, workload: uniform, fault: leader, flags: {rate: [%s]}}"
	f, err := matrix.Parse("nightly.yaml", fmt.Appendf(nil, text, strings.Join(rates, ", ")))
	require.NoError(t, err)
	c.cells, err = f.Cells()
	require.NoError(t, err)
	for night := 1; night <= 2; night++ {
		c.writeNight(t, night)
	}
	return c
}

// writeNight writes the runs and the index of a night, which gates every measure. The corpus gets the index as it is
// read back.
func (c *corpus) writeNight(t *testing.T, night int) {
	c.dir = filepath.Join(c.root, fmt.Sprint(night))
	x := &index.Index{
		Version: index.Version, File: "nightly.yaml", Started: time.Date(2027, 1, night, 2, 0, 0, 0, time.UTC),
		Dimensions: matrix.Dimensions(c.cells), Cells: index.Cells(c.cells),
		Baseline: &index.Baseline{Dir: c.root, Gate: true, MinChange: 0.1},
	}
	for _, m := range measure.All() {
		x.Baseline.Measures = append(x.Baseline.Measures, m.Title())
	}
	for i, cell := range x.Cells {
		cell.State = index.Finished
		cell.Outcome = index.Judge(cell, c.runs[i].Summary)
		resultstest.ComparedRun{
			Flags: map[string]string{"rate": fmt.Sprint(i + 1)}, Started: x.Started.Add(time.Duration(i) * time.Second),
			Edit: func(s *results.Summary) { *s = c.runs[i].Summary },
		}.Write(t, c.runDir(night, i))
	}
	require.NoError(t, gate.Compare(c.dir, x, c.cells))
	x.Settle()
	file, err := json.Marshal(x)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(c.dir, index.IndexFile), file, 0o666))
	require.NoError(t, os.WriteFile(filepath.Join(c.dir, index.MatrixFile), nil, 0o666))
	c.index = new(index.Index)
	require.NoError(t, json.Unmarshal(file, c.index))
}

func (c *corpus) runDir(night, i int) string {
	return filepath.Join(c.root, fmt.Sprint(night), index.CellsDir, c.cells[i].Name)
}
