package cluster

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/machine/volume"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// node is a member's process and the injections that hold it.
type node struct {
	cluster *Cluster
	member  reckon.Member
	system  reckon.System // provides the command that starts it
	host    *host.Host
	log     *proc.LastWords
	closer  io.Closer
	disk    *volume.Volume // nil if it is a directory

	mu           sync.Mutex // allows one hold or release at a time
	process      *host.Process
	logHead      *headWriter        // of that process
	holds        clusterstate.Holds // State may be called at any time
	killed       bool               // the run ended the process, or its end has been recorded
	activeFaults atomic.Int32       // node and disk faults in effect, which may make the process exit
	hadFault     atomic.Bool        // there has been such a fault
	unhealed     atomic.Bool        // a heal failed while it was held dead
	damaged      sync.Map           // the set of reckon.DiskFault in effect
	diskReport   string             // what was seen of the disk when the process was last started
	groups       []string           // the files of control groups in which it is started
	unsilence    func() error       // lets a powered-off host send again; nil if it is not silenced
	socketsLost  bool               // the last power cut removed the host's connections without telling their peers
}

func newNode(c *Cluster, m reckon.Member, h *host.Host, log io.WriteCloser) *node {
	return &node{
		cluster: c, member: m, system: c.System, host: h, log: proc.NewLastWords(log), closer: log, disk: c.Disks[m.Name],
	}
}

func (n *node) Name() string { return n.member.Name }

// State returns the state in which the node is held.
func (n *node) State() reckon.State { return n.holds.State() }

// hold holds the node in the state for the injection, and returns what was observed. grace is how long a
// terminated process may take to exit.
func (n *node) hold(injection int, s reckon.State, grace time.Duration) (seen string, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	requested := s
	s = s.Held()
	others := n.holds.By(s)
	dead := n.holds.By(reckon.Dead)
	switch {
	case s == reckon.Paused && len(dead) > 0 && injection == clusterstate.ByHand:
		return "", fmt.Errorf("pause %s: it is dead, held so by %s", n.Name(), clusterstate.Holders(dead))
	case s == reckon.Paused && len(dead) > 0: // by an injection of the same instant, in whichever order
		seen = fmt.Sprintf("%s is dead, held so by %s, and is stopped as soon as it is started",
			n.Name(), clusterstate.Holders(dead))
	case len(others) > 0 && requested == reckon.PowerOff:
		seen, err = n.disk.Cut(nil, nil)
	case len(others) > 0:
		seen, err = n.verifyState(s)
		seen += fmt.Sprintf(", and was before: held so by %s", clusterstate.Holders(others))
	default:
		seen, err = n.enterState(injection, requested, grace)
	}
	if err != nil {
		return "", err
	}
	n.holds.Add(s, injection)
	n.cluster.Monitor.Moved(n.Name())
	return seen, nil
}

// enterState puts the node into the state. If that fails, the node is left as it was.
func (n *node) enterState(injection int, s reckon.State, grace time.Duration) (seen string, err error) {
	if s == reckon.Paused {
		if err = n.process.Pause(); err == nil {
			seen, err = n.verifyState(s)
		}
		if err != nil {
			return "", errors.Join(err, n.process.Resume())
		}
		return seen, nil
	}
	if n.hasExited() && injection != clusterstate.ByHand {
		return "", fmt.Errorf("%w: kill %s: its process has ended by itself (%v)",
			reckon.ErrNotReady, n.Name(), n.process.State())
	}
	n.killed = true
	kill := n.process.Kill
	switch s {
	case reckon.Terminated:
		kill = func() error { return n.process.Terminate(grace) }
	case reckon.PowerOff:
		kill = func() (err error) {
			seen, err = n.disk.Cut(n.silence, n.process.Kill)
			return err
		}
	}
	if err := kill(); err != nil {
		n.killed = false
		return "", errors.Join(fmt.Errorf("kill %s: %w", n.Name(), err), n.endSilence())
	}
	if s == reckon.PowerOff && !n.socketsLost {
		seen += ", and its host still closes connections"
	}
	n.cluster.record(n.cluster.Monitor.Killed(n.cluster.Clock.Now(), n.Name()))
	gone, err := n.verifyState(reckon.Dead)
	return gone + seen, err
}

// silence freezes the process, stops its host from sending, and removes the host's connections. Otherwise the kernel
// would close them as after a kill, and peers would notice at once or when power returns. That still happens if the
// kernel lacks nf_tables or cannot reset connections. With its connection removed, a peer learns of that only when it
// sends after power has returned, and gets a reset.
func (n *node) silence() error {
	if err := n.process.Freeze(); err != nil {
		return err
	}
	var err error
	if n.unsilence, err = host.Silence(n.host); err == nil {
		// This precedes the kill, because older kernels do not destroy a socket that has no process.
		_, err = n.host.ResetFunc(func(local, remote netip.AddrPort) bool { return local.Addr() != remote.Addr() })
	}
	n.socketsLost = err == nil
	return nil
}

