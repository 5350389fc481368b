package hunt

import (
	"strconv"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A NovelTry is one run of a hunt: its seed, and when its faults act where that is not as the plan says.
type NovelTry struct {
	Seed    uint64
	At, For time.Duration // both 0: as planned
}

// Varied reports whether the run differs from its seed's own.
func (t NovelTry) Varied() bool { return t.For > 0 }

// Flags returns the flags that make the run of the plan.
func (t NovelTry) Flags() plan.Flags {
	f := plan.Flags{"seed": {strconv.FormatUint(t.Seed, 10)}}
	if t.Varied() {
		f["fault-at"] = []string{t.At.String()}
		f["fault-for"] = []string{t.For.String()}
	}
	return f
}

// A Picker chooses the runs of a hunt. Every other one is a run that showed something new, varied: the same
// seed, so the same load and the same faults, at another time and for another length.
type Picker struct {
	seen    map[string]bool
	sources []source
}

// A source is a run that showed something new.
type source struct {
	NovelTry
	varied int // how often
}

// AddTraits adds what a run showed, and returns what of it is new.
func (p *Picker) AddTraits(t NovelTry, traits []string) (fresh []string) {
	if p.seen == nil {
		p.seen = map[string]bool{}
	}
	for _, trait := range traits {
		if !p.seen[trait] {
			p.seen[trait] = true
			fresh = append(fresh, trait)
		}
	}
	if len(fresh) > 0 {
		p.sources = append(p.sources, source{NovelTry: t})
	}
	return fresh
}

// Seen returns how many different things the runs have shown.
func (p *Picker) Seen() int { return len(p.seen) }

// Next returns run n of a hunt whose load lasts so long: that of seed n, or a variation. Of the sources it
// takes the one that was varied least, and of those the latest: what is new after many runs is rare.
func (p *Picker) Next(n uint64, load time.Duration) NovelTry {
	rng := seed.Stream(n, "hunt")
	if len(p.sources) == 0 || rng.IntN(2) == 0 {
		return NovelTry{Seed: n}
	}
	best := &p.sources[0]
	for i := range p.sources {
		if s := &p.sources[i]; s.varied <= best.varied {
			best = s
		}
	}
	best.varied++
	share := func(from, to float64) time.Duration {
		return time.Duration((from + (to-from)*rng.Float64()) * float64(load)).Round(10 * time.Millisecond)
	}
	return NovelTry{Seed: best.Seed, At: share(0.1, 0.5), For: share(0.2, 0.45)}
}
