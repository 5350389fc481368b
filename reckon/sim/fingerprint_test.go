package sim_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/plan"
)

const (
	fingerprintFile = "testdata/fingerprint.txt"
	releasedFile    = "testdata/fingerprint-released.txt" // a copy that is made at each release
)

// fingerprintLoadVersion keeps the operations fixed. A change of the load has a version of its own.
const fingerprintLoadVersion = 2

// fingerprintRuns use each part of the model: elections, TCP, disks, clocks, clients and both stores.
var fingerprintRuns = []string{
	"etcd simple uniform none seed=1",
	"etcd wan uniform leader seed=2",
	"etcd simple uniform intermittent-partial seed=3",
	"etcd simple uniform none seed=4 link-loss=2 payload-size=4000 write-ratio=1",
	"etcd simple uniform slow-link seed=5 link-rate=2Mbit link-jitter=2ms payload-size=4000",
	"etcd simple uniform slow-disk seed=6 balance=pinned",
	"etcd simple mixed power-cut seed=7 number-nodes=5",
	"etcd simple lock pause seed=8",
	"etcd simple watch isolate seed=9",
	"etcd simple lease clock-jump seed=10",
	"gossip simple sessions isolate seed=11",
	"etcd simple uniform isolate seed=12 rate=30 duration=45s fault-at=1s fault-for=35s",
	"etcd wan watch isolate seed=13 rate=30",
	"etcd wan watch isolate seed=14 rate=45 duration=15s leader=n1 fault-target=n2 balance=pinned",
	"etcd simple uniform isolate-follower seed=15 rate=30 duration=15s client-keepalive=0",
	"etcd simple uniform lossy seed=16 link-rate=1Mbit fault-rate=300kbit payload-size=2000 max-key=9",
}

// fingerprint simulates a run, and returns a hash of its operations and events. It leaves out text for people.
func fingerprint(t *testing.T, run string) string {
	args := strings.Fields(run)
	flags := plan.Flags{"duration": {"9s"}}
	for _, arg := range args[4:] {
		name, value, _ := strings.Cut(arg, "=")
		flags[name] = []string{value}
	}
	p := planOf(t, run, flags)
	if load, ok := p.Workloads[0].Value.(plan.VersionedLoad); ok {
		load.UseLoadVersion(fingerprintLoadVersion)
	}
	s, err := carry(t, p)
	require.NoError(t, err, run)
	h := sha256.New()
	for _, o := range s.History.Each() {
		fmt.Fprintln(h, o.Client, o.Key, int64(o.Call), int64(o.Return), int(o.Outcome))
	}
	for _, e := range s.History.Events {
		fmt.Fprintln(h, int64(e.At), e.Kind, e.Subject)
	}
	return fmt.Sprintf("%.8x", h.Sum(nil))
}

func readLines(t *testing.T, name string) []string {
	t.Helper()
	content, err := os.ReadFile(name)
	require.NoError(t, err)
	return strings.Split(strings.TrimSpace(string(content)), "\n")
}

func writeLines(t *testing.T, name string, lines []string) {
	t.Helper()
	require.NoError(t, os.WriteFile(name, []byte(strings.Join(lines, "\n")+"\n"), 0o644))
}

// A baseline pools the simulated runs of one version, so a released version must keep its results.
func TestFingerprint(t *testing.T) {
	got := []string{fmt.Sprint("version ", plan.SimVersion)}
	for _, run := range fingerprintRuns {
		got = append(got, fingerprint(t, run)+" "+run)
	}
	if released := readLines(t, releasedFile); released[0] == got[0] {
		for _, line := range released {
			if !slices.Contains(got, line) {
				t.Fatalf("%s is released, and no longer gives %q: raise simversion.Current", got[0], line)
			}
		}
	}
	if golden.Updating() {
		writeLines(t, fingerprintFile, got)
	}
	if want := readLines(t, fingerprintFile); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s\nIf that is intended, run: go test ./reckon/sim -run '^TestFingerprint$' -update",
			strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestVersionRisesAtMostOncePerRelease(t *testing.T) {
	var released int
	_, err := fmt.Sscanf(readLines(t, releasedFile)[0], "version %d", &released)
	require.NoError(t, err)
	if plan.SimVersion != released && plan.SimVersion != released+1 {
		t.Errorf("got version %d, want the released %d or the next", plan.SimVersion, released)
	}
}
