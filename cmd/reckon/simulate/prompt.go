package simulate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/runner"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// errGo lets time go on.
var errGo = errors.New("time goes on")

// called is a fault hook that was called at the prompt, and can be undone.
type called struct {
	call world.Call
	undo func()
}

// commands are those that the prompt of a simulated cluster has besides those of a real one.
func (d *debugger) commands() []cli.PromptCommand {
	return []cli.PromptCommand{
		{Name: "step", Args: "[EVENTS|TIME]", Doc: "let one event happen, or so many, or let so much time pass", Most: 1, Run: d.step},
		{Name: "next", Args: "HOST", Doc: "run up to the next event of that host", Least: 1, Most: 1, Run: d.next},
		{Name: "until", Args: "HOSTS PREDICATE", Doc: "run until it holds: until n2 leads", Least: 2, Most: 2, Run: d.until},
		{Name: "back", Args: "[EVENTS|TIME]", Doc: "go back by one event, or so many, or so much time", Most: 1, Run: d.back},
		{Name: "continue", Doc: "run to the end, or to a failure", Run: func(context.Context, []string) error { d.due = never; return errGo }},
		{Name: "state", Doc: "every node, disk, path and client", Run: func(context.Context, []string) error { d.cluster.Describe(d.out); return nil }},
		{Name: "flight", Doc: "the messages that are under way, or kept", Run: d.flight},
		{Name: "log", Args: "NODE [LINES]", Doc: "the last lines of what its program logged", Least: 1, Most: 2, Run: d.log},
		{Name: "hooks", Doc: "all fault hooks, each called as SUBJECT HOOK ARGUMENTS", Run: d.listHooks},
		{Name: "eval", Args: "SUBJECT HOOK ARGUMENTS...", Doc: "call a fault hook; eval may be left out", Least: 1, Most: cli.Rest, Run: func(_ context.Context, args []string) error { return d.eval(args[0]) }},
		{Name: "undo", Args: "[NUMBER]", Doc: "undo the last call of a fault hook, or that one; calls lists them", Most: 1, Run: d.undo},
		{Name: "calls", Doc: "the calls of fault hooks that are in effect", Run: d.listCalls},
		{Name: "save", Args: "DIRECTORY", Doc: "leave what is recorded so far, and how to come back here, for somebody else", Least: 1, Most: 1, Run: d.save},
	}
}

func never(loop.Event) bool { return false }

// acts reports whether the line may change the world, and so must be done again where time comes by
// again.
func acts(line string) bool {
	word, _, _ := strings.Cut(strings.TrimSpace(line), " ")
	return !slices.Contains([]string{
		"", "#", "state", "flight", "log", "hooks", "calls", "save", "status", "nodes", "links", "help", "ready",
	}, word)
}

// distance reads a number of events, or a time; one event where there is none.
func distance(args []string) (events uint64, length time.Duration, err error) {
	if len(args) == 0 {
		return 1, 0, nil
	}
	if n, err := strconv.ParseUint(args[0], 10, 64); err == nil && n > 0 {
		return n, 0, nil
	}
	if d, err := time.ParseDuration(args[0]); err == nil && d > 0 {
		return 0, d, nil
	}
	return 0, 0, fmt.Errorf("%s: want a number of events, or a time such as 100ms", args[0])
}

func (d *debugger) step(_ context.Context, args []string) error {
	events, length, err := distance(args)
	if err != nil {
		return err
	}
	from := d.now
	d.due = func(e loop.Event) bool {
		if events > 0 {
			return e.Step >= from.Step+events
		}
		return e.At >= from.At+length
	}
	return errGo
}

func (d *debugger) next(_ context.Context, args []string) error {
	host := d.cluster.Network.Number(args[0])
	if host < 0 {
		return fmt.Errorf("no host %q", args[0])
	}
	d.due = func(e loop.Event) bool { return e.Subject == host }
	return errGo
}

func (d *debugger) until(_ context.Context, args []string) error {
	c, err := world.ParseCondition(strings.Join(args, " "))
	if err != nil {
		return err
	}
	d.due = func(loop.Event) bool { return c.Holds(d.cluster.World) == nil }
	return errGo
}

// back simulates again from the beginning, up to there.
func (d *debugger) back(_ context.Context, args []string) error {
	events, length, err := distance(args)
	if err != nil {
		return err
	}
	from := d.now
	if events >= from.Step || length >= from.At {
		return fmt.Errorf("this is event %d, at %v", from.Step, from.At)
	}
	d.due = func(e loop.Event) bool {
		if events > 0 {
			return e.Step >= from.Step-events
		}
		return e.At >= from.At-length
	}
	d.again = true
	d.cluster.Loop.Fail(errBack)
	return errGo
}

func (d *debugger) flight(context.Context, []string) error {
	w := cli.Table(d.out)
	for _, t := range d.cluster.Network.PendingPackets() {
		lost := ""
		if t.Lost {
			lost = "lost: the path was cut"
		}
		fmt.Fprintf(w, "%s>%s\t%s\tarrives in %v\t%s\n", d.host(t.From), d.host(t.To), network.Describe(t.Packet), t.Ended-d.cluster.Loop.Now(), lost)
	}
	return w.Flush()
}

