package grid

import (
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

type load struct {
	name, arguments string
	rate            float64
}

var loads = []load{
	{"star", "simple uniform --number-clients 3", 100},
	{"lossy WAN", "wan uniform --wan-regions washington-dc,frankfurt,dallas --link-loss 1", 30},
	{"pinned", "wan uniform --balance pinned", 30},
	{"12 clients", "simple uniform --number-clients 12", 30},
	{"low rate", "simple uniform --number-clients 3", 2},
	{"short timeout", "simple uniform --number-clients 3 --op-timeout 1s", 30},
	{"watch", "simple watch --number-clients 3", 30},
}

// A scenario is a schedule for a load of 24 s in which n1 leads, with what it must cause. Times are in seconds.
type scenario struct {
	faults           string
	all, one, writes float64 // the longest time without service for all clients, for c1, or for writes
	total            float64 // the sum of several such times
	stays            bool    // service does not return before the load ends
	latency          float64 // the least latency
	worsens          bool    // it is worse than the scenario before it
	servedWithin     float64 // if not 0, the cluster is healthy, and no client waits this long
}

var scenarios = []scenario{
	{servedWithin: 2},
	{faults: "leader target=n2 at=8s for=8s", servedWithin: 2},
	{faults: "leader at=8s for=8s", servedWithin: 5},
	{faults: "leader target=n1,n2 at=8s for=3s", all: 3},
	{faults: "leader target=n1,n2 at=8s for=8s", all: 8, worsens: true},
	{faults: "leader-only target=n1,n2 at=8s", all: 16, stays: true, worsens: true},
	{faults: "leader-only target=n1,n2 at=0s", all: 24, stays: true, worsens: true},
	{faults: "leader-only target=n1,n2 at=21s", all: 3, stays: true},
	{faults: "pause target=all at=8s for=8s", all: 8},
	{faults: "cut between=clients,nodes at=8s for=16s", all: 16, stays: true},
	{faults: "cut between=c1,nodes at=8s for=3s", one: 3},
	{faults: "cut between=c1,nodes at=8s for=8s", one: 8, worsens: true},
	{faults: "cut between=c1,nodes at=8s for=16s", one: 16, stays: true, worsens: true},
	{faults: "shape between=clients,nodes latency=1s at=8s for=16s", latency: 2},
	{faults: "shape between=clients,nodes latency=3s at=8s for=16s", latency: 6, worsens: true},
	{faults: "pause target=all at=8s for=2s every=4s", all: 2, total: 6},
	{faults: "pause target=all at=8s for=300ms every=600ms", total: 7},
	{faults: "stalled-disk target=all at=8s for=16s", writes: 16, stays: true},
}

// allowedPasses matches "LOAD: FAULTS: THRESHOLD" where the definitions of the measures explain the pass.
var allowedPasses = regexp.MustCompile(strings.Join([]string{
	// An outage needs ten operations, and this client sends one in 1.5 s.
	`low rate: cut between=c1.* for=3s: ((outage|part outage|client outage|downtime) < 2s|downtime during < [12]s)`,
	`low rate: cut between=c1.* for=16s: (outage|part outage|client outage|degraded) < 60s`,
	// These latencies leave out unanswered operations, and only one client is down.
	`watch: cut between=c1.* for=16s: (p99|p99 during|p99 writes|max) < [12]s`,
	`watch: cut between=c1.* for=8s: p99 writes < 2s`,
}, "|"))

// Lists of measures.
const (
	ofAllClients   = "ttr,outage of all clients,reads outage,writes outage"
	totals         = "downtime,downtime during"
	ofAnswered     = "p99,p99 during,max,p99 writes,p99{client=*}"
	withUnanswered = "p99 all,max all,p90 all{client=*} during"
	allTimes       = ofAllClients + "," + totals + "," + ofAnswered + "," + withUnanswered +
		",outage,part outage,client outage,degraded,member outage"
)

// limitsBetween returns thresholds on the measures, with limits from least to most seconds.
func limitsBetween(measures string, least, most float64) (all []string) {
	for m := range strings.SplitSeq(measures, ",") {
		for _, seconds := range []float64{1, 2, 5, 60} {
			if least <= seconds && seconds <= most {
				all = append(all, fmt.Sprintf("%s < %gs", m, seconds))
			}
		}
	}
	return all
}

var sharesOfOneClient = []string{"errors{client=*} < 10%", "good > 98%", "good{client=*} during > 80%"}

func (l load) sharesOfAllClients() []string {
	return []string{
		"errors < 2%", "errors during < 2%", "acknowledged > 98%",
		fmt.Sprintf("goodput during > %.2f", 0.95*l.rate), fmt.Sprintf("throughput > %.2f", 0.98*l.rate),
	}
}

// broken returns the thresholds that the scenario breaks, with a second to spare.
func (s scenario) broken(l load) []string {
	down := func(measures string, seconds float64) []string {
		if seconds > 0 && s.stays {
			seconds = math.Inf(1)
		}
		return limitsBetween(measures, 0, seconds-1)
	}
	anyPart := max(s.all, s.one, s.writes)
	all := slices.Concat(
		down(ofAllClients, s.all), down("client outage", max(s.all, s.one)), down("outage,part outage", anyPart),
		down(totals, max(anyPart, s.total)), limitsBetween("max all", 0, max(anyPart, s.latency)-1))
	if anyPart > 2 {
		all = append(all, down("degraded", anyPart)...)
	}
	if max(anyPart, s.latency) >= 6 {
		all = slices.Concat(all, limitsBetween(withUnanswered, 0, 2), sharesOfOneClient)
	}
	if max(s.all, s.latency) >= 6 {
		all = append(all, l.sharesOfAllClients()...)
	}
	if (s.stays && s.all > 0) || s.latency >= 6 {
		all = append(all, limitsBetween(ofAnswered, 0, 2)...)
	}
	return all
}

func (s scenario) thresholdsToMeet(l load) []string {
	if s.servedWithin == 0 || l.name == "low rate" || (l.name == "pinned" && s.faults != "") {
		return nil
	}
	return limitsBetween("outage,part outage,downtime", s.servedWithin, 60)
}

// run returns the results of all thresholds by their text.
func (s scenario) run(t *testing.T, l load) map[string]check.Result {
	thresholds := slices.Concat(limitsBetween(allTimes, 0, 60), sharesOfOneClient, l.sharesOfAllClients())
	held := map[string]check.Result{}
	for _, r := range s.simulate(t, l, thresholds).Thresholds {
		held[r.Name] = r
	}
	return held
}

func (s scenario) simulate(t *testing.T, l load, thresholds []string) results.Summary {
	args := []string{"none"}
	if s.faults != "" {
		args = []string{"--faults", s.faults}
	}
	for _, text := range thresholds {
		args = append(args, "--threshold="+text)
	}
	const line = "simulate etcd %s --rate %g --duration 24s --leader n1 --max-key 9 --slo 1s --seed 1"
	root := t.TempDir()
	reckon(t, root, fmt.Sprintf(line, l.arguments, l.rate), append(args, "--result-location=run")...)
	dir, err := results.Open(filepath.Join(root, "run"))
	require.NoError(t, err)
	summary, err := dir.ReadSummary()
	require.NoError(t, err)
	return summary
}

func TestThresholdsFollowTheFaults(t *testing.T) {
	testenv.NeedExhaustive(t, "test-grid")
	for _, l := range loads {
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			var previous map[string]check.Result
			for _, s := range scenarios {
				held := s.run(t, l)
				broken := s.broken(l)
				for text, r := range previous {
					if s.worsens && r.Verdict == check.Invalid {
						broken = append(broken, text)
					}
				}
				for _, text := range broken {
					name := l.name + ": " + s.faults + ": " + text
					r, ok := held[text]
					if assert.True(t, ok, "%v; want it missed or unknown", r) {
						assert.False(t, r.Verdict == check.Valid && !allowedPasses.MatchString(name),
							"%s: got %v, want it missed or unknown", name, r)
					}
				}
				for _, text := range s.thresholdsToMeet(l) {
					if r := held[text]; r.Verdict != check.Valid {
						t.Errorf("%s: %s: got %v, want it met", s.faults, text, r)
					}
				}
				previous = held
			}
		})
	}
}
