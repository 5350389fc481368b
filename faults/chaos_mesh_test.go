package faults_test

import (
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// A manifest is refused with a line that can be run as it is printed.
func TestChaosMeshManifests(t *testing.T) {
	for _, c := range []struct{ kind, spec, want string }{
		{
			"NetworkChaos",
			`{action: delay, mode: all, direction: both, duration: 10s,
			delay: {latency: 90ms, correlation: "100", jitter: 0ms}}`,
			"--faults 'shape from=nodes to=nodes,clients both-ways=true delay=90ms for=10s' --duration 30s",
		},
		{
			"NetworkChaos", `{action: loss, mode: one, loss: {loss: 25, correlation: "25"}}`,
			"'shape from=random to=nodes,clients correlation=loss:25 loss=25'",
		},
		{
			"NetworkChaos",
			`{action: bandwidth, mode: fixed, value: "1", bandwidth: {rate: 1mbps, limit: 100, buffer: 10}}`,
			"'shape from=minority to=nodes,clients rate=8mbit'",
		},
		{
			"NetworkChaos", `{action: partition, mode: one, direction: from, target: {mode: all}}`,
			"'cut from=nodes to=random'",
		},
		{"NetworkChaos", `{action: partition, mode: one, target: {mode: one}}`, "'cut from=random to=random'"},
		{"NetworkChaos", `{action: partition, mode: fixed, target: {mode: fixed}}`, "'cut from=minority to=random'"},
		{"Schedule", `{type: PodChaos, podChaos: {action: pod-kill, mode: one}}`, "'leader target=random'"},
		{"IOChaos", `{action: latency, mode: all, delay: 50ms}`, "'slow-disk target=all disk-delay=50ms'"},
		{"StressChaos", `{mode: fixed, value: "2"}`, "'starve target=n1,n2'"},
		{"IOChaos", `{action: fault, mode: one}`, "'failing-disk target=random'"},
		{"IOChaos", `{action: latency, mode: all, delay: 0s}`, `"0s" is not a time above 0`},
		{"PodChaos", `{mode: one, duration: 0s}`, `duration "0s" is not a time`},
		{"PodChaos", `{mode: all}`, "nodes, write --faults 'leader target=all'"},
		{"NetworkChaos", `{action: partition, mode: all, target: {mode: all}}`, "'cut from=nodes to=nodes'"},
		{"DNSChaos", `{action: error}`, "no equivalent line: reckon list"},
		{"NetworkChaos", `{action: delay, delay: {latency: "1s'; reboot"}}`, "no equivalent line: delay"},
	} {
		manifest := "apiVersion: chaos-mesh.org/v1alpha1\nkind: " + c.kind + "\nspec: " + c.spec + "\n---\n"
		_, err := countInjections(file(t, manifest))
		if err == nil || !strings.Contains(err.Error(), "Chaos Mesh") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s %s: %v, expected %s", c.kind, c.spec, err, c.want)
			continue
		}
		if _, line, ok := strings.Cut(err.Error(), "--faults '"); ok {
			line, _, _ = strings.Cut(line, "'")
			if n, err := countInjections(line); n != 1 {
				t.Errorf("%s has %d injections: %v", line, n, err)
			}
		}
	}
}

func countInjections(faults string) (int, error) {
	x := &trial{words: "timeline", flags: plan.Flags{"faults": {faults}}, setting: setting(3, time.Minute)}
	all, err := x.list()
	return len(all), err
}

func TestTheHintHasEveryExperimentOrNone(t *testing.T) {
	const (
		head      = "apiVersion: chaos-mesh.org/v1alpha1\n"
		kill      = head + "kind: PodChaos\nspec: {mode: one, duration: 5s}\n"
		slow      = head + "kind: NetworkChaos\nspec: {mode: one, delay: {latency: 70ms}, duration: 20s}\n"
		clock     = head + "kind: TimeChaos\nspec: {mode: all, timeOffset: 1s}\n"
		starve    = head + "kind: StressChaos\nspec: {mode: all}\n"
		dns       = head + "kind: DNSChaos\nspec: {action: error}\n"
		namespace = "apiVersion: v1\nkind: Namespace\n"
		onlyKill  = `"PodChaos", not a timeline; if its selectors mean the store's nodes, ` +
			`write --faults 'leader target=random for=5s' --duration 15s`
	)
	for _, tc := range []struct {
		documents []string
		want      string
	}{
		{[]string{kill, ""}, onlyKill},
		{[]string{"", "# nothing\n", kill, "# nothing\n"}, onlyKill},
		{[]string{namespace, kill}, onlyKill},
		{[]string{kill, slow, ""}, "--faults 'leader target=random at=20s for=5s; " +
			"shape from=random to=nodes,clients delay=70ms at=20s for=20s' --duration 1m0s"},
		{[]string{starve, clock}, "reckon simulate with --faults 'starve target=all at=10s; " +
			"clock-jump target=all clock-by=1s at=10s' --duration 30s"},
		{[]string{kill, dns}, `no equivalent line: experiment 2, of kind "DNSChaos"`},
		{[]string{kill, "kind: a: b\n"}, "line 5: "},
	} {
		manifest := strings.Join(tc.documents, "---\n")
		if _, err := countInjections(file(t, manifest)); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s\ngot %v, want an error with %s", manifest, err, tc.want)
		}
	}
}
