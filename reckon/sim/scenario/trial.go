package scenario

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// A Trial is a scenario drawn at random from a seed: the size of the cluster, the links, how etcd
// is configured, and what is done to it. Zero fields are drawn or have a default.
type Trial struct {
	Seed       uint64
	Nodes      int // 3 or 5 are drawn
	Defect     etcdmodel.Defect
	Kinds      []Kind        // of injections; Honest where there are none
	Injections int           // from 4 to 24 are drawn
	Duration   time.Duration // of the load; 6 s
	Rate       float64       // operations a second; 100
}

// Draw draws the scenario. Numbers are round, for people who read it.
func (t Trial) Draw() Scenario {
	rng := seed.Stream(t.Seed, "trial")
	if t.Nodes == 0 {
		t.Nodes = 3 + 2*rng.IntN(2)
	}
	if t.Injections == 0 {
		t.Injections = 4 + rng.IntN(21)
	}
	if t.Duration == 0 {
		t.Duration = 6 * time.Second
	}
	if t.Rate == 0 {
		t.Rate = 100
	}
	if t.Kinds == nil {
		t.Kinds = survivableKinds()
	}
	c := Cluster{
		Members: t.Nodes, Clients: 2, ElectionTimeout: time.Duration(100+rng.IntN(400)) * time.Millisecond, PreVote: rng.IntN(2) == 0,
		SnapshotEvery: uint64(10 + rng.IntN(200)), Segment: 1 << (10 + rng.IntN(6)), Boot: time.Duration(1+rng.IntN(50)) * time.Millisecond,
		Shuffle: true, Defect: t.Defect,
	}
	c.SnapshotKeep = uint64(rng.IntN(int(c.SnapshotEvery)))
	half := time.Duration(rng.IntN(50)) * 100 * time.Microsecond
	s := Scenario{
		Seed: t.Seed, Cluster: c, Lasts: t.Duration,
		Links: Links{All: link.Shape{Delay: half + 50*time.Microsecond, Jitter: half}.Spec()},
		Load:  &Load{Rate: t.Rate, Writes: float64(30+rng.IntN(40)) / 100, Keys: 1 + rng.IntN(20)},
	}
	d := draw{seed.Stream(t.Seed, "strikes"), s.members(), t.Duration - t.Duration/6, c.ElectionTimeout}
	s.Timeline = d.injections(t.Kinds, t.Injections)
	return s
}

// Run plays the trial. The error is what it found, a Failure; the world is closed.
func (t Trial) Run() (*world.World, error) { return t.Draw().Run() }

// Run plays the scenario in a world of its own, which is closed. The error is what it found, a
// Failure, or what is wrong with the scenario; then there is no world.
func (s Scenario) Run() (*world.World, error) {
	w, err := s.World()
	if err != nil {
		return nil, err
	}
	defer w.Close()
	return w, s.Play(w)
}
