package scenario

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// What was counted is found again in the run's trace, in what raft logs, and in the record.
func TestCountsAreThoseOfTheTrace(t *testing.T) {
	var seen CoverageTally
	for seed := uint64(18); seed < 30; seed++ {
		s := Trial{Seed: seed, Duration: 2 * time.Second}.Draw()
		counted, got, err := s.RunWithCoverage()
		require.NoError(t, err)
		want, digest := recount(t, s)
		if counted.Loop.Digest() != digest {
			t.Errorf("seed %d: counting changes the run", seed)
		}
		if !maps.Equal(got, want) {
			t.Errorf("seed %d: %s", seed, difference(got, want))
		}
		seen.Add(got)
	}
	for _, item := range []CoverageItem{
		{CoverageSent, "MsgVoteResp, refused"}, {CoverageLost, "MsgApp"}, {CoverageTwice, "MsgHeartbeat"}, {CoverageStep, quorumLost}, {CoverageStep, deposed}, {CoverageStep, installed}, {CoverageStep, preElected},
	} {
		if seen.reached[item].Runs == 0 {
			t.Errorf("no seed has %v: the test says little", item)
		}
	}
}

func difference(got, want Coverage) string {
	var all []string
	for _, c := range []Coverage{got, want} {
		for item := range c {
			if line := fmt.Sprintf("%v: %d, want %d", item, got[item], want[item]); got[item] != want[item] && !slices.Contains(all, line) {
				all = append(all, line)
			}
		}
	}
	return strings.Join(all, "; ")
}

// recount plays the scenario again, and counts from texts for people.
func recount(t *testing.T, s Scenario) (c Coverage, digest uint64) {
	w, err := s.World()
	require.NoError(t, err)
	defer w.Close()
	c = Coverage{}
	w.Network.Tap(func(p network.Packet) {
		if kind := kindOf(network.Describe(p)); kind != "" && p.From < len(w.Nodes)+len(w.Spares) {
			c[CoverageItem{CoverageSent, kind}]++
		}
	})
	messages := TraceOf(w)
	var payloads []any // of the messages of the trace
	w.Network.OnTrip(func(trip network.Trip) {
		if trip.From != trip.To {
			payloads = append(payloads, trip.Payload)
		}
	})
	for _, n := range slices.Concat(w.Nodes, w.Spares) {
		n.OnLog(logged(n, c))
	}
	require.NoError(t, s.Play(w))
	arrivals := map[any]int{}
	for i, m := range messages.Messages {
		kind := kindOf(m.What)
		switch {
		case kind == "" || slices.Contains(w.Config.Clients, m.From):
		case m.Lost:
			c[CoverageItem{CoverageLost, kind}]++
		default:
			if arrivals[payloads[i]]++; arrivals[payloads[i]] > 1 {
				c[CoverageItem{CoverageTwice, kind}]++
			}
		}
	}
	overlaps(t, w.History.Events, c)
	return c, w.Loop.Digest()
}

var detail = regexp.MustCompile(`( \d+| after \d+| \(term \d+\))+$`)

// kindOf returns raft's name of a message that is described for people, "" for what no raft sent.
func kindOf(text string) string {
	text, no := strings.CutPrefix(detail.ReplaceAllString(text, ""), "no: ")
	kind := map[string]string{
		"append": "MsgApp", "commit": "MsgApp", "has": "MsgAppResp", "appended": "MsgAppResp", "heartbeat": "MsgHeartbeat", "heartbeat heard": "MsgHeartbeatResp",
		"vote for me": "MsgVote", "vote": "MsgVoteResp", "would you vote for me": "MsgPreVote", "would vote": "MsgPreVoteResp",
		"snapshot": "MsgSnap", "propose": "MsgProp", "read": "MsgReadIndex", "readable": "MsgReadIndexResp",
	}[text]
	if no {
		kind += ", refused"
	}
	return kind
}

var became = regexp.MustCompile(`became (\S+) at term`)

// logged counts raft's steps by the lines that it logs.
func logged(n *node.Node, c Coverage) func(string) {
	start := 0
	state := ""
	before := ""
	return func(line string) {
		defer func() { before = line }()
		if strings.Contains(line, "] restored snapshot [") && strings.Contains(line, "lastindex") {
			c[CoverageItem{CoverageStep, installed}]++
		}
		m := became.FindStringSubmatch(line)
		if m == nil {
			return
		}
		was := state
		state = m[1]
		if start != n.Starts() {
			start = n.Starts()
			return
		}
		switch step := was + " to " + state; {
		case was == state && state != "candidate":
		case was == state:
			c[CoverageItem{CoverageStep, again}]++
		case was == "leader" && strings.Contains(before, "stepped down"):
			c[CoverageItem{CoverageStep, quorumLost}]++
		case was == "leader":
			c[CoverageItem{CoverageStep, deposed}]++
		default:
			c[CoverageItem{CoverageStep, step}]++
		}
	}
}