// endSilence lets the host send again if it was silenced.
func (n *node) endSilence() error {
	if n.unsilence == nil {
		return nil
	}
	unsilence := n.unsilence
	n.unsilence = nil
	return unsilence()
}

// release ends the injection's hold; if it was the last, the process is started or resumed. It returns what was
// observed, how often the node had changed its state by then, and whether no injection holds it any more.
func (n *node) release(injection int, s reckon.State) (seen string, moves int, free bool, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	others := n.holds.Others(s, injection)
	switch dead := n.holds.By(reckon.Dead); {
	case len(others) > 0:
		seen = fmt.Sprintf("%s is still held %s by %s", n.Name(), s, clusterstate.Holders(others))
	case s == reckon.Paused && len(dead) > 0:
		seen = fmt.Sprintf("%s is dead, held so by %s", n.Name(), clusterstate.Holders(dead))
	default:
		seen, free, err = n.leaveState(s)
	}
	if err != nil {
		return "", 0, false, err
	}
	n.holds.Remove(s, injection)
	n.cluster.Monitor.Moved(n.Name())
	return seen, n.cluster.Monitor.Node(n.Name()).Moves, free, nil
}

// leaveState starts or resumes the process. It returns what was observed and whether the node is free of holds.
func (n *node) leaveState(s reckon.State) (seen string, free bool, err error) {
	if s == reckon.Paused {
		if err := n.process.Resume(); err != nil {
			return "", false, fmt.Errorf("resume %s: %w", n.Name(), err)
		}
		seen, err = n.verifyState(reckon.Running)
		return seen, true, err
	}
	if n.hasExited() { // or it is already running: it was started, and then could not be paused
		if err := n.start(); err != nil {
			return "", false, err
		}
	}
	if others := n.holds.By(reckon.Paused); len(others) > 0 {
		err := n.process.Pause()
		return fmt.Sprintf("process %d of %s is started, and stopped: held paused by %s",
			n.process.PID(), n.Name(), clusterstate.Holders(others)), false, err
	}
	seen, err = n.verifyState(reckon.Running)
	return seen + n.diskReport, true, err
}

// recordStatus records a sample of the node's status, unless the node is held dead. A response that was in flight
// during the kill is no sign of life.
func (n *node) recordStatus(st reckon.Status, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.holds.By(reckon.Dead)) > 0 {
		return
	}
	c := n.cluster
	if err != nil && len(n.holds.By(reckon.Paused)) == 0 && n.allThreadsStopped() {
		err := fmt.Errorf("%s was stopped (SIGSTOP) by someone else", n.Name())
		c.Fatal(history.NewInconclusive(err.Error()), err)
	}
	if st.Full != "" && c.Filled.Load() == 0 {
		err := fmt.Errorf("%s takes no more writes: %s", n.Name(), st.Full)
		c.Fatal(history.NewInconclusive(err.Error()), err)
	}
	c.record(c.Monitor.RecordStatus(c.Clock.Now(), n.Name(), st, err))
}

// close kills the process for good.
func (n *node) close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.disk.Release()
	n.shutDown()
	_ = n.disk.Close()   // the end of the process tree ends it in any case
	_ = n.closer.Close() // any write error has already been returned by Write
}

// A NodeStatus is the last observed status of a node.
type NodeStatus struct {
	Name string
	PID  int // in the run's own process tree
	Up   bool
	reckon.Status
	Dead, Paused bool  // held so by an injection
	Fell         error // how its process ended by itself; nil otherwise
}

// Status returns the status of every node.
func (c *Cluster) Status() (all []NodeStatus) {
	for _, n := range c.allNodes() {
		all = append(all, n.describe())
	}
	return all
}

// describe returns the node's last observed status.
func (n *node) describe() NodeStatus {
	n.mu.Lock()
	defer n.mu.Unlock()
	o := n.cluster.Monitor.Node(n.Name())
	if reckon.SystemInfoOf(n.cluster.System).Serving.Leaderless {
		o.Status = reckon.Status{Ready: o.Status.Ready}
	}
	return NodeStatus{
		Name: n.Name(), PID: n.process.PID(), Up: o.Up, Status: o.Status,
		Dead: len(n.holds.By(reckon.Dead)) > 0, Paused: len(n.holds.By(reckon.Paused)) > 0, Fell: o.Fell,
	}
}
