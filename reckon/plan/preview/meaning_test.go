package preview_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

// planOfLine plans a line such as "wan lossy --fault-loss=1", with n1 as the first leader.
func planOfLine(line string, more ...string) (*plan.Plan, error) {
	args := strings.Split(line, " --")
	flags := plan.Flags{"leader": {"n1"}}
	for _, arg := range append(args[1:], more...) {
		name, value, _ := strings.Cut(arg, "=")
		flags[name] = append(flags[name], value)
	}
	topology, fault, _ := strings.Cut(args[0], " ")
	return plan.New(plan.Args{System: "etcd", Topology: topology, Workload: "uniform", Fault: fault}, flags)
}

// meaningOf returns the refusal of the line, or else the link from n1 to n2 and what the faults add to it when.
func meaningOf(line string) string {
	p, err := planOfLine(line)
	if err == nil {
		err = preview.CheckOverlaps(p)
	}
	if err != nil {
		return "refused: " + err.Error()
	}
	path := link.Path{From: "n1", To: "n2"}
	text := p.Links[path].String()
	for _, state := range preview.Of(p) {
		if added := state.Overlay[path]; added != (link.Shape{}) {
			text += fmt.Sprintf("; %v-%v %v", state.From, state.To, added)
		}
	}
	return text
}

func TestFlagsMeanWhatWasTyped(t *testing.T) {
	const (
		trace = "simple shape --fault-between=nodes --fault-trace=time,loss;0,1;12,60;17,2"
		tbf   = "qdisc netem 1: dev eth0 root delay 5ms\nqdisc tbf 2: dev eth0 parent 1:1 rate 1Mbit burst 4Kb lat 50ms"
	)
	for _, tc := range []struct{ line, want string }{
		{"simple lossy --fault-latency=50ms", "20ms; 20s-40s 50ms, loss 10%"},
		{"simple lossy --fault-latency=0", "20ms; 20s-40s loss 10%"},
		{"simple lossy --fault-netem=delay 5ms", "20ms; 20s-40s 5ms, loss 10%"},
		{"simple lossy --fault-netem=delay 5ms loss 0%", "20ms; 20s-40s 5ms"},
		{"simple lossy --fault-loss=1", "20ms; 20s-40s loss 1%"},
		{"simple lossy --fault-loss=0", "20ms"},
		{"simple lossy --fault-burst=1,25", "20ms; 20s-40s burst p 1% r 25%"},
		{"simple flaky-link --number-nodes=2 --fault-corrupt=1", "20ms; 20s-40s loss 30%, corrupt 1%"},
		{"simple slow-link --fault-loss=1", "20ms; 20s-40s 180ms, loss 1%"},
		{"simple slow-link --fault-jitter=10%", "20ms; 20s-40s 180ms ±18ms"},
		{"simple slow-link --fault-latency=5ms", "20ms; 20s-40s 5ms"},
		{"simple slow-link --fault-latency=0", "20ms"},
		{"simple slow-link --fault-loss=1 --link-latency=0", "refused: fault slow-link: the path n1>n2 has no " +
			"latency to multiply by ten; set --link-latency above 0, or give --fault-latency"},
		{"simple timeline --faults=lossy latency=5ms", "20ms; 20s-40s 5ms, loss 10%"},

		{"simple shape --fault-from=nodes --fault-loss=1", "20ms; 20s-40s loss 1%"},
		{"simple cut --fault-to=n1,n2,n3", "20ms; 20s-40s cut"},
		{"simple cut --fault-from=n1,n2", "20ms"},
		{"simple cut --fault-from=nodes --fault-to=clients", "20ms"},

		{trace + " --duration=33s", "20ms; 11s-23s loss 1%; 23s-28s loss 60%; 28s-33s loss 2%"},
		{trace + " --duration=30s", "refused: fault shape: --fault-trace: its rows last 22s from 10s on, " +
			"but the load ends at 30s; write --duration 33s"},
		{trace, "20ms; 20s-32s loss 1%; 32s-37s loss 60%; 37s-40s loss 2%"},
		{trace + ";20,0 --fault-at=39s", "20ms; 39s-51s loss 1%; 51s-56s loss 60%; 56s-59s loss 2%"},
		{trace + " --fault-for=5s", "20ms; 20s-25s loss 1%"},
		{trace + ";20,repeat --duration=30s", "20ms; 10s-20s loss 1%"},
		{trace + " --fault-at=0 --fault-every=24s", "20ms; 0s-12s loss 1%; 12s-17s loss 60%; 17s-22s loss 2%"},

		{"wan none --wan-regions=us-east-1,eu-west-1", "35.5ms"},
		{"wan none --wan-regions=us-east-1,eu-west-1 --link-latency=20ms", "20ms"},
		{"wan none --wan-unit=rtt --link-latency=80ms", "refused: topology wan: --wan-unit rtt"},
		{"simple none --netem=" + tbf, "5ms, rate 1 Mbit/s"},
		{"simple lossy --fault-netem=" + tbf + " --fault-loss=0", "20ms; 20s-40s 5ms, rate 1 Mbit/s"},

		{"simple timeline --faults=pause at=1s for=1s; pause at=+5s", "refused: fault timeline: at counts"},
		{"simple leader,pause", "refused: pause tests nothing"},
	} {
		got := meaningOf(tc.line)
		isSameRefusal := strings.HasPrefix(tc.want, "refused") && strings.HasPrefix(got, tc.want)
		if got != tc.want && !isSameRefusal {
			t.Errorf("%s: got %q, want %q", tc.line, got, tc.want)
		}
	}
}

