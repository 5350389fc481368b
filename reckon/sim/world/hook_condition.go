package world

import (
	"errors"
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// A Condition is something that holds of a world or not: "n2 leads", "n1,n3 match". It never holds
// of a leader where there is none.
type Condition struct {
	text    string
	subject subject
	holds   func(w *World, all []*node.Node) error
}

// A predicate is what can hold of hosts.
type predicate struct {
	Name, Doc string
	holds     func(w *World, n *node.Node) bool
	together  func(w *World, all []*node.Node) error // of all hosts together, where holds is nil
}

var predicates = []predicate{
	{Name: "leads", Doc: "it leads", holds: func(_ *World, n *node.Node) bool { m := Member(n); return m != nil && m.Status().Leads }},
	{Name: "serves", Doc: "it knows a leader, or leads", holds: func(_ *World, n *node.Node) bool { m := Member(n); return m != nil && m.Status().Serves }},
	{Name: "runs", Doc: "its program runs", holds: func(_ *World, n *node.Node) bool { return n.State() == node.Running }},
	{Name: "stopped", Doc: "its program does not run", holds: func(_ *World, n *node.Node) bool { return n.State() != node.Running }},
	{Name: "writes", Doc: "its disk holds something that no sync has put on the medium", holds: writes},
	{Name: "match", Doc: "the logs on their disks have the same committed entries, as far as all reach", together: match},
}

func writes(_ *World, n *node.Node) bool {
	bytes, names := n.Disk.Unsynced()
	return n.State() == node.Running && bytes+names > 0
}

func match(w *World, all []*node.Node) error {
	if len(all) < 2 {
		return errors.New("one disk matches itself: want several hosts")
	}
	for _, n := range all[1:] {
		if err := w.Differ(all[0], n); err != nil {
			return fmt.Errorf("%s and %s differ: %w", all[0].Name, n.Name, err)
		}
	}
	return nil
}

// ParseCondition reads a condition.
func ParseCondition(text string) (Condition, error) {
	words := strings.Fields(text)
	if len(words) != 2 {
		return Condition{}, fmt.Errorf("%q: want HOSTS PREDICATE, such as n2 leads", text)
	}
	who, err := parseSubject(words[0])
	if err == nil && who.paths() {
		err = errors.New("want hosts, and not paths")
	}
	if err != nil {
		return Condition{}, fmt.Errorf("%q: %w", text, err)
	}
	var known []string
	for _, p := range predicates {
		if p.Name == words[1] {
			return Condition{strings.Join(words, " "), who, p.all}, nil
		}
		known = append(known, p.Name)
	}
	return Condition{}, fmt.Errorf("%q: %w", text, flags.Suggest("predicate", words[1], known))
}

// all returns why the predicate does not hold of all of the hosts.
func (p predicate) all(w *World, hosts []*node.Node) error {
	if p.together != nil {
		return p.together(w, hosts)
	}
	for _, n := range hosts {
		if !p.holds(w, n) {
			return fmt.Errorf("%s does not: %s", n.Name, p.Doc)
		}
	}
	return nil
}

func (c Condition) String() string { return c.text }

// Holds returns nil where the condition holds, and else why it does not.
func (c Condition) Holds(w *World) error {
	hosts, err := c.subject.nodes(w)
	if err != nil {
		return err
	}
	return c.holds(w, hosts)
}
