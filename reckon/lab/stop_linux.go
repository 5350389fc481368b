package lab

import (
	"errors"
	"strings"
	"time"
)

// Stopped waits until the guest stops at the time that it was given, and saves its state: whatever
// [Guest.RunCommand] does is undone when the guest goes on. It returns false if the guest ended first.
func (g *Guest) Stopped() (bool, error) {
	if !g.await() {
		return false, nil
	}
	if err := g.monitor.discard(); err != nil {
		return false, err
	}
	g.readThen = g.read
	g.touches = nil
	return true, g.monitor.save()
}

// await waits until the guest stops, and reports whether it did before its end.
func (g *Guest) await() bool {
	for {
		select {
		case _, stopped := <-g.monitor.paused:
			g.pass()
			return stopped
		case <-time.After(50 * time.Millisecond):
			g.pass()
		}
	}
}

// RunCommand runs a line by sh -c in the stopped guest, where everything that belongs to the job is frozen, and
// returns its exit status. What it writes goes to [Machine.Answers] and [Machine.Stderr]. What it changes is lost
// when the guest goes on.
func (g *Guest) RunCommand(line string) (status int, err error) {
	g.asking = true
	defer func() { g.asking = false }()
	return g.command(line)
}

// command has the stopped guest run the line, and stop again.
func (g *Guest) command(line string) (status int, err error) {
	if err := g.region.PutCommand(line); err != nil {
		return 0, err
	}
	if err := g.monitor.do("cont", nil, nil); err != nil {
		return 0, err
	}
	if !g.await() {
		return 0, errMachineEnded
	}
	return g.region.Answered(), nil
}

// Touch runs a line as [Guest.RunCommand] does, and once more when the guest goes on, so that what it changes
// stays. The run is then no longer what its seed alone gives.
func (g *Guest) Touch(line string) (status int, err error) {
	status, err = g.RunCommand(line)
	if err == nil {
		g.touches = append(g.touches, line)
	}
	return status, err
}

// Continue lets the guest go on, from the very state in which it stopped, until the time; the zero time
// is its end.
func (g *Guest) Continue(until time.Time) error {
	if err := g.monitor.load(); err != nil {
		return err
	}
	g.read = g.readThen
	for _, line := range g.touches {
		if _, err := g.command(line); err != nil {
			return err
		}
	}
	g.region.StopAt(until)
	return g.monitor.do("cont", nil, nil)
}

// ServeGDB lets gdb attach to the CPU of the stopped machine, at a socket with this path. The
// machine is in the state in which it stopped, and does not stop by itself any more.
func (g *Guest) ServeGDB(path string) error {
	if err := g.monitor.load(); err != nil {
		return err
	}
	g.read = g.readThen
	g.region.StopAt(time.Time{})
	var said string
	err := g.monitor.do("human-monitor-command", arguments{"command-line": "gdbserver unix:" + path + ",server=on,wait=off"}, &said)
	if err != nil {
		return err
	}
	if strings.Contains(strings.ToLower(said), "error") || strings.Contains(said, "Could not") {
		return errors.New(strings.TrimSpace(said))
	}
	return nil
}
