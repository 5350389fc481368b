package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// spare is the host for copies of others.
const spare = "twin"

func (s Scenario) members() []string { return hosts("n", s.Cluster.Members) }
func (s Scenario) clients() []string { return hosts("c", max(1, s.Cluster.Clients)) }

func hosts(prefix string, n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprintf("%s%d", prefix, i+1))
	}
	return names
}

// links returns the matrix between all hosts.
func (s Scenario) links() (link.Matrix, error) {
	all, err := parseShape(s.Links.All)
	if err != nil {
		return nil, fmt.Errorf("links: all: %w", err)
	}
	m := link.Matrix{}
	names := append(append(s.members(), spare), s.clients()...)
	for _, a := range names {
		for _, b := range names {
			if a != b {
				m[link.Path{From: a, To: b}] = all
			}
		}
	}
	for p, spec := range s.Links.Paths {
		if _, ok := m[p]; !ok {
			return nil, fmt.Errorf("links: no path %s; hosts are %v", p, names)
		}
		if m[p], err = parseShape(spec); err != nil {
			return nil, fmt.Errorf("links: %s: %w", p, err)
		}
	}
	return m, nil
}

func parseShape(spec string) (link.Shape, error) {
	if spec == "" {
		return link.Shape{}, nil
	}
	return link.ParseShape(strings.Fields(spec))
}

func (c Cluster) options(members int) etcdmodel.Options {
	o := etcdmodel.Etcd(members, c.ElectionTimeout, c.PreVote)
	if c.SnapshotEvery > 0 {
		o.SnapshotCount = c.SnapshotEvery
		o.CatchUp = c.SnapshotKeep
	}
	o.Log.SegmentSize = c.Segment
	o.Defect = c.Defect
	return o
}

// World makes the scenario's world, in which nothing has happened yet.
func (s Scenario) World() (*world.World, error) {
	links, err := s.links()
	if err != nil {
		return nil, err
	}
	named, err := world.NamedStore(s.Cluster.System, s.Cluster.Options)
	if err != nil {
		return nil, err
	}
	o := s.Cluster.options(s.Cluster.Members)
	o.IDs = append(o.IDs, etcdmodel.Nobody) // until it is somebody's clone
	var refused error
	w, err := world.New(world.Config{
		Seed: s.Seed, Timing: disk.NVMe, Boot: s.Cluster.Boot, Shuffle: s.Cluster.Shuffle, Links: links,
		Nodes: s.members(), Clients: s.clients(), Spares: []string{spare}, OpTimeout: cmp.Or(s.Cluster.OpTimeout, time.Second), ElectionTimeout: o.ElectionTimeout,
		System: func(checker *invariant.Checker) node.System {
			switch {
			case named != nil:
				var system node.System
				system, refused = named.Simulate(reckon.Setting{Seed: s.Seed, Nodes: s.members(), Clients: s.clients(), ElectionTimeout: o.ElectionTimeout}, checker)
				return system
			case s.Cluster.System == "memory":
				return world.MemorySystem(s.Cluster.Lies)
			}
			o.Checker = checker
			return etcdmodel.System(o)
		},
	})
	return w, errors.Join(refused, err)
}
