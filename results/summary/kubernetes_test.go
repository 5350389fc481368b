package summary

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestAnswerSaysWhatKubernetesFelt(t *testing.T) {
	t.Parallel()
	usual := 500.0
	gap := func(ms float64) *results.Gap {
		g := &results.Gap{Length: ms, Usual: &usual, At: [2]float64{20, 20 + ms/1e3}}
		if ms >= usual {
			g.Outages, g.Down = [][2]float64{g.At}, ms
		}
		return g
	}
	acted, struck, healed := 20.0, 20.1, 32.0
	s := results.Summary{
		Strikes:    []results.Strike{{Fault: "pause", Did: &results.Deed{Did: results.Paused, Hosts: []string{"n1"}}, Acted: &acted, Struck: &struck, Healed: &healed}},
		Kubernetes: &results.Kubernetes{},
		Outages:    results.Outages{Writes: gap(1400), Members: []results.Part{{Name: "n1", Writes: gap(12100)}, {Name: "n2", Writes: gap(1400)}}},
		LoadEnd:    60,
	}
	s.Kubernetes.Restarts = []results.Restart{{Component: "kube-scheduler", Node: "n1"}}
	if got, want := noChanges(s), "The API accepted no changes for 1.40 s after n1 was paused, and for 12.1 s through n1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, want := strings.Join(felt(s), " "), "The scheduler on n1 restarted. No node became NotReady, no pod was evicted."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	s.Kubernetes.Scarce = &results.Scarce{At: s.Outages.Writes.At, Accepted: 0.4}
	if got, want := noChanges(s), "The API accepted only 40 % of the changes "+
		"for 1.40 s after n1 was paused, and none for 12.1 s through n1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	s.Outages.Writes.Outages = append(s.Outages.Writes.Outages, [2]float64{23, 25}, [2]float64{26, 27}, [2]float64{28, 30})
	s.Kubernetes.Scarce.At = [2]float64{23, 30}
	if got, want := noChanges(s), "The API accepted no changes for 1.40 s after n1 was paused; "+
		"only 40 % for 7.00 s from 23.0 s on, and none for 12.1 s through n1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	s.Kubernetes.Scarce, s.Outages.Writes = nil, gap(1400)
	s.Findings.Outages = []results.Downtime{{Scope: results.OfMember, Of: "n1", From: 20, Length: 12100, After: 4000}}
	if got, want := noChanges(s), "through n1, until 4.00 s after its fault had ended"; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want %q at its end", got, want)
	}
	s.Findings.Outages = []results.Downtime{{Scope: results.OfAll, From: 20.03, Length: 1350}}
	if got, want := noChanges(s), "no changes for 1.35 s after"; !strings.Contains(got, want) {
		t.Errorf("got %q, want the length that is listed: %q", got, want)
	}
	s.Findings.Outages = nil
	if got := noChanges(results.Summary{Kubernetes: s.Kubernetes}); got != "" {
		t.Errorf("of a run in which nothing was written it says %q", got)
	}
	s.Outages.Writes = gap(80)
	s.Kubernetes.NotReady = []results.Unready{{Node: "node-1"}, {Node: "node-1"}, {Node: "node-2"}}
	s.Kubernetes.Restarts = append(s.Kubernetes.Restarts, results.Restart{Component: "kube-apiserver", Node: "n1"}, results.Restart{Component: "kube-apiserver", Node: "n2"})
	if got, want := noChanges(s), "The API accepted changes all the time, but through n1 none for 12.1 s after n1 was paused"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, want := strings.Join(felt(s), " "), "3 restarts: 2 of the API server, 1 of the scheduler. "+
		"2 nodes became NotReady (not all came back), no pod was evicted."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	s.Kubernetes = &results.Kubernetes{
		Leases: []results.Tenure{
			{Component: "kube-scheduler", Vacant: 15e3, Overlap: 8e3}, {Component: "kube-scheduler", Vacant: 17e3},
			{Component: "kube-controller-manager", Vacant: 16e3},
		},
		NotReady: []results.Unready{
			{Node: "node-1", At: 50, Back: new(80.0)}, {Node: "node-2", At: 55, Back: new(75.0)},
		},
		Evicted: []string{"web-1", "web-2"}, Rollouts: results.PassTimes{All: &results.PassTime{Max: 21e3}},
	}
	want := "No component restarted. " +
		"Nobody renewed the controller manager's lease for 16.0 s, or the scheduler's lease for 17.0 s. " +
		"Two schedulers may have acted at once: one was still there 8.00 s after another took its lease. " +
		"2 nodes were NotReady for up to 30.0 s, 2 pods were evicted. " +
		"A Deployment's change took up to 21.0 s until its pod ran."
	if got := strings.Join(felt(s), " "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