// overlaps counts injections, and compares each with every other.
func overlaps(t *testing.T, events []history.Event, c Coverage) {
	type injection struct {
		kind     Kind
		from, to int // by the order of events
	}
	var all []injection
	for i, e := range events {
		if e.Kind != history.Injected {
			continue
		}
		call, err := world.ParseCall(e.Subject)
		require.NoError(t, err)
		number, _ := e.InjectionNumber()
		healed := slices.IndexFunc(events, func(h history.Event) bool {
			n, _ := h.InjectionNumber()
			return h.Kind == history.Healed && n == number
		})
		if healed < 0 {
			healed = len(events)
		}
		all = append(all, injection{KindOf(call), i, healed})
		c[CoverageItem{CoverageInjection, string(KindOf(call))}]++
		name := strings.Fields(e.Subject)[1]
		if name == "disk" || name == "clock" {
			name += " " + strings.Fields(e.Subject)[2]
		}
		c[CoverageItem{CoverageCall, name}]++
	}
	for i, a := range all {
		for _, b := range all[i+1:] {
			if b.from < a.to {
				names := []string{string(a.kind), string(b.kind)}
				slices.Sort(names)
				c[CoverageItem{CoveragePair, strings.Join(names, " + ")}]++
			}
		}
	}
}

// What is left out is named as never reached, and nothing else of its kind is.
func TestGapsAreNamed(t *testing.T) {
	var tally CoverageTally
	for seed := range uint64(8) {
		kinds := slices.DeleteFunc(survivableKinds(), func(k Kind) bool { return k == Freeze })
		s := Trial{Seed: seed, Kinds: kinds, Injections: 60, Duration: 2 * time.Second}.Draw()
		s.Cluster.PreVote = false
		_, reached, err := s.RunWithCoverage()
		require.NoError(t, err)
		tally.Add(reached)
	}
	if got, want := tally.Never(CoverageInjection), []string{"freeze", "twin", "swap-disks"}; !slices.Equal(got, want) {
		t.Errorf("injections never reached: %v, want %v", got, want)
	}
	for _, step := range []string{toPreCandidate, preElected, preRefused} {
		if !slices.Contains(tally.Never(CoverageStep), step) {
			t.Errorf("without pre-vote, %q was reached", step)
		}
	}
	got := tally.Never(CoverageStep)
	assert.NotContains(t, got, elected, "nobody was elected")
	assert.NotContains(t, got, toCandidate, "nobody was elected")
	var out strings.Builder
	tally.Print(&out)
	for _, want := range []string{"faults: freeze; twin; swap-disks\n", "messages sent: MsgPreVote; ", "of 8 seeds"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, out.String())
		}
	}
	if strings.Contains(out.String(), "freeze + ") {
		t.Errorf("pairs with a kind that was never injected are named:\n%s", out.String())
	}
}

// Two injections overlap where one begins before the other ends.
func TestPairs(t *testing.T) {
	s := Trial{Seed: 1, Nodes: 3, Duration: 2 * time.Second}.Draw()
	s.Timeline = []Entry{
		{At: 100 * time.Millisecond, For: 300 * time.Millisecond, Do: "n1 freeze"},
		{At: 300 * time.Millisecond, For: 300 * time.Millisecond, Do: "n2 disk slow 10"},
		{At: 500 * time.Millisecond, For: 300 * time.Millisecond, Do: "n3 replay"},
		{At: time.Second, For: 300 * time.Millisecond, Do: "n1>n2 hold"}, // no kind of injection
	}
	_, got, err := s.RunWithCoverage()
	require.NoError(t, err)
	want := Coverage{
		{CoveragePair, "freeze + slow-disk"}: 1, {CoveragePair, "replay + slow-disk"}: 1, {CoverageInjection, "freeze"}: 1, {CoverageInjection, "slow-disk"}: 1, {CoverageInjection, "replay"}: 1,
		{CoverageCall, "freeze"}: 1, {CoverageCall, "disk slow"}: 1, {CoverageCall, "replay"}: 1, {CoverageCall, "hold"}: 1,
	}
	maps.DeleteFunc(got, func(i CoverageItem, _ int) bool {
		return !slices.Contains([]CoverageGroup{CoveragePair, CoverageInjection, CoverageCall}, i.Group)
	})
	if !maps.Equal(got, want) {
		t.Error(difference(got, want))
	}
}
