package plan

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

func setting(shape link.Shape, opTimeout, election time.Duration) reckon.Setting {
	path := link.Path{From: "c1", To: "n1"}
	return reckon.Setting{
		Nodes: []string{"n1", "n2", "n3"}, Links: link.Matrix{path: shape, path.Back(): shape},
		OpTimeout: opTimeout, ElectionTimeout: election,
	}
}

func TestTimeoutsCoverTheLinksWhateverTheLoadAccepts(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	upTo := func(d time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(d))) }
	for range 1000 {
		shape := link.Shape{Delay: upTo(time.Second), Jitter: upTo(time.Second), Rate: rng.Uint64N(3) * 100_000}
		election := upTo(10 * time.Second)
		got := TimeoutsOf(setting(shape, upTo(5*time.Second), election), 0)
		usual := TimeoutsOf(setting(shape, 5*time.Second, election), 0)
		if got != usual {
			t.Fatalf("%v with a short --op-timeout: got %+v, want %+v", shape, got, usual)
		}
		need := time.Second + 8*2*(shape.Delay+shape.Jitter) // three round trips to connect, and five to read
		if min(got.Probe, got.Poll, got.Preload, got.FinalRead, got.Transfer-election, got.Pass) < need {
			t.Fatalf("%v: got %+v, want at least %v each", shape, got, need)
		}
		if shape.Rate > 0 && got.Probe < need+8*96_000*time.Second/time.Duration(shape.Rate) {
			t.Fatalf("%v: got %v for a probe, want time for a full queue too", shape, got.Probe)
		}
		if got.FinalRead < max(got.Probe, got.Preload) { // the validity checks rely on that
			t.Fatalf("%v: got %+v, want the final reads to wait longest", shape, got)
		}
	}
}

func TestProbeTimeout(t *testing.T) {
	s := setting(link.Shape{Delay: 20 * time.Millisecond}, 5*time.Second, time.Second)
	if got := TimeoutsOf(s, 0).Probe; got != 2*time.Second {
		t.Errorf("on default links: got %v, want two election timeouts", got)
	}
	s.Shared = true
	s.Links = nil
	if got := TimeoutsOf(s, 0).Probe; got != 5*time.Second {
		t.Errorf("on unknown links: got %v, want 5s", got)
	}
}
