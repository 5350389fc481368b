package e2e_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// workerFaults are the faults that TestFaultsOnWorkers runs.
var workerFaults = []string{"corrupt-data", "kill-worker"}

// TestFaultsOnWorkers damages the tree of a worker in every way there is, and kills one in the
// middle of a pass.
func TestFaultsOnWorkers(t *testing.T) {
	t.Parallel()
	needHosts(t)
	for _, workload := range []string{"kibishii", "filetree"} {
		for _, kind := range []string{"flip", "truncate", "delete", "swap", "add", "misplace", "lose"} {
			t.Run(workload+"/"+kind, func(t *testing.T) {
				t.Parallel()
				damaged(t, workload, kind, workerRun(t, workload, "corrupt-data", "--corrupt", kind))
			})
		}
	}
	t.Run("kill-worker", func(t *testing.T) {
		t.Parallel()
		// Files enough that a pass takes its time.
		s := workerRun(t, "kibishii", "kill-worker", "--kibishii-files", "50", "--kibishii-length", "65536", "--kibishii-lease", "2s")
		if s.Verdict != results.StatusValid {
			t.Fatalf("%s: %s %v %v", s.Verdict, s.Reason, s.Inconclusive, s.Checks)
		}
		require.Len(t, s.Injections, 1, "injections")
		require.True(t, s.Injections[0].Verified, "injections")
		t.Log(s.Injections[0].Seen)
		seen := strings.Join(s.Injections[0].Seen, "\n")
		assert.Contains(t, seen, "is gone", "seen")
		assert.Contains(t, seen, "registered again", "seen")
		if strings.Contains(seen, "in the middle of") && s.Kibishii.Generate.Failed+s.Kibishii.Verify.Failed == 0 {
			t.Errorf("a worker died in the middle of a pass, and no pass failed: %+v", s.Kibishii)
		}
	})
}

// workerRun returns the summary of a short run with two workers and nothing else: a load would
// require the machine to keep time.
func workerRun(t *testing.T, workload string, fault ...string) results.Summary {
	command := slices.Concat([]string{"etcd", "simple", workload}, fault, []string{
		"--number-clients", "2", "--duration", "6s", "--link-latency", "2ms", "--result-location",
	})
	return recorded(t, command)
}

// damaged wants the run to be invalid for the damage alone, and to name exactly the paths that the
// injection damaged; of a file tree also where wrong bytes come from.
func damaged(t *testing.T, workload, kind string, s results.Summary) {
	require.Equal(t, results.StatusInvalid, s.Verdict,
		"s.Reason %s, s.Inconclusive %v, s.Checks %v", s.Reason, s.Inconclusive, s.Checks)
	require.Len(t, s.Injections, 1, "s.Reason %s, s.Inconclusive %v, s.Checks %v", s.Reason, s.Inconclusive, s.Checks)
	require.True(t, s.Injections[0].Verified,
		"s.Reason %s, s.Inconclusive %v, s.Checks %v", s.Reason, s.Inconclusive, s.Checks)
	require.NotNil(t, s.Kibishii, "s.Reason %s, s.Inconclusive %v, s.Checks %v", s.Reason, s.Inconclusive, s.Checks)
	did := s.Injections[0].Detail
	t.Log(did)
	var detail string
	for _, c := range s.Checks {
		if c.Name == workload {
			detail = c.Detail
		} else if c.Verdict != check.Valid {
			t.Errorf("%s is %s too: %s", c.Name, c.Verdict, c.Detail)
		}
	}
	t.Log(detail)
	want := 1
	if strings.HasPrefix(did, "swapped") {
		want = 2
	}
	assert.Len(t, s.Kibishii.Damaged, want, did)
	assert.Zero(t, s.Kibishii.DamagedMore, did)
	if origin := map[string]string{"misplace": "bytes of another file, ", "lose": "stale: "}[kind]; workload == "filetree" && !strings.Contains(detail, origin) {
		t.Errorf("the verdict does not say %q: %s", origin, detail)
	}
	for _, d := range s.Kibishii.Damaged {
		if exists := !strings.HasPrefix(d.What, "missing"); d.Copied != exists {
			t.Errorf("%s: got %+v, want a copy of each damaged file that exists", did, d)
		}
		if !strings.Contains(did, d.Path+" of "+d.Node) {
			t.Errorf("%s: it names %s of %s", did, d.Path, d.Node)
		}
		assert.Equal(t, 1, strings.Count(detail, d.Path+" ("),
			"the verdict does not name %s of %s once", d.Path, d.Node)
		assert.Contains(t, detail, d.Node, "the verdict does not name %s of %s once", d.Path, d.Node)
	}
}

// TestWorkerAsTarget injects faults into the worker c1 and its disk. make nightly repeats it ten times.
func TestWorkerAsTarget(t *testing.T) {
	t.Parallel()
	needHosts(t)
	run := func(t *testing.T, workload string, want results.Status, fault ...string) *results.Kibishii {
		t.Parallel()
		s := recordedBy(t, func(slow int) []string {
			return slices.Concat([]string{"etcd", "simple", workload}, fault, []string{
				"--number-clients", "2", "--duration", fmt.Sprint(6+3*slow, "s"), "--link-latency", "1ms",
				"--" + workload + "-lease", "3s", "--result-location",
			})
		})
		require.Equal(t, want, s.Verdict, s.Reason)
		require.Empty(t, s.Inconclusive, s.Reason)
		k := s.Kibishii
		wantDamage := want == results.StatusInvalid
		if assert.Equal(t, wantDamage, len(k.Damaged) > 0) {
			assert.Equal(t, wantDamage, k.Outcomes.Damaged > 0)
		}
		if k.Outcomes.Failed+k.Outcomes.Incomplete == 0 {
			t.Errorf("the fault affected no pass: %+v", k.Outcomes)
		}
		return k
	}
	for _, workload := range []string{"kibishii", "filetree"} {
		t.Run("power-cut of "+workload, func(t *testing.T) {
			run(t, workload, results.StatusValid, "power-cut", "--fault-target", "c1")
		})
	}
	t.Run("lost-flush", func(t *testing.T) {
		for _, d := range run(t, "kibishii", results.StatusInvalid, "--faults", "lost-flush target=c1").Damaged {
			if d.Node != "c1" {
				t.Errorf("damage on another worker: %+v", d)
			}
		}
	})
	t.Run("full-disk", func(t *testing.T) {
		if k := run(t, "kibishii", results.StatusValid, "full-disk", "--fault-target", "c1"); k.Generate.Failed == 0 {
			t.Errorf("no generate failed: %+v", k.Generate)
		}
	})
}
