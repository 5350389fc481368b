package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/lab"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// An inspector implements the commands at the prompt of a stopped machine.
type inspector struct {
	guest     *lab.Guest
	hosts     string    // a line for each host, with its address and name
	stoppedAt time.Time // by the guest's clock, as are the other times
	loadStart time.Time // the prompt shows times relative to this
	until     time.Time // the next stop; the zero time means run to the end
	err       error     // why the machine or its inspection ended

	failed  bool     // a command of a script failed
	touched []string // the commands that changed the run
	socket  string   // where gdb can attach
}

func newInspector(recorded *results.Dir, at time.Time) *inspector {
	i := &inspector{stoppedAt: at}
	if zero, err := guestTime(recorded, cli.Breakpoint{}); err == nil {
		i.loadStart = zero
	}
	return i
}

func (i *inspector) prompt(hosts []plan.Host) *cli.Prompt {
	p := &cli.Prompt{Name: "lab", Out: os.Stdout, HostDoc: "any command on the host, by sh -c", Commands: []cli.PromptCommand{
		{Name: "ps", Doc: "what runs", Run: i.guestCommand("ps")},
		{Name: "events", Args: "[N]", Doc: "the last events of the record", Most: 1, Run: i.guestCommand("events")},
		{Name: "log", Args: "HOST [N]", Doc: "its last lines", Least: 1, Most: 2, Run: i.guestCommand("log")},
		{Name: "links", Doc: "every host's interface and counters", Run: i.guestCommand("links")},
		{Name: "disk", Args: "NODE", Doc: "its files", Least: 1, Most: 1, Run: i.guestCommand("disk")},
		{Name: "sh", Args: "COMMAND...", Doc: "any command outside the hosts", Least: 1, Most: cli.Rest, Run: i.guestCommand("sh")},
		{
			Name: "touch", Args: "COMMAND...", Least: 1, Most: cli.Rest, Run: i.touch,
			Doc: "what one of the commands above, or one on a host, changes stays, " +
				"and the run is marked as touched: touch n1 kill -9 1234",
		},
		{Name: "step", Args: "[TIME]", Doc: "run for that long (10ms), and stop again", Most: 1, Run: i.step},
		{
			Name: "continue", Doc: "run to the end; Ctrl-D does the same",
			Run: func(context.Context, []string) error { return cli.ErrExit },
		},
		{Name: "gdb", Doc: "let gdb attach, and drive the machine from here on", Run: i.gdb},
		{Name: "exit", Doc: "end the machine and keep nothing", Run: i.exit},
	}}
	p.Note = "Everything stands still. " +
		"Except for touch, commands run on a copy, which is thrown away when the run goes on.\n" +
		fmt.Sprintf("A command is killed after %v of the machine's time; Ctrl-C ends the machine.", lab.GuestPatience)
	for _, h := range hosts {
		p.Hosts = append(p.Hosts, h.Name)
		i.hosts += fmt.Sprintln(h.Addr, h.Name)
	}
	p.Complete = func([]string, string) []string { return p.Hosts }
	p.AtHost = func(_ context.Context, first, rest string) (bool, error) {
		if !slices.Contains(p.Hosts, first) {
			return false, nil
		}
		return true, i.commandError(i.guest.RunCommand(i.shellScript(first, rest)))
	}
	return p
}

// inspect serves the prompt each time the machine stops, until the user lets it run to its end.
func (i *inspector) inspect(ctx context.Context, g *lab.Guest, p *cli.Prompt) (touched []string, err error) {
	i.guest = g
	for {
		stopped, err := g.Stopped()
		if err != nil || !stopped {
			return i.touched, err
		}
		fmt.Fprintf(os.Stderr, "stopped %.3f s after the beginning of the load; help lists the commands\n",
			i.stoppedAt.Sub(i.loadStart).Seconds())
		i.until = time.Time{}
		failed, err := p.Serve(ctx, p.Do)
		i.failed = i.failed || failed
		if err = errors.Join(err, i.err, ctx.Err()); errors.Is(err, errAttached) {
			return i.touched, nil
		}
		if err != nil {
			return nil, err
		}
		if err := g.Continue(i.until); err != nil || i.until.IsZero() {
			return i.touched, err
		}
		i.stoppedAt = i.until
	}
}

// end ends the inspection with the error.
func (i *inspector) end(err error) error {
	i.err = err
	return cli.ErrExit
}

// guestCommand returns a prompt command that runs the named query in the guest.
func (i *inspector) guestCommand(name string) func(context.Context, []string) error {
	return func(_ context.Context, args []string) error {
		return i.commandError(i.guest.RunCommand(i.shellScript(name, strings.Join(args, " "))))
	}
}

