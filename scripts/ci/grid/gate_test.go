package grid

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// A setup is a configuration with its usual faults, and changes of those.
type setup struct {
	name, topology, flags, faults string
	changes                       []change
}

// A change replaces the faults. worse lists the measures that it surely makes worse.
type change struct{ name, faults, worse string }

const (
	killLeader   = "leader at=4s for=8s"
	killFollower = "leader target=follower at=4s for=8s"
	everything   = "default,ttr,downtime,p99,errors"
)

var setups = []setup{
	{"star", "simple", "number-clients: 3", killLeader, []change{
		{"no failover", "leader target=majority at=4s for=8s", everything + ",after heal"},
		{"dead to the end", "leader-only target=majority at=4s", everything},
		{"dead from the start", "leader-only target=majority at=0s", everything + ",p50 before"},
		{"no failover in a third", killLeader + "; cut between=n2,n3 at=4s for=8s", "default,ttr,downtime"},
		{"c1 cut to the end", killLeader + "; cut between=c1,nodes at=4s for=12s", "default,downtime,p99,errors"},
	}},
	{"short timeout", "simple", "op-timeout: 500ms", killFollower, []change{
		{"slower", killFollower + "; shape between=clients,nodes latency=100ms at=4s for=8s", "p99,p90"},
		{"dead for 8 s", "pause target=all at=4s for=8s", "default,p99,p90"},
	}},
	{"pinned", "wan", "balance: pinned", "leader-only target=follower at=4s", []change{
		// The downtime is unbounded on both sides.
		{"all dead to the end", "leader-only target=all at=4s", "default,ttr,errors"},
	}},
	{"lossy WAN", "wan", "link-loss: 1, wan-regions: 'washington-dc,frankfurt,dallas'", killFollower, []change{
		{"c1 cut six times", killFollower + "; cut between=c1,nodes at=4s for=700ms every=2s", "downtime"},
		{"a node cut to the end", "detach-follower at=4s for=12s", "default,errors"},
	}},
}

func (s setup) matrix(faults string, repeats int) string {
	return fmt.Sprintf("system: etcd\ntopology: %s\nworkload: uniform\nfault: timeline\nrepeats: %d\n"+
		"flags: {duration: 16s, rate: 30, max-key: 3, %s, faults: '%s'}", s.topology, repeats, s.flags, faults)
}

func (s setup) withPlacebo() []change {
	return append([]change{{"unchanged", s.faults, ""}}, s.changes...)
}

// expect checks that the change passes no gate on a measure that it makes worse, and that a placebo passes.
func (c change) expect(t *testing.T, gate func(t *testing.T, measure string) (passed bool, output string)) {
	for measure := range strings.SplitSeq(cmp.Or(c.worse, "default,downtime,p99"), ",") {
		t.Run(c.name+"/"+measure, func(t *testing.T) {
			if passed, output := gate(t, measure); passed != (c.worse == "") {
				t.Errorf("got passed=%t, want %t:\n%s", passed, !passed, output)
			}
		})
	}
}

func TestTheGateStopsWithinThreeNights(t *testing.T) {
	testenv.NeedExhaustive(t, "test-grid")
	for _, s := range setups {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			history := goodHistory(t, s.matrix(s.faults, 6), 8)
			for _, c := range s.withPlacebo() {
				c.expect(t, func(t *testing.T, measure string) (bool, string) {
					return runNights(t, copyOf(t, history), s.matrix(c.faults, 6), 9, 11, measure)
				})
			}
		})
	}
}

func TestCompareStopsAWorseSide(t *testing.T) {
	testenv.NeedExhaustive(t, "test-grid")
	for _, s := range setups {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			a := t.TempDir()
			runMatrix(t, a, s.matrix(s.faults, 12), 1)
			for _, c := range s.withPlacebo() {
				b := t.TempDir()
				seed := 1
				if c.worse == "" { // the same seed would give the same runs
					seed = 2
				}
				runMatrix(t, b, s.matrix(c.faults, 12), seed)
				c.expect(t, func(t *testing.T, measure string) (bool, string) {
					args := append(gateFlags(measure), a+"/1", fmt.Sprint(b, "/", seed))
					return reckon(t, t.TempDir(), "compare -o compared", args...)
				})
			}
		})
	}
}

// These are the files of README.md and docs/tasks/nightly.md, without the workers, which cannot be simulated.
const (
	study = `system: [etcd, etcd-no-pre-vote]
topology: [simple, wan]
workload: uniform
fault: [none, leader, kill-n, partial-partition, intermittent-partial, intermittent-full]
flags: {duration: 18s, fault-at: 3s, fault-for: 10s, mtbf: 2s, rate: 30, max-key: 9, slo: 1s, link-loss: 1,
  number-clients: [1, 3], wan-regions: 'washington-dc,frankfurt,dallas'}
exclude:
  - {topology: simple, number-clients: 1}
  - {topology: wan, number-clients: 3}
  - {system: etcd-no-pre-vote, fault: [none, leader, kill-n, partial-partition, intermittent-partial]}
repeats: 3`
	nightly = `system: etcd
topology: simple
workload: uniform
fault: [none, leader, partial-partition]
flags: {duration: 30s, fault-at: 10s, number-clients: 2, slo: 1s}
repeats: 5
blocks: true
include:
  - {fault: kill-n, flags: {fault-target: follower}}
thresholds:
  - part outage < 5s
  - errors < 15%
  - p99 < 6s
  - {where: {fault: none}, limits: ["errors < 1%", "p99 < 1s"]}`
)

// These files have a threshold that no failover misses, or clients that are down for the whole fault anyway.
const (
	failover     = "system: etcd\nworkload: uniform\nfault: leader\nrepeats: 5\n"
	oneThreshold = failover + "topology: star\nflags: {duration: 15s, rate: 30, slo: 1s}\nthresholds: [lost writes = 0]"
	pinned       = failover + "topology: wan\n" +
		"flags: {balance: pinned, write-ratio: 0, rate: 30, slo: 1s, duration: 30s}"
)

func TestEditsOfTheManualsFilesStopWithinTwoNights(t *testing.T) {
	testenv.NeedExhaustive(t, "test-grid")
	for name, file := range map[string]struct {
		text   string
		nights int        // of the good history
		edits  [][]string // pairs of a text and its replacement
	}{
		// With three repeats, a few good nights in a hundred do not pass; see docs/reference/gate.md. Here the twelfth is one.
		"study": {study, 10, [][]string{
			{"slo:", "failure-timeout: 3s, slo:"}, {"link-loss: 1", "link-loss: 8"}, {"slo:", "kill-n: 2, slo:"},
		}},
		"one threshold": {oneThreshold, 15, [][]string{{"slo:", "failure-timeout: 3s, slo:"}}},
		"pinned":        {pinned, 15, [][]string{{"slo:", "failure-timeout: 3s, slo:"}}},
		"nightly": {nightly, 15, [][]string{
			{"slo:", "failure-timeout: 2s, slo:"}, {"slo:", "link-latency: 30ms, slo:"},
			{"slo:", "link-latency: 30ms, slo:", "simple", "star"},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			history := goodHistory(t, file.text, file.nights)
			for _, edit := range file.edits {
				text := strings.NewReplacer(edit...).Replace(file.text)
				if passed, output := runNights(t, copyOf(t, history), text, 16, 17, "default"); passed {
					t.Errorf("%q passed two nights:\n%s", edit, output)
				}
			}
		})
	}
}
