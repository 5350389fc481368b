package world

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/flushtime"
	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// diskHooks are those of disks. A program may end by itself while its disk fails, and is started
// again once it no longer does.
var diskHooks = []Hook{
	{Name: "disk files", Example: "n1 disk files", Doc: "show the files, and how much of each no sync has put on the medium", Shows: true, parse: none(files)},
	{Name: "disk bad-sector", Example: "n1 disk bad-sector wal 512", Args: "FILE [OFFSET]", Doc: "make a sector unreadable", parse: inFile((*disk.Disk).BadSector)},
	{Name: "disk fail", Example: "n1 disk fail 0.01", Args: "SHARE", Doc: "let this share of the requests fail, from 0 to 1", parse: number(0, 1, failing(func(d *disk.Disk, p float64) func() { return d.FailRandomly(p) }))},
	{Name: "disk ignore-syncs", Example: "n1 disk ignore-syncs", Doc: "let syncs succeed and put nothing on the medium", parse: none(each(func(_ *World, n *node.Node) (func(), error) { return n.Disk.IgnoreSyncs(), nil }))},
	{Name: "disk fill", Example: "n1 disk fill", Doc: "let the disk be full now", parse: none(failing(func(d *disk.Disk, _ float64) func() { return d.Fill() })(0))},
	{Name: "disk limit", Example: "n1 disk limit 100000", Args: "BYTES", Doc: "let the disk be full at so many bytes", parse: number(0, 1<<50, failing(func(d *disk.Disk, bytes float64) func() { return d.Limit(int(bytes)) }))},
	{Name: "disk slow", Example: "leader disk slow 100", Args: "FACTOR", Doc: "let every request take so many times as long", parse: number(0.001, 1e9, func(factor float64) act {
		return each(func(_ *World, n *node.Node) (func(), error) { return n.Disk.Slow(factor), nil })
	})},
	{Name: "disk slow-syncs", Example: "n1 disk slow-syncs 100ms 50ms", Args: "TIME [MEAN]",
		Doc: "let each sync take so much longer, and a random time with the mean on top; " +
			"or a time from a histogram such as 1ms-2ms:98,50ms-1s:2", parse: slowSyncs},
	{Name: "disk stall", Example: "n2 disk stall", Doc: "let no request be answered", parse: none(each(func(_ *World, n *node.Node) (func(), error) { return n.Disk.Stall(), nil }))},
	{Name: "disk torn-cuts", Example: "n1 disk torn-cuts", Doc: "let a power cut leave any sectors of the cache, where it would lose them all", parse: none(each(func(_ *World, n *node.Node) (func(), error) { return n.Disk.TearOnPowerCut(), nil }))},
	{Name: "disk detach", Example: "n2 disk detach", Doc: "let every request fail; the contents stay", parse: none(failing(func(d *disk.Disk, _ float64) func() { return d.Detach() })(0))},
	{Name: "disk tear", Example: "n1 disk tear", Doc: "let only the first sectors of the next write ever reach the medium", parse: none(each(func(_ *World, n *node.Node) (func(), error) {
		n.Disk.TearNextWrite()
		return nil, nil
	}))},
	{Name: "disk rot", Example: "n1 disk rot wal 20", Args: "FILE [OFFSET]", Doc: "flip a bit, without an error; undone, it is flipped back, if nothing was written over it", parse: inFile(rot)},
}

func slowSyncs(args []string) (act, error) {
	if len(args) == 0 || len(args) > 2 {
		return nil, fmt.Errorf("%d arguments, and it takes one or two", len(args))
	}
	if strings.Contains(args[0], ":") {
		return syncTimes(args)
	}
	var times [2]time.Duration
	for i, s := range args {
		var err error
		if times[i], err = time.ParseDuration(s); err != nil || times[i] < 0 || times[i] > time.Hour {
			return nil, fmt.Errorf("%s: must be a time from 0s to 1h", s)
		}
	}
	return each(func(_ *World, n *node.Node) (func(), error) {
		return n.Disk.SlowSyncs(disk.Latency{Base: times[0], Spread: times[1]}), nil
	}), nil
}

func syncTimes(args []string) (act, error) {
	times, err := flushtime.Parse(strings.Join(args, " "))
	if err != nil {
		return nil, err
	}
	return each(func(_ *World, n *node.Node) (func(), error) { return n.Disk.TimeSyncs(times.Draw), nil }), nil
}

// failing returns the act that has the disk refuse requests, by which a program may end itself.
func failing(do func(*disk.Disk, float64) func()) func(float64) act {
	return func(amount float64) act {
		return each(func(w *World, n *node.Node) (func(), error) {
			return w.AllowExit(n, do(n.Disk, amount)), nil
		})
	}
}

// inFile is the parse function of a hook with a place in a file. A name may be the beginning of
// one; it then stands for the last that begins so: wal is the newest segment of the log.
func inFile(do func(d *disk.Disk, name string, offset int) (func(), error)) func([]string) (act, error) {
	return func(args []string) (act, error) {
		if len(args) == 0 || len(args) > 2 {
			return nil, fmt.Errorf("%d arguments, and it takes one or two", len(args))
		}
		offset := 0
		if len(args) == 2 {
			var err error
			if offset, err = strconv.Atoi(args[1]); err != nil || offset < 0 {
				return nil, fmt.Errorf("%s: must be a number of bytes", args[1])
			}
		}
		return each(func(w *World, n *node.Node) (func(), error) {
			name, err := fileOf(n.Disk, args[0])
			if err != nil {
				return nil, err
			}
			mend, err := do(n.Disk, name, offset)
			if err != nil {
				return nil, err
			}
			return w.AllowExit(n, mend), nil
		}), nil
	}
}

func fileOf(d *disk.Disk, begin string) (string, error) {
	all := d.Files()
	if slices.Contains(all, begin) {
		return begin, nil
	}
	for _, name := range slices.Backward(all) {
		if strings.HasPrefix(name, begin) {
			return name, nil
		}
	}
	if len(all) == 0 {
		return "", errors.New("the disk is empty")
	}
	return "", fmt.Errorf("no file %s; there are %s", begin, strings.Join(all, ", "))
}

func rot(d *disk.Disk, name string, offset int) (func(), error) {
	return d.Rot(name, offset, 0)
}

func files(s *scene) (func(), string, error) {
	var all []string
	for _, n := range s.nodes {
		for _, name := range n.Disk.Files() {
			on, named := n.Disk.Medium(name)
			size, dirty := n.Disk.Size(name)
			state := fmt.Sprintf("%d bytes", size)
			if dirty > 0 {
				state += fmt.Sprintf(", %d written and not synced", dirty)
			}
			if !named {
				state += ", its name is not synced"
			} else if dirty > 0 {
				state += fmt.Sprintf("; %d on the medium", len(on))
			}
			all = append(all, fmt.Sprintf("%s %s: %s", n.Name, name, state))
		}
	}
	return nil, strings.Join(all, "\n"), nil
}