// commandError returns the error of a command in the guest. If the guest itself failed, that ends the inspection.
func (i *inspector) commandError(status int, err error) error {
	switch {
	case err != nil:
		return i.end(err)
	case status != 0:
		return fmt.Errorf("exit status %d", status)
	}
	return nil
}

func (i *inspector) touch(_ context.Context, args []string) error {
	i.recordChange(args[0])
	command, rest, _ := strings.Cut(args[0], " ")
	return i.commandError(i.guest.Touch(i.shellScript(command, rest)))
}

// recordChange records that the run was changed.
func (i *inspector) recordChange(what string) {
	i.touched = append(i.touched, fmt.Sprintf("%.3f s: %s", i.stoppedAt.Sub(i.loadStart).Seconds(), what))
}

func (i *inspector) exit(context.Context, []string) error {
	fmt.Fprintln(os.Stderr, "ended at the prompt; nothing is kept")
	return i.end(cli.ExitStatus(results.StatusUnknown.Exit()))
}

// errAttached leaves the machine to gdb.
var errAttached = errors.New("gdb drives the machine")

// gdb lets gdb attach, and drive the machine from there on.
func (i *inspector) gdb(context.Context, []string) error {
	path := filepath.Join(os.TempDir(), fmt.Sprintf("reckon-gdb-%d", os.Getpid()))
	if err := i.guest.ServeGDB(path); err != nil {
		return fmt.Errorf("let gdb attach: %w", err)
	}
	i.socket = path
	i.recordChange("gdb")
	fmt.Printf("gdb bin/reckon -ex 'target remote %s'\n"+
		"The machine waits for gdb, and goes on when you say continue there. "+
		"All members run the same program, so each can reach a\n"+
		"breakpoint. gdb needs the binary that this run has, with symbols: make build LDFLAGS= before it.\n", path)
	return i.end(errAttached)
}

func (i *inspector) step(_ context.Context, args []string) error {
	length := lab.GuestBeat
	if len(args) == 1 {
		var err error
		if length, err = time.ParseDuration(args[0]); err != nil || length < lab.GuestBeat {
			return fmt.Errorf("step %s: want a time from %v up, such as 100ms", args[0], lab.GuestBeat)
		}
	}
	i.until = i.stoppedAt.Add(length)
	return cli.ErrExit
}

// hostShellPrelude defines the shell function on, which runs a command in a host, even one whose processes are all
// dead. The runner (reckon-run) has every host's network namespace open. $hosts has each host's address and name.
const hostShellPrelude = `run=$(grep -l ^reckon-run /proc/[0-9]*/cmdline | head -n 1); run=${run%/cmdline}; mounts=--mount=$run/ns/mnt
on() { h=$1; shift; ip=$(echo "$hosts" | awk -v h="$h" '$2 == h { print $1 }')
for f in $run/fd/*; do
	case $ip$(readlink $f) in [0-9]*net:*)
		! nsenter --net=$f ip -o address | grep -qF " $ip/" || { nsenter --net=$f $mounts sh -c "$*"; return; } ;;
	esac
done; echo "there is no host $h; try help" >&2; return 1; }
`

// shellScript returns the script that the guest runs for a line typed at the prompt. command is the line's first field.
func (i *inspector) shellScript(command, rest string) string {
	const defaultLines = "20"
	prelude := "hosts='" + i.hosts + "'\n" + hostShellPrelude
	first, second, _ := strings.Cut(rest, " ")
	if second == "" {
		second = defaultLines
	}
	switch command {
	case "ps":
		return "ps -o pid,ppid,stat,rss,args | grep -v '\\]$'"
	case "sh":
		return rest
	case "events":
		if first == "" {
			first = defaultLines
		}
		return "grep -vE '\"kind\":\"(noise|metrics)\"' run/events.jsonl | tail -n " + first
	case "log":
		return "tail -n " + second + " run/logs/" + first + ".log"
	case "disk":
		return "find run/scratch/" + first + " -type f | xargs ls -l"
	case "links":
		// /proc/net belongs to the process that reads it, which the hosts' /proc does not list. So keep our own mounts.
		return prelude + "mounts=; for h in $(echo \"$hosts\" | awk '{ print $2 }'); do echo \"== $h\"; " +
			"on $h 'ip -o address show eth0; cat /proc/net/dev'; done"
	}
	return prelude + "on " + command + " " + results.Quote(rest)
}
