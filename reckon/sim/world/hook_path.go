package world

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// pathHooks are those of paths: A>B is one direction, A<>B both.
var pathHooks = []Hook{
	{Name: "cut", Example: "n1<>rest cut", Doc: "lose all that is sent", paths: true, parse: none(overlay(link.Shape{Cut: true}))},
	{Name: "shape", Example: "n1>n2,n3 shape delay=50ms loss=5", Args: "PART=VALUE...", Doc: "degrade the paths further, as the links of real runs are: delay=50ms loss=5", paths: true, parse: shape},
	{Name: "hold", Example: "n1>n2 hold", Doc: "keep what is sent; undone, it goes on its way", paths: true, parse: none(hold)},
	{Name: "kept", Example: "n1>n2 kept", Doc: "show what is kept", Shows: true, paths: true, parse: none(kept)},
	{Name: "deliver", Example: "n1>n2 deliver 0", Args: "NUMBER", Doc: "deliver one that is kept, past all others; the oldest is 0", paths: true, parse: whole(0, deliver)},
	{Name: "reorder", Example: "n1>n2 reorder", Doc: "turn the order of what is kept around", paths: true, parse: none(reorder)},
	{Name: "ignore", Example: "n1>n2 ignore 2", Args: "NUMBER", Doc: "lose the next messages, so many", paths: true, parse: whole(1, ignore)},
	{Name: "false", Example: "n2>n1 false order-to-stand", Args: "MESSAGE", Doc: "deliver a message that its sender never sent", paths: true, parse: one(forge)},
}

// overlay lays the shape over each path.
func overlay(shape link.Shape) act {
	return func(s *scene) (func(), string, error) {
		m := link.Matrix{}
		for _, p := range s.paths {
			m[p] = shape
		}
		heal, err := s.Links.Degrade(context.Background(), m)
		return func() { _ = heal(context.Background()) }, "", err // a simulated fabric takes every shape that Degrade took
	}
}

func shape(args []string) (act, error) {
	if len(args) == 0 {
		return nil, errors.New("want PART=VALUE; parts are " + strings.Join(link.ShapeParts(), ", "))
	}
	s, err := link.ParseShape(args)
	return overlay(s), err
}

func hold(s *scene) (func(), string, error) {
	var releases []func()
	for _, p := range s.paths {
		release, err := s.Network.Hold(p)
		if err != nil {
			return nil, "", err
		}
		releases = append(releases, release)
	}
	return func() {
		for _, r := range releases {
			r()
		}
	}, "", nil
}

func kept(s *scene) (func(), string, error) {
	var all []string
	for _, p := range s.paths {
		for i, packet := range s.Network.Kept(p) {
			all = append(all, fmt.Sprintf("%s %d: %s", p, i, network.Describe(packet)))
		}
	}
	if len(all) == 0 {
		return nil, "nothing", nil
	}
	return nil, strings.Join(all, "\n"), nil
}

// along does something on every path that cannot be undone.
func along(do func(s *scene, p link.Path) error) act {
	return func(s *scene) (func(), string, error) {
		for _, p := range s.paths {
			if err := do(s, p); err != nil {
				return nil, "", err
			}
		}
		return nil, "", nil
	}
}

func deliver(i int) act {
	return along(func(s *scene, p link.Path) error {
		if !s.Network.DeliverNow(p, i) {
			return fmt.Errorf("%s keeps %d messages, counted from 0", p, len(s.Network.Kept(p)))
		}
		return nil
	})
}

func reorder(s *scene) (func(), string, error) {
	for _, p := range s.paths {
		s.Network.Reorder(p)
	}
	return nil, "", nil
}

func ignore(packets int) act {
	return along(func(s *scene, p link.Path) error { return s.Network.IgnoreNext(p, packets) })
}

// forge delivers a message that the system itself makes up.
func forge(kind string) (act, error) {
	if known := node.Forgeries(); !slices.Contains(known, kind) {
		return nil, flags.Suggest("message", kind, known)
	}
	return along(func(s *scene, p link.Path) error { return s.Forge(kind, p) }), nil
}
