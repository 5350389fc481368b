package core

import (
	"flag"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var (
	worlds = flag.Int("worlds", 25, "seeds of each simulated scenario")
	first  = flag.Int("first", 0, "the first seed of each simulated scenario")
)

func usual() spec {
	return spec{nodes: 3, length: 10 * time.Second, keys: 6, rate: 40 * time.Millisecond, deletes: 0.4, loss: 0.1, dup: 0.1, config: Config{Symbols: 64}}
}

// scenarios are the worlds in which members must keep their guarantees.
var scenarios = []struct {
	name string
	spec func(*spec)
}{
	{"lossy", func(*spec) {}},
	{"crashes", func(s *spec) { s.crashes = true }},
	{"cuts", func(s *spec) { s.cuts = true }},
	{"five, crashes and cuts", func(s *spec) {
		s.nodes = 5
		s.crashes = true
		s.cuts = true
	}},
	{"jumps", func(s *spec) {
		s.jumps = true
		s.crashes = true
		s.cuts = true
	}},
	{"rollbacks", func(s *spec) {
		s.rollbacks = true
		s.crashes = true
	}},
	{"everything", func(s *spec) {
		s.nodes = 4
		s.rollbacks = true
		s.crashes = true
		s.cuts = true
		s.jumps = true
	}},
	{"sleeper", func(s *spec) {
		s.sleepers = true
		s.keys = 10
		s.deletes = 0.6
	}},
	{"slow disks", func(s *spec) {
		s.crashes = true
		s.slowDisk = true
		s.deletes = 0.5
	}},
	{"slow disks of two", func(s *spec) {
		s.nodes = 2
		s.keys = 100
		s.crashes = true
		s.slowDisk = true
		s.deletes = 0.5
	}},
	{"full disks", func(s *spec) {
		s.crashes = true
		s.cuts = true
		s.fullDisk = true
	}},
	{"reset clocks", func(s *spec) {
		s.crashes = true
		s.cuts = true
		s.resets = true
	}},
	{"reset clocks, full disks", func(s *spec) {
		s.crashes = true
		s.cuts = true
		s.resets = true
		s.fullDisk = true
	}},
	{"reset clocks of two", func(s *spec) {
		s.nodes = 2
		s.crashes = true
		s.cuts = true
		s.resets = true
	}},
	{"reset clocks of five", func(s *spec) {
		s.nodes = 5
		s.crashes = true
		s.cuts = true
		s.resets = true
	}},
	{"majority", func(s *spec) {
		s.crashes = true
		s.cuts = true
		s.config.Ack = AckMajority
	}},
	{"range", func(s *spec) {
		s.crashes = true
		s.cuts = true
		s.config.Method = "range"
	}},
	{"merkle", func(s *spec) { s.config.Method = "merkle" }},
	{"full", func(s *spec) {
		s.crashes = true
		s.cuts = true
		s.config.Method = "full"
	}},
	{"tiny sketch", func(s *spec) {
		s.cuts = true
		s.keys = 60
		s.config.Symbols = 4
	}},
}

// TestWorlds: whatever happens, the members agree once it is over, hold all that was acknowledged,
// and nothing that was deleted, and keep no tombstone.
func TestWorlds(t *testing.T) {
	for _, c := range scenarios {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			n := *worlds
			if testing.Short() {
				n /= 8
			}
			if c.name == "merkle" {
				n = max(n/10, 1) // its tree is large
			}
			for seed := *first; seed < *first+n; seed++ {
				s := usual()
				c.spec(&s)
				err := newWorld(uint64(seed), s).live()
				require.NoError(t, err, "seed %d", seed)
			}
		})
	}
}

// TestDefectsAreCaught: each defect of the original, and each of a design that is simpler than it
// may be, violates a guarantee in some world of the scenario that is named, and the judge says so.
func TestDefectsAreCaught(t *testing.T) {
	scenario := map[Defect]string{
		ArrivalOrder: "lossy", ForgetLog: "crashes", NoTimer: "cuts", FailedIsDone: "cuts", NoTimeout: "lossy", NeverCollect: "lossy",
		OneStampASecond: "lossy", FixedGrace: "sleeper", VolatileAcks: "slow disks of two", AckFirst: "crashes",
		WallClockStamps: "jumps",
	}
	// Seeds that catch rare defects are tried first. If the code changes, others will.
	from := map[Defect]int{AckFirst: 10, VolatileAcks: 40}
	const seeds = 2000
	for _, d := range Defects {
		if d == TrustOldDisk {
			continue // in too few worlds is nothing written afterwards: TestOldDisk has one
		}
		t.Run(string(d), func(t *testing.T) {
			t.Parallel()
			for _, c := range scenarios {
				if c.name != scenario[d] {
					continue
				}
				for i := range seeds {
					seed := (from[d] + i) % seeds
					s := usual()
					c.spec(&s)
					s.config.Defect = d
					if err := newWorld(uint64(seed), s).live(); err != nil {
						t.Logf("seed %d: %.200s", seed, err)
						return
					}
				}
			}
			t.Errorf("%d worlds of %q did not catch it", seeds, scenario[d])
		})
	}
}
