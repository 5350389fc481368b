package sweep

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

var healthySeeds = flag.Int("seeds", 40, "how many runs of a healthy etcd are drawn")

// drawHealthy draws a short run under a light load that etcd must pass. Half of the numbers are an end of their range.
func drawHealthy(seed int) (line string, canSimulate bool) {
	rng := rand.New(rand.NewPCG(uint64(seed), 0))
	between := func(low, high int) int {
		if rng.IntN(2) == 0 {
			return low + rng.IntN(2)*(high-low)
		}
		return low + rng.IntN(high-low+1)
	}
	const duration = 6000 // all times are in milliseconds
	nodes := 1 + 2*rng.IntN(3)
	delay := between(0, 400)
	jitter := between(0, delay/10)
	trip := 2 * (delay + jitter)
	// On short links, the lower ends are what a shared machine can keep.
	election := (between(max(500, 2*trip), 2500) + 9) / 10 * 10
	opTimeout := between(max(200, 3*trip), 6000)
	workload := "uniform"
	fault := "none"
	flags := fmt.Sprintf("--seed=%d --duration=%dms --max-key=9 --number-nodes=%d --link-latency=%dms "+
		"--link-jitter=%dms --failure-timeout=%dms --op-timeout=%dms",
		seed, duration, nodes, delay, jitter, election, opTimeout)
	if nodes > 1 && rng.IntN(3) > 0 {
		at := between(0, duration-500)
		fault = "kill-n"
		flags += fmt.Sprintf(" --fault-target=follower --fault-at=%dms --fault-for=%dms", at, between(500, duration-at))
	}
	var realOnly []string
	closedLoop := rng.IntN(3) == 0
	if closedLoop {
		realOnly = append(realOnly, fmt.Sprint("--arrival-process=closed --in-flight=", between(1, 5)))
	} else {
		flags += fmt.Sprint(" --rate=", between(5, 30))
	}
	switch tls := rng.IntN(3) == 0; {
	case tls && delay > 300: // the plan refuses this for clients, whose handshake would time out
		realOnly = append(realOnly, "--tls=peers")
	case tls:
		realOnly = append(realOnly, "--tls=all")
	}
	switch rng.IntN(4) { // workers cannot authenticate
	case 0:
		realOnly = append(realOnly, "--auth=true")
	case 1:
		if !closedLoop { // that takes only one workload
			workload += ",kibishii"
		}
	}
	if rng.IntN(5) == 0 {
		flags += " --write-ratio=0"
	}
	// A TLS handshake does not fit a lower MTU, so that run would not start.
	if rng.IntN(3) == 0 && !strings.Contains(strings.Join(realOnly, " "), "--tls") {
		flags += fmt.Sprint(" --link-mtu=", between(1280, 1499))
	}
	line = strings.Join(append([]string{workload, fault, "simple", flags}, realOnly...), " ")
	return line, realOnly == nil && workload == "uniform"
}

// expectHealthy expects a valid run whose killed node returned, and whose rates agree with its operations. Only an
// MTU may keep a node from catching up.
func expectHealthy(t *testing.T, h *history.History, s results.Summary) {
	t.Helper()
	if s.Unsettled != nil && strings.Contains(s.Answer, "above their MTU") {
		expectOnlyRecoveryUnknown(t, s)
		return
	}
	if s.Verdict != results.StatusValid {
		t.Fatalf("got %s\n%q\n%v\nwant a valid run", s.Answer, s.Inconclusive, s.Checks)
	}
	if returned := s.Rejoin != nil && !s.Rejoin.Censored; returned != (s.FaultFrom != nil) {
		t.Errorf("got rejoin %+v after %d kills", s.Rejoin, len(s.Injections))
	}
	start, _ := h.PhaseStart("load")
	expectRate := func(name string, rate *float64, from, to float64) {
		if rate == nil {
			return
		}
		var within, touching float64
		for _, o := range h.In(history.Load) {
			due := (o.Due - start).Seconds()
			end := (o.Return - start).Seconds()
			if o.Outcome == history.OK && due > from && end < to {
				within++
			}
			if due <= to && end >= from && (o.Outcome == history.OK || end >= to) {
				touching++
			}
		}
		got := math.Round(*rate * (to - from))
		assert.GreaterOrEqual(t, got, within, name)
		assert.LessOrEqual(t, got, touching, name)
		assert.GreaterOrEqual(t, to-from, 0.02, name)
	}
	injectedAt := s.LoadEnd
	healed := s.LoadEnd
	if s.FaultFrom != nil {
		injectedAt = min(injectedAt, *s.FaultFrom)
		healed = min(healed, *s.FaultTo)
	}
	expectRate("throughput", &s.Throughput.OK, 0, s.LoadEnd)
	expectRate("peak", s.Throughput.Peak, 0, injectedAt)
	expectRate("before", s.Throughput.Before, 0, injectedAt)
	expectRate("during", s.Throughput.During, injectedAt, healed)
	expectRate("after", s.Throughput.After, healed, s.LoadEnd)
}

