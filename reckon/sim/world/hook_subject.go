package world

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// Anybody stands for hosts that are not known yet, where only the words are checked.
const Anybody = nodes

// Roles that stand for hosts when a call is made.
const (
	leader = "leader" // whoever leads
	nodes  = "nodes"  // all members
	rest   = "rest"   // of a path: all members that are not at its other end
)

// A subject is who a call is about: hosts, or the paths between two groups of them.
type subject struct {
	from, to []string // names and roles; to only of paths
	both     bool     // both directions
}

func (s subject) paths() bool { return s.to != nil }

func parseSubject(word string) (s subject, err error) {
	from, to, paths := strings.Cut(word, ">")
	if paths {
		from, s.both = strings.CutSuffix(from, "<")
		if s.to, err = parseHosts(to, true); err != nil {
			return s, err
		}
	}
	s.from, err = parseHosts(from, paths)
	return s, err
}

func parseHosts(list string, paths bool) ([]string, error) {
	names := strings.Split(list, ",")
	for _, name := range names {
		if name == "" || name == rest && !paths {
			return nil, fmt.Errorf("host %q: want a host such as n1, a list of them, %s or %s", name, leader, nodes)
		}
	}
	return names, nil
}

// nodes returns the hosts that have a program, or could have one.
func (s subject) nodes(w *World) (all []*node.Node, err error) {
	names, err := resolve(w, s.from, nil)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		n := w.Node(name)
		if n == nil {
			return nil, fmt.Errorf("%s has no program and no disk; %s have", name, strings.Join(w.Config.Nodes, ", "))
		}
		all = append(all, n)
	}
	return all, nil
}

// between returns the paths.
func (s subject) between(w *World) (all []link.Path, err error) {
	from, err := resolve(w, s.from, s.to)
	if err != nil {
		return nil, err
	}
	to, err := resolve(w, s.to, from)
	if err != nil {
		return nil, err
	}
	for _, a := range from {
		for _, b := range to {
			p := link.Path{From: a, To: b}
			if a == b || slices.Contains(all, p) {
				continue
			}
			all = append(all, p)
			if s.both && !slices.Contains(all, p.Back()) {
				all = append(all, p.Back())
			}
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("no path leads from %s to %s", strings.Join(from, ","), strings.Join(to, ","))
	}
	return all, nil
}

// resolve returns the names of the hosts; other are those at the other end of the path.
func resolve(w *World, who, other []string) (names []string, err error) {
	for _, name := range who {
		switch name {
		case leader:
			l := w.Leader()
			if l == nil {
				return nil, errNobody
			}
			names = append(names, l.Name)
		case nodes:
			names = append(names, w.Config.Nodes...)
		case rest:
			far, err := resolve(w, slices.DeleteFunc(slices.Clone(other), func(o string) bool { return o == rest }), nil)
			if err != nil {
				return nil, err
			}
			for _, n := range w.Config.Nodes {
				if !slices.Contains(far, n) {
					names = append(names, n)
				}
			}
		default:
			if w.Network.Number(name) < 0 {
				return nil, fmt.Errorf("no host %q; members are %s, clients %s", name, strings.Join(w.Config.Nodes, ", "), strings.Join(w.Config.Clients, ", "))
			}
			names = append(names, name)
		}
	}
	return names, nil
}
