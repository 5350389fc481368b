package world

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// The code in hook*.go has the simulator's fault hooks as text: "n2 disk slow 100", "n1<>rest cut". Scenario files are
// written in it, and so is what people type at the prompt of a simulated cluster.
//
// A call is a subject, the name of a hook, and its arguments:
//
//	n2 kill                  one host
//	n1,n3 freeze             several
//	leader power-cut any     whoever leads when the call is made
//	nodes clock drift 1.1    all members
//	n1>n2 hold               what n1 sends to n2
//	n1<>rest cut             both directions between n1 and all other members
//
// Each hook is a row in one of the tables of this package: hook_node.go, hook_disk.go, hook_path.go.

// A Hook is one entry of the tables: what can be done to a host, or to paths.
type Hook struct {
	Name    string // "disk slow"
	Args    string // "FACTOR"
	Example string // "n2 disk slow 100"
	Doc     string
	// Shows: it shows something, and changes nothing.
	Shows bool
	// paths: its subject is paths, and not hosts.
	paths bool
	// parse reads the arguments, so that a mistake is found before anything runs.
	parse func(args []string) (act, error)
}

// Subject returns what the hook's subject looks like, for people.
func (h Hook) Subject() string {
	if h.paths {
		return "A>B"
	}
	return "HOST"
}

// An act is a call on its subject. undo is nil where there is nothing to undo. said is what was seen
// or done, for people; "" where the call itself says it.
type act func(s *scene) (undo func(), said string, err error)

// A scene is the world with the subject of a call.
type scene struct {
	*World
	nodes []*node.Node
	paths []link.Path
}

// Hooks lists all hooks: those of hosts, disks, clocks and memory first, then those of paths.
func Hooks() []Hook { return slices.Concat(nodeHooks, diskHooks, pathHooks) }

// A Call is a hook with its subject and arguments.
type Call struct {
	text    string
	hook    string
	subject subject
	act     act
}

// ParseCall reads a call. Its errors are one line and name what is allowed.
func ParseCall(text string) (Call, error) {
	words := strings.Fields(text)
	if len(words) < 2 {
		return Call{}, fmt.Errorf("%q: want SUBJECT HOOK ARGUMENTS, such as n2 disk slow 100", text)
	}
	who, err := parseSubject(words[0])
	if err != nil {
		return Call{}, fmt.Errorf("%q: %w", text, err)
	}
	f, args, err := find(words[1:], who.paths())
	if err != nil {
		return Call{}, fmt.Errorf("%q: %w", text, err)
	}
	do, err := f.parse(args)
	if err != nil {
		return Call{}, fmt.Errorf("%q: want %s %s: %w", text, words[0], strings.TrimSpace(f.Name+" "+f.Args), err)
	}
	return Call{strings.Join(words, " "), f.Name, who, do}, nil
}

// find returns the hook that the words name, and what follows the name.
func find(words []string, paths bool) (f Hook, args []string, err error) {
	var known []string
	for _, f := range Hooks() {
		if f.paths != paths {
			continue
		}
		known = append(known, f.Name)
		name := strings.Fields(f.Name)
		if len(words) >= len(name) && slices.Equal(words[:len(name)], name) {
			return f, words[len(name):], nil
		}
	}
	given := words[0]
	if slices.ContainsFunc(known, func(k string) bool { return strings.HasPrefix(k, given+" ") }) && len(words) > 1 {
		given += " " + words[1]
	}
	return f, nil, flags.Suggest("fault hook", given, known)
}

func (c Call) String() string { return c.text }

// Hook returns the name of the hook.
func (c Call) Hook() string { return c.hook }

// OfPaths reports whether the call's subject is paths, and not hosts.
func (c Call) OfPaths() bool { return c.subject.paths() }

// Subject returns the hosts that the call's subject stands for now, by name.
func (c Call) Subject(w *World) ([]string, error) {
	nodes, err := c.subject.nodes(w)
	var names []string
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	return names, err
}

// On returns the call with those hosts as its subject, in place of a role that may change hands. A
// call whose subject is paths stays as it is.
func (c Call) On(names []string) Call {
	if !c.subject.paths() {
		c.subject.from = names
	}
	return c
}

// errNobody means that a subject stands for no host now: nobody leads.
var errNobody = errors.New("nobody leads")

// Apply makes the call. undo may be called once, and is never nil.
func (c Call) Apply(w *World) (undo func(), said string, err error) {
	s := &scene{World: w}
	if c.subject.paths() {
		s.paths, err = c.subject.between(w)
	} else {
		s.nodes, err = c.subject.nodes(w)
	}
	if err == nil {
		undo, said, err = c.act(s)
	}
	if err != nil {
		return func() {}, "", fmt.Errorf("%s: %w", c.text, err)
	}
	if undo == nil {
		undo = func() {}
	}
	return undo, said, nil
}

// each applies the function to every host, and undoes it in the opposite order.
func each(f func(w *World, n *node.Node) (undo func(), err error)) act {
	return func(s *scene) (func(), string, error) {
		var undos []func()
		back := func() {
			for _, u := range slices.Backward(undos) {
				u()
			}
		}
		for _, n := range s.nodes {
			undo, err := f(s.World, n)
			if err != nil {
				back()
				return nil, "", fmt.Errorf("%s: %w", n.Name, err)
			}
			if undo != nil {
				undos = append(undos, undo)
			}
		}
		return back, "", nil
	}
}
