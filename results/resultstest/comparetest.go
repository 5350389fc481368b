package resultstest

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
)

// A ComparedRun is a run that a test records. Zero fields have values of a plain run of etcd.
type ComparedRun struct {
	System, Fault string
	Flags         map[string]string // those that were given
	Verdict       results.Status
	Interrupted   bool
	TTR           []float64 // milliseconds; NaN for a fault from which service did not recover
	Gap           float64   // the longest, in milliseconds
	P50           float64   // milliseconds before the fault; 3 times that during it
	Rate          float64   // acknowledged operations a second
	Changes       int       // of the leader
	Kernel        string
	Version       string // "none" for a system that has none
	Started       time.Time
	Lab           uint64                 // the seed of a run that was made in the lab; 0: it was not
	Edit          func(*results.Summary) // changes the summary before it is written
}

// Write records the run in the directory, as far as a comparison reads it.
func (r ComparedRun) Write(t testing.TB, dir string) {
	t.Helper()
	flags := map[string][]string{"seed": {"7"}, "duration": {"3s"}}
	given := []string{}
	for k, v := range r.Flags {
		flags[k] = []string{v}
		given = append(given, k)
	}
	plan := map[string]any{
		"words": map[string]string{"system": or(r.System, "etcd"), "topology": "simple", "workload": "uniform", "fault": or(r.Fault, "leader")},
		"flags": flags, "flags_given": given, "seed": 7, "versions": map[string]string{"kernel": or(r.Kernel, "6.1"), "reckon": "v1", "system": or(r.Version, "etcd 3.7.3, built in")},
	}
	if r.Version == "none" {
		delete(plan["versions"].(map[string]string), "system")
	}
	if !r.Started.IsZero() {
		plan["started"] = r.Started
	}
	if r.Lab > 0 {
		plan["seed"] = r.Lab
		put(t, filepath.Join(dir, results.LabName), map[string]uint64{"seed": r.Lab})
	}
	s := results.Summary{Definitions: results.DefinitionsVersion, Verdict: results.Status(or(string(r.Verdict), "valid")), Interrupted: r.Interrupted}
	if r.Verdict == results.StatusInconclusive {
		s.Inconclusive = []string{"the generator lagged"}
	}
	for _, v := range r.TTR {
		s.Unavailability.Censored = append(s.Unavailability.Censored, math.IsNaN(v))
		if math.IsNaN(v) {
			s.Unavailability.TTR = append(s.Unavailability.TTR, nil)
		} else {
			s.Unavailability.TTR = append(s.Unavailability.TTR, &v)
		}
	}
	s.Unavailability.LongestGap = r.Gap
	q := func(x float64) *results.Quantiles {
		return &results.Quantiles{N: 1000, P50: x, P90: 1.1 * x, P99: 1.5 * x, P999: 2 * x}
	}
	s.Latency.Before, s.Latency.During, s.Latency.After = q(r.P50), q(3*r.P50), q(1.1*r.P50)
	s.Ops.Offered = 3000
	s.Throughput.Offered = 1000
	s.Throughput.OK = r.Rate
	from := 1.0
	to := 2.0
	s.FaultFrom = &from
	s.FaultTo = &to
	s.LoadEnd = 3
	s.Leaders.Changes = r.Changes
	if r.Edit != nil {
		r.Edit(&s)
	}
	put(t, filepath.Join(dir, results.PlanName), plan)
	put(t, filepath.Join(dir, "summary.json"), s)
}

func or(s, def string) string {
	if s == "" {
		return def
	}
	return s
}

func put(t testing.TB, path string, v any) {
	t.Helper()
	b, err := json.Marshal(v)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o777)
	}
	if err == nil {
		err = os.WriteFile(path, b, 0o666)
	}
	require.NoError(t, err)
}

// ComparedLikeEtcd returns a run such as etcd has when its leader is killed: recovery takes one election
// timeout or two, and a tail, and slower milliseconds more.
func ComparedLikeEtcd(rng *rand.Rand, system string, slower float64) ComparedRun {
	ttr := slower + 1000*(1+rng.Float64()) + 60*rng.ExpFloat64()
	if rng.IntN(5) == 0 {
		ttr += 1000
	}
	return ComparedRun{
		System: system, TTR: []float64{math.Round(ttr*1000) / 1000}, Gap: ttr, P50: 40 + rng.NormFloat64(), Rate: 97 - ttr/1000 + 0.2*rng.NormFloat64(),
		Changes: 1 + rng.IntN(6)/5,
	}
}

// ComparedSide records n runs below root/name, each as run says, and returns that directory.
func ComparedSide(t testing.TB, root, name string, n int, run func(i int) ComparedRun) string {
	t.Helper()
	dir := filepath.Join(root, name)
	for i := range n {
		run(i).Write(t, filepath.Join(dir, fmt.Sprintf("%03d", i)))
	}
	return dir
}

// ComparedMatrix records runs over two axes, fifteen in each of nine cells, and returns their directories.
// In the cells of partial-partition, recovery takes slower milliseconds more.
func ComparedMatrix(t testing.TB, root, name, system string, slower float64) (dirs []string) {
	rng := rand.New(rand.NewPCG(5, uint64(len(system))))
	for _, fault := range []string{"leader", "partial-partition", "slow-link"} {
		for _, latency := range []string{"1ms", "20ms", "100ms"} {
			dirs = append(dirs, ComparedSide(t, root, name+"/"+fault+"-"+latency, 15, func(int) ComparedRun {
				more := 0.0
				if fault == "partial-partition" {
					more = slower
				}
				m := ComparedLikeEtcd(rng, system, more)
				m.Fault = fault
				m.Flags = map[string]string{"link-latency": latency}
				return m
			}))
		}
	}
	return dirs
}