func TestOnlyTypedFaultsThatHideEachOtherAreRefused(t *testing.T) {
	const accepted = "<nil>"
	for line, want := range map[string]string{
		"leader,partial-partition": "--faults 'leader at=5s for=20s; partial-partition at=30s for=20s'",

		"leader,pause --fault-every=10s":                                                "pause tests nothing",
		"timeline --faults=leader; pause":                                               "entry 2: pause tests nothing",
		"timeline --faults=leader at=5s; leader at=10s":                                 "the majority is lost at 10s",
		"timeline --faults=pause at=1s for=1s; leader at=5s for=9s; pause at=5s for=1s": "entry 3: pause tests nothing",

		"timeline --faults=leader at=5s for=9s target=n2; pause at=6s for=1s target=n2": "entry 2: pause tests nothing",

		"leader,partial-partition --allow-overlap=true":                       accepted,
		"leader,isolate-follower":                                             accepted,
		"timeline --faults=leader at=5s for=9s; pause at=5s for=1s every=20s": accepted,
		"timeline --faults=leader at=5s for=20s; leader at=10s":               accepted,
		"timeline --faults=leader at=5s; leader at=10s --fault-for=20s":       accepted,
		"timeline --faults=leader at=5s; leader at=10s --number-nodes=5":      accepted,
		// Whether n2 is dead depends on who wins the election.
		"timeline --faults=leader at=1s for=2s; leader at=9s for=9s; cut between=n2,c1 at=10s for=1s": accepted,
	} {
		p, err := planOfLine("simple " + line)
		require.NoError(t, err)
		if got := fmt.Sprint(preview.CheckOverlaps(p)); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func TestASeriesIsRefusedOnlyIfEverySeedIs(t *testing.T) {
	for line, want := range map[string]bool{"leader,pause": true, "leader,majority": false} {
		p, err := planOfLine("simple " + line)
		require.NoError(t, err)
		if preview.CheckOverlaps(p) == nil {
			t.Errorf("%s: the first seed is accepted, want one that is refused", line)
		}
		if err := preview.CheckOverlapsOfSeries(p); (err != nil) != want {
			t.Errorf("%s: got %v, want a refusal: %t", line, err, want)
		}
	}
}

func TestDrawnFaultsAreNeverRefused(t *testing.T) {
	for _, line := range []string{"leader,churn", "timeline --faults=leader; churn for=5s"} {
		hidden := 0
		for seed := range 30 {
			p, err := planOfLine("simple "+line, fmt.Sprint("seed=", seed))
			require.NoError(t, err)
			if err := preview.CheckOverlaps(p); err != nil {
				t.Errorf("%s, seed %d: %v", line, seed, err)
			}
			hidden += len(preview.Warnings(p))
		}
		if hidden == 0 {
			t.Errorf("%s: no seed drew a fault on the dead leader", line)
		}
	}
}

func TestFaultsAndTargetsThatAreGivenTwiceBothCount(t *testing.T) {
	for line, want := range map[string]string{
		"timeline --faults=leader at=1s for=1s --faults=pause at=5s": "kill the leader; pause the leader",
		"timeline --faults=leader at=1s --faults=kill at=1":          "kill the leader",
		"pause --fault-target=n1 --fault-target=n3,n1":               "pause n1 and n3",
		"pause --fault-target=follower --fault-target=follower":      "pause a follower",
	} {
		p, err := planOfLine("simple " + line)
		require.NoError(t, err)
		var names []string
		for _, s := range p.Injections {
			names = append(names, s.Name)
		}
		if got := strings.Join(names, "; "); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