func expectOnlyRecoveryUnknown(t *testing.T, s results.Summary) {
	t.Helper()
	isOpen := func(c check.Result) bool { return c.Verdict != check.Valid && c.Name != "recovers" }
	assert.Equal(t, results.StatusUnknown, s.Verdict,
		"got %s\n%q\n%v\nwant that only recovers is unknown", s.Answer, s.Inconclusive, s.Checks)
	assert.False(t, slices.ContainsFunc(s.Checks, isOpen),
		"got %s\n%q\n%v\nwant that only recovers is unknown", s.Answer, s.Inconclusive, s.Checks)
	assert.Empty(t, s.Inconclusive,
		"got %s\n%q\n%v\nwant that only recovers is unknown", s.Answer, s.Inconclusive, s.Checks)
}

const behindMTU = "uniform detach-follower simple --link-mtu=1400 --balance=pinned --number-clients=2 --max-key=9 " +
	"--duration=9s --seed="

func TestANodeThatTheMTUHoldsBackIsNotBlamed(t *testing.T) {
	for seed := range 3 {
		p, h := simulateLine(t, fmt.Sprint(behindMTU, seed))
		s := summarise(t, p, h)
		expectOnlyRecoveryUnknown(t, s)
		if !strings.Contains(s.Answer, "above their MTU") {
			t.Errorf("got the headline %q, want the MTU in it", s.Answer)
		}
		loseWrite(h)
		if s := summarise(t, p, h); s.Verdict != results.StatusInvalid {
			t.Errorf("the store loses a write: got %s", s.Answer)
		}
	}
}

func TestANodeThatIsStuckBehindAnMTUIsInvalid(t *testing.T) {
	p := simulatedPlan(t, row{behindMTU + "1"})
	h := simulateFrozen(t, p, 2, func(h *history.History) bool {
		_, isSettling := h.PhaseStart("settle")
		return isSettling
	})
	if s := summarise(t, p, h); s.Verdict != results.StatusInvalid {
		t.Errorf("got %s, want an invalid run", s.Answer)
	}
}

func TestHealthySimulated(t *testing.T) {
	for seed := 1; seed <= *healthySeeds; seed++ {
		if line, canSimulate := drawHealthy(seed); canSimulate {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Log(line)
				p, h := simulateLine(t, line)
				expectHealthy(t, h, summarise(t, p, h))
			})
		}
	}
}

func TestHealthyReal(t *testing.T) {
	testenv.NeedExhaustive(t, "test-healthy")
	starved := 0
	for seed := 1; seed <= *healthySeeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			line, _ := drawHealthy(seed)
			t.Log(line)
			location, s := runReal(t, row{line})
			if s.TooBusy {
				starved++
				t.Skipf("the machine starved the run: %q", s.Inconclusive)
			}
			dir, err := results.Open(location)
			require.NoError(t, err)
			h, _, err := dir.History()
			require.NoError(t, err)
			expectHealthy(t, h, s)
		})
	}
	if 4*starved > *healthySeeds {
		t.Errorf("the machine starved %d of %d runs, want at most a quarter", starved, *healthySeeds)
	}
}
