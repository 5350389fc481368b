package fabrics

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

// runInLab returns the summary of a run with the fabric. The record stays if the test fails.
func runInLab(t *testing.T, fabric, command string, more ...string) (s results.Summary) {
	t.Helper()
	testenv.NeedExhaustive(t, "test-netem or make test-fabrics")
	parent, err := os.MkdirTemp("", "reckon-fabrics-")
	require.NoError(t, err)
	dir := filepath.Join(parent, "run")
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the record is in %s", dir)
		} else if err := os.RemoveAll(parent); err != nil {
			t.Error(err)
		}
	})
	args := slices.Concat([]string{"lab"}, strings.Fields(command), more,
		[]string{"--links", fabric, "--result-location", dir})
	output, err := exec.CommandContext(t.Context(), testenv.Path("bin/reckon"), args...).CombinedOutput()
	t.Logf("reckon %q\n%s", args, output)
	text, readErr := os.ReadFile(filepath.Join(dir, results.SummaryFile))
	require.NoError(t, readErr, "no summary: %v", err)
	require.NoError(t, json.Unmarshal(text, &s))
	return s
}

// expectVerified expects a valid run under netem, in which each of the faults was injected and verified.
func expectVerified(t *testing.T, s results.Summary, faults []string) {
	t.Helper()
	assert.Equal(t, results.StatusValid, s.Verdict, "%s; want valid under netem", s.Reason)
	assert.Equal(t, "netem", s.Links.Backend, "%s; want valid under netem", s.Reason)
	for _, name := range faultNames(faults) {
		if !slices.ContainsFunc(s.Injections, func(k results.Injection) bool { return k.Fault == name && k.Verified }) {
			t.Errorf("got no verified injection of %s, want one", name)
		}
	}
}

// mainJob also has the one network fault that needs exactly three nodes.
var mainJob = []string{"leader at=2s for=2s", "chained at=6s for=500ms"}

// networkFaults are the entries of a timeline for five nodes, without their times.
var networkFaults = []string{
	"bridge", "constrained", "cut between=n1,n2", "cut-region", "detach-follower", "drop-connections target=follower",
	"flaky-link", "intermittent-full mtbf=250ms", "intermittent-partial mtbf=250ms", "isolate cut=link-down",
	"isolate-follower cut=reset", "lossy", "majority", "no-quorum-leader", "one-way", "one-way-in", "partial-partition",
	"quorum-loss", "refuse", "reset", "ring", "shape between=nodes rate=2mbit duplicate=5", "slow-link latency=20ms",
}

func faultNames(entries []string) (names []string) {
	for _, e := range entries {
		names = append(names, strings.Fields(e)[0])
	}
	return names
}

func TestNoNetworkFaultIsLeftOut(t *testing.T) {
	want := []string{"leader"}
	for _, w := range cli.AllRegistrations() {
		if w.Group().Name == "network" {
			want = append(want, w.Name)
		}
	}
	got := faultNames(slices.Concat(mainJob, networkFaults))
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("faults that run under netem: got %v, want %v", got, want)
	}
}

func TestNetemMainJob(t *testing.T) {
	s := runInLab(t, "netem", "etcd simple uniform,kibishii --number-clients 2 --duration 8s --rate 50",
		"--faults", strings.Join(mainJob, "; "))
	expectVerified(t, s, mainJob)
	if assert.NotNil(t, s.Kibishii, "want a verified pass and a new leader") {
		assert.NotZero(t, s.Kibishii.Verify.OK, "want a verified pass and a new leader")
		assert.NotZero(t, s.Leaders.Changes, "want a verified pass and a new leader")
	}
}

func TestNetemNetworkFaults(t *testing.T) {
	var timeline []string
	for i, f := range networkFaults {
		timeline = append(timeline, fmt.Sprintf("%s at=%ds for=500ms", f, i+1))
	}
	s := runInLab(t, "netem", "etcd wan uniform --wan-regions a,a,b,b,c --client-regions a --link-latency 5ms "+
		"--rate 20 --failure-timeout 500ms",
		"--duration", fmt.Sprintf("%ds", len(timeline)+2), "--faults", strings.Join(timeline, "; "))
	expectVerified(t, s, networkFaults)
}

// disagreement returns an error unless both runs are valid, and their median latencies before the fault are within 5 %.
func disagreement(netem, userspace results.Summary) error {
	if netem.Verdict != results.StatusValid || userspace.Verdict != results.StatusValid {
		return fmt.Errorf("got %s under netem and %s under the switch, want both valid",
			netem.Verdict, userspace.Verdict)
	}
	a := medianBefore(netem)
	b := medianBefore(userspace)
	if agree := math.Abs(a/b-1) <= 0.05; !agree {
		return fmt.Errorf("median before the fault: got %v ms under netem and %v ms under the switch, want within 5 %%",
			a, b)
	}
	return nil
}

// medianBefore returns the median latency before the fault in milliseconds, or NaN if there is none.
func medianBefore(s results.Summary) float64 {
	q := s.Latency.Before
	if s.FaultFrom == nil {
		q = s.Latency.All
	}
	if q == nil {
		return math.NaN()
	}
	return q.P50
}

func TestDisagreementIsFound(t *testing.T) {
	run := func(verdict results.Status, before *results.Quantiles) results.Summary {
		return results.Summary{Verdict: verdict, FaultFrom: new(3.0), Latency: results.Latency{Before: before}}
	}
	usual := run(results.StatusValid, &results.Quantiles{P50: 100})
	for name, tc := range map[string]struct {
		other results.Summary
		agree bool
	}{
		"4 % slower":   {run(results.StatusValid, &results.Quantiles{P50: 104}), true},
		"6 % slower":   {run(results.StatusValid, &results.Quantiles{P50: 106}), false},
		"6 % faster":   {run(results.StatusValid, &results.Quantiles{P50: 94}), false},
		"no answers":   {run(results.StatusValid, nil), false},
		"inconclusive": {run(results.StatusInconclusive, usual.Latency.Before), false},
	} {
		if err := disagreement(tc.other, usual); (err == nil) != tc.agree {
			t.Errorf("%s: got %v, want agreement %v", name, err, tc.agree)
		}
	}
}

func TestFabricsAgree(t *testing.T) {
	for _, topology := range []string{"simple", "wan"} {
		for _, fault := range []string{
			"none", "leader", "partial-partition", "intermittent-partial", "intermittent-full", "kill-n",
		} {
			t.Run(topology+" "+fault, func(t *testing.T) {
				// Both runs have the same leader, because latency depends on where it is.
				command := fmt.Sprintf("etcd %s uniform %s --leader n1 --duration 9s --rate 50", topology, fault)
				if fault != "none" {
					command += " --fault-at 3s --fault-for 3s" // kill-n would begin with the load
				}
				if topology == "wan" {
					// With all nodes in turn, half of the operations take two round trips, and half take three. The
					// median then jumps between them by chance.
					command += " --balance pinned"
				}
				netem := runInLab(t, "netem", command)
				userspace := runInLab(t, "userspace", command)
				t.Logf("medians of netem and switch: %v and %v ms", medianBefore(netem), medianBefore(userspace))
				if err := disagreement(netem, userspace); err != nil {
					t.Error(err)
				}
			})
		}
	}
}
