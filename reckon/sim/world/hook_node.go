package world

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// nodeHooks are those of hosts: their programs, power, clocks and memory.
var nodeHooks = []Hook{
	{Name: "kill", Example: "n2 kill", Doc: "end the program as SIGKILL does: the disk's cache stays; undone, it is started again", parse: none(each(kill))},
	{Name: "start", Example: "n2 start", Doc: "start the program", parse: none(each(start))},
	{Name: "reboot", Example: "n2 reboot", Doc: "kill the program and start it at once", parse: none(each(reboot))},
	{Name: "power-cut", Example: "leader power-cut any", Args: "lose|prefix|any|keep", Doc: "turn the host off; the argument says what is left of what no sync has put on the medium", parse: one(powerCut)},
	{Name: "freeze", Example: "n1,n3 freeze", Doc: "let the program stand still, as SIGSTOP does: messages, timers and completions wait", parse: none(each(freeze))},
	{Name: "freeze-after", Example: "n1 freeze-after 3", Args: "EVENTS", Doc: "freeze it in the middle of what it does, after so many more events", parse: whole(1, freezeAfter)},
	{Name: "swap-disks", Example: "n1 swap-disks n2", Args: "HOST", Doc: "start the two hosts on each other's disks", parse: one(swapDisks)},
	{Name: "twin", Example: "n1 twin", Doc: "start a copy of the host, made now, beside it", parse: none(each((*World).Clone))},
	{Name: "replay", Example: "n2 replay", Doc: "have all that is sent to the host arrive a second time, a little later", parse: none(each(replay))},
	{Name: "memory", Example: "nodes memory", Doc: "show what the program holds", Shows: true, parse: none(memory)},
	{Name: "clock skew", Example: "n1 clock skew 1h", Args: "TIME", Doc: "set the clock off by so much", parse: length(skew)},
	{Name: "clock jump", Example: "n1 clock jump -1m", Args: "TIME", Doc: "move the clock by so much", parse: length(jump)},
	{Name: "clock drift", Example: "nodes clock drift 1.1", Args: "RATE", Doc: "let the clock run at so many seconds a second", parse: number(0.01, 100, drift)},
}

func restart(w *World, n *node.Node) func() { return func() { n.Start(w.Boot) } }

func kill(w *World, n *node.Node) (func(), error) {
	n.Kill()
	return restart(w, n), nil
}

func start(w *World, n *node.Node) (func(), error) {
	if n.State() == node.Running {
		return nil, errors.New("its program runs")
	}
	n.Start(w.Boot)
	return nil, nil
}

func reboot(_ *World, n *node.Node) (func(), error) {
	n.Reboot()
	return nil, nil
}

func powerCut(word string) (act, error) {
	cuts := []disk.Cut{disk.Lose, disk.Prefix, disk.Any, disk.Keep}
	i := slices.IndexFunc(cuts, func(c disk.Cut) bool { return c.String() == word })
	if i < 0 {
		return nil, flags.Suggest("rest of the cache", word, []string{"lose", "prefix", "any", "keep"})
	}
	return each(func(w *World, n *node.Node) (func(), error) {
		n.PowerCut(cuts[i])
		return restart(w, n), nil
	}), nil
}

func freeze(_ *World, n *node.Node) (func(), error) { return n.Freeze(), nil }

func freezeAfter(events int) act {
	return each(func(_ *World, n *node.Node) (func(), error) { return n.FreezeAfter(uint64(events)), nil })
}

// swapDisks lets the programs end by themselves meanwhile: a store may notice.
func swapDisks(other string) (act, error) {
	return each(func(w *World, a *node.Node) (func(), error) {
		b := w.Node(other)
		if b == nil || a == b {
			return nil, fmt.Errorf("%s: must be another member", other)
		}
		swap := func() {
			a.Kill()
			b.Kill()
			node.SwapDisks(a, b)
		}
		swap()
		back := w.AllowExit(a, swap)
		then := w.AllowExit(b, func() {})
		a.Start(w.Boot)
		b.Start(w.Boot)
		return func() { back(); then() }, nil
	}), nil
}

func replay(w *World, n *node.Node) (func(), error) { return w.Replay(n), nil }

func memory(s *scene) (func(), string, error) {
	var all []string
	for _, n := range s.nodes {
		m, ok := n.Memory()
		if !ok {
			all = append(all, n.Name+": no program runs that could report it")
			continue
		}
		all = append(all, fmt.Sprintf("%s: %d entries of its log, %d bytes, %d requests, %d watchers", n.Name, m.Entries, m.Bytes, m.InFlight, m.Watchers))
	}
	return nil, strings.Join(all, "\n"), nil
}

// right sets the clock back to the right time and rate.
func right(n *node.Node) func() {
	return func() {
		n.Drift(1)
		n.Skew(0)
	}
}

func skew(by time.Duration) act {
	return each(func(_ *World, n *node.Node) (func(), error) { n.Skew(by); return right(n), nil })
}

func jump(by time.Duration) act {
	return each(func(_ *World, n *node.Node) (func(), error) { n.Jump(by); return right(n), nil })
}

func drift(rate float64) act {
	return each(func(_ *World, n *node.Node) (func(), error) { n.Drift(rate); return right(n), nil })
}