func (d *debugger) host(i int) string { return d.cluster.Network.Host(i) }

func (d *debugger) log(_ context.Context, args []string) error {
	lines := 20
	if len(args) == 2 {
		var err error
		if lines, err = strconv.Atoi(args[1]); err != nil || lines < 1 {
			return fmt.Errorf("%s: want a number of lines", args[1])
		}
	}
	if d.cluster.Node(args[0]) == nil {
		return fmt.Errorf("no node %q; there are %s", args[0], strings.Join(d.cluster.Config.Nodes, ", "))
	}
	all := d.logs[args[0]]
	for _, line := range all[max(0, len(all)-lines):] {
		fmt.Fprintln(d.out, line)
	}
	return nil
}

func (d *debugger) listHooks(context.Context, []string) error {
	w := cli.Table(d.out)
	for _, f := range world.Hooks() {
		fmt.Fprintf(w, "%s %s\t%s\n", f.Subject(), strings.TrimSpace(f.Name+" "+f.Args), f.Doc)
	}
	return w.Flush()
}

// atHost takes lines that begin with a host or a path.
func (d *debugger) atHost(_ context.Context, first, rest string) (bool, error) {
	if !d.isHookSubject(first) {
		return false, nil
	}
	return true, d.eval(first + " " + rest)
}

// isHookSubject reports whether the word can be the subject of a fault hook.
func (d *debugger) isHookSubject(word string) bool {
	return d.cluster.Network.Number(word) >= 0 || strings.ContainsAny(word, ">,") || word == "leader"
}

// complete completes the names of fault hooks, and leaves other lines to the function.
func (d *debugger) complete(others func([]string, string) []string) func([]string, string) []string {
	return func(before []string, last string) (all []string) {
		if !d.isHookSubject(before[0]) {
			return others(before, last)
		}
		for _, f := range world.Hooks() {
			words := strings.Fields(f.Name)
			if len(words) >= len(before) && slices.Equal(words[:len(before)-1], before[1:]) {
				all = append(all, words[len(before)-1])
			}
		}
		slices.Sort(all)
		return slices.Compact(all)
	}
}

func (d *debugger) eval(text string) error {
	c, err := world.ParseCall(text)
	if err != nil {
		return err
	}
	undo, said, err := c.Apply(d.cluster.World)
	if err != nil {
		return err
	}
	if said != "" {
		fmt.Fprintln(d.out, said)
		return nil
	}
	d.calls = append(d.calls, called{c, undo})
	fmt.Fprintf(d.out, "%d: %v\n", len(d.calls), c)
	return nil
}

func (d *debugger) undo(_ context.Context, args []string) error {
	i := len(d.calls)
	if len(args) == 1 {
		i, _ = strconv.Atoi(args[0]) // 0 is refused below
	}
	if i < 1 || i > len(d.calls) || d.calls[i-1].undo == nil {
		return errors.New("no such call is in effect; calls lists them")
	}
	d.calls[i-1].undo()
	d.calls[i-1].undo = nil
	for len(d.calls) > 0 && d.calls[len(d.calls)-1].undo == nil {
		d.calls = d.calls[:len(d.calls)-1]
	}
	return nil
}

func (d *debugger) listCalls(context.Context, []string) error {
	for i, c := range d.calls {
		if c.undo != nil {
			fmt.Fprintf(d.out, "%d: %v\n", i+1, c.call)
		}
	}
	return nil
}

// save leaves the record so far, the state, and the lines that were typed: a script that leads here.
func (d *debugger) save(_ context.Context, args []string) error {
	if err := d.subject.save(d.cluster, args[0]); err != nil {
		return err
	}
	state, err := os.Create(filepath.Join(args[0], "state.txt"))
	if err != nil {
		return err
	}
	fmt.Fprintf(state, "event %d at %v, digest %016x\n\n", d.now.Step, d.now.At, d.cluster.Loop.Digest())
	d.cluster.Describe(state)
	lines := strings.Join(d.lines[:len(d.lines)-1], "\n") + "\n"
	if err := errors.Join(state.Close(), os.WriteFile(filepath.Join(args[0], "prompt.txt"), []byte(lines), 0o666)); err != nil {
		return err
	}
	fmt.Fprintf(d.out, "saved in %s; with the same command and < %s, others come here too\n", args[0], filepath.Join(args[0], "prompt.txt"))
	return nil
}

// session is the simulated cluster as the shell works on it.
type session struct{ d *debugger }

func (s session) Cluster() reckon.Cluster { return s.d.cluster.ByHand() }

func (s session) Status() (all []runner.NodeStatus) {
	for _, n := range s.d.cluster.Nodes {
		x := runner.NodeStatus{Name: n.Name, Paused: n.Frozen(), Dead: n.State() != node.Running}
		if m := world.Member(n); m != nil {
			st := m.Status()
			x.Up = true
			x.Status = reckon.Status{Ready: st.Serves, Leader: st.Leads, Term: st.Term}
		}
		all = append(all, x)
	}
	return all
}

func (session) Ready(context.Context) error {
	return errors.New("time stands still: until nodes serves lets it go on")
}

func (session) Capture(string, string) (func() (string, error), error) {
	return nil, errors.New("simulated hosts have no packets that Wireshark could read; flight shows messages")
}
