// Package shell is the prompt of a real cluster. It runs commands that inject faults, send load and inspect the hosts.
package shell

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner"
)

// A Session is the running cluster that a Shell works on.
type Session interface {
	// Cluster gives access to the system and its links, as faults have it.
	Cluster() reckon.Cluster
	Status() []runner.NodeStatus
	// Ready waits until every node that is not held serves and one leads.
	Ready(ctx context.Context) error
	// Capture captures the host's packets to the file until stop is called, which returns how many.
	Capture(host, path string) (stop func() (string, error), err error)
}

// A Shell has the commands that act on a session. It can undo in any order what it did to nodes and to the links
// between two hosts.
type Shell struct {
	Session
	hosts []plan.Host
	out   io.Writer

	holds    map[hold]func(context.Context) error
	overlays []overlay // in the order in which they were laid
	captures map[string]recording
}

// New returns a shell for a session with the hosts. s may be nil if [Shell.On] sets the session later.
func New(s Session, hosts []plan.Host, out io.Writer) *Shell {
	return &Shell{Session: s, hosts: hosts, out: out, holds: map[hold]func(context.Context) error{}, captures: map[string]recording{}}
}

// On switches the shell to another session, and forgets the holds, overlays and captures of the old one.
func (s *Shell) On(session Session) { *s = *New(session, s.hosts, s.out) }

// Prompt returns a prompt with the shell's commands. run carries out what follows the name of a host.
func (s *Shell) Prompt(run func(ctx context.Context, host, line string) error) *cli.Prompt {
	return &cli.Prompt{
		Name: "reckon", Commands: s.commands(), Complete: s.complete, Out: s.out,
		Note:  fmt.Sprintf("Hosts: %s. Parts of a shape: %s.", strings.Join(s.hostNames(""), " "), strings.Join(link.ShapeParts(), " ")),
		Hosts: s.hostNames(""), HostDoc: "run the command on that host, by sh -c: n1 ping -c 3 n2",
		AtHost: func(ctx context.Context, first, rest string) (bool, error) {
			if s.host(first) == nil {
				return false, nil
			}
			return true, run(ctx, first, rest)
		},
	}
}

func (s *Shell) commands() []cli.PromptCommand {
	return []cli.PromptCommand{
		{Name: "nodes", Doc: "hosts, their addresses and what runs on them", Run: s.nodes},
		{Name: "links", Doc: "what every path does now, and the overlays added here", Run: s.links},
		{Name: "status", Doc: "the leader, and the state of every node, overlay and capture", Run: s.status},
		{Name: "ready", Doc: "wait until every node that is not held serves and one leads", Run: s.ready},
		{Name: "kill", Args: "NODE", Doc: "kill the node's process (SIGKILL); leader stands for the current leader", Least: 1, Most: 1, Run: s.holdCommand(reckon.Dead)},
		{Name: "start", Args: "NODE", Doc: "start it again, on the same data", Least: 1, Most: 1, Run: s.releaseCommand(reckon.Dead)},
		{Name: "pause", Args: "NODE", Doc: "stop it (SIGSTOP); it keeps its connections", Least: 1, Most: 1, Run: s.holdCommand(reckon.Paused)},
		{Name: "resume", Args: "NODE", Doc: "let it continue", Least: 1, Most: 1, Run: s.releaseCommand(reckon.Paused)},
		{Name: "cut", Args: cutArgs, Doc: "drop every packet between them, both ways or one way, and reset connections; or take down a host's interface; HOST may be a list: n2,n3", Least: 2, Most: 4, Run: s.cut},
		{Name: "shape", Args: "HOST HOST PART=VALUE... [--one-way]", Doc: "degrade the links between them further: delay=50ms loss=5", Least: 3, Most: 20, Run: s.shape},
		{Name: "heal", Args: "[HOST [HOST]]", Doc: "remove the overlays of cut and shape, everywhere or between two; for one host, bring its interface up again", Most: 2, Run: s.heal},
		{Name: "pcap", Args: "HOST FILE|stop", Doc: "capture the host's packets for Wireshark", Least: 2, Most: 2, Run: s.pcap},
		{Name: "exit", Doc: "end the cluster and everything that runs on it", Run: func(context.Context, []string) error { return cli.ErrExit }},
	}
}

// host returns the host of that name, or nil.
func (s *Shell) host(name string) *plan.Host {
	i := slices.IndexFunc(s.hosts, func(h plan.Host) bool { return h.Name == name })
	if i < 0 {
		return nil
	}
	return &s.hosts[i]
}

// hostNames returns the names of the hosts with the role; "" stands for any role.
func (s *Shell) hostNames(role string) (names []string) {
	for _, h := range s.hosts {
		if role == "" || h.Role == role {
			names = append(names, h.Name)
		}
	}
	return names
}
