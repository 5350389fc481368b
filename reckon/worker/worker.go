// Package worker has the contracts of workloads that run processes of their own. A [Launcher] starts a [Group] of them,
// and faults reach each [Worker] through a [Cluster].
package worker

import (
	"context"
	"io"
	"net/netip"
	"os"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/certificate"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

// A Launcher is a Workload with processes of its own on the client hosts, in addition to a stream
// of operations or in place of one.
type Launcher interface {
	// Launch starts the processes, and returns when they are ready to work.
	Launch(ctx context.Context, e Env) (Group, error)
}

// TreeSizer is a Workload whose workers each generate a tree of files of a size that the plan
// determines.
type TreeSizer interface {
	// Tree returns how many files, directories (without the root) and bytes the worker's whole tree
	// holds after that pass.
	Tree(worker string, pass int32) (files, dirs, bytes int64)
}

// TreeOf returns the size of the worker's tree after the pass. ok is false if the workload does not report it.
func TreeOf(w reckon.Workload, worker string, pass int32) (files, dirs, bytes int64, ok bool) {
	t, ok := w.(TreeSizer)
	if ok {
		files, dirs, bytes = t.Tree(worker, pass)
	}
	return files, dirs, bytes, ok
}

// Env gives workers access to the run: its hosts, the store's members, and the record.
type Env struct {
	Setting reckon.Setting
	Members []reckon.Member
	Addrs   map[string]netip.Addr // of every host
	Clock   clock.Clock
	// Certificates are the TLS certificates for connecting to members; "" without TLS.
	Certificates certificate.Store
	// User and Password log in to the store; "" without authentication.
	User, Password string

	// Start starts a process on a host. Its output is appended to the named log. If stdout is not nil, standard output
	// goes there instead. If log is "", all output goes to stdout.
	Start func(host, log string, c reckon.Command, stdout io.Writer) (Process, error)
	// Log opens a log of the run, which the runner closes.
	Log func(name string) (io.Writer, error)
	// Dial returns the function for connections from inside the host's namespace.
	Dial func(host string) reckon.Dial
	// Redirect changes the destinations of connections that the host opens from now on.
	Redirect func(host string, redirects []Redirect) error
	// Leader returns the member that will lead when the load begins.
	Leader func() string
	// Scratch makes a directory for data, on the disk that holds the run.
	Scratch func(name string) (string, error)
	// Pass and Event add to the history. An event whose At is 0 gets the current time.
	Pass  func(history.Pass)
	Event func(history.Event)
	// Answer adds a line to answers.jsonl, the record of the store's answers to the workers. It is nil if the run
	// keeps none.
	Answer func(line []byte)
}

// A Redirect sends connections for one IPv4 address and port to another.
type Redirect struct {
	From, To netip.AddrPort
	UDP      bool // instead of TCP
}

// A Process runs on a host.
type Process interface {
	// PID is its number in the run's own process tree.
	PID() int
	// Done is closed when it has ended and its output has been copied.
	Done() <-chan struct{}
	// State is how it ended. It waits for the end.
	State() *os.ProcessState
	// Kill ends it by SIGKILL and returns when it is gone. It is no error when it had ended
	// already.
	Kill() error
}

// A Group is a workload's processes at work. An error of any method makes the run inconclusive.
//
// Optional interfaces: [Lister], [FaultListener], [Holder], [GenerateWatcher].
type Group interface {
	// Run works while the load lasts. When that ends, ctx is done, and Run returns once the passes
	// under way have ended too, within a bounded time.
	Run(ctx context.Context) error
	// Finish does what is left to do when the cluster has settled.
	Finish(ctx context.Context) error
	// Stop ends the processes.
	Stop()
}

// A Worker is one of a workload's workers, with a tree of files.
type Worker interface {
	Name() string
	// Busy waits until it is in the middle of a pass.
	Busy(ctx context.Context) error
	// Kill ends its process with SIGKILL. restart starts it again, unless it is running. Both return a description of
	// what they observed.
	Kill(ctx context.Context) (seen string, restart func(ctx context.Context) (seen string, err error), err error)
	// Back waits until the worker is working again or the workers are stopped, and describes what it observed. within
	// limits the wait, counted from when the store can know that the old process is gone. A timeout is not an error,
	// but an exit of the process is.
	Back(ctx context.Context, within time.Duration) (seen string, err error)
	// AtRest calls do the next time that the worker's tree is complete and acknowledged, and a verify is next. Nothing
	// else uses the tree meanwhile. Changes last until a pass overwrites them. do describes what it observed, or
	// returns "" if it only read.
	AtRest(ctx context.Context, do func(tree string) (seen string, err error)) error
}

// A Lister is a Group whose workers can be the targets of faults.
type Lister interface {
	List() []Worker
}

// FaultListener is a Group that is told when a fault kills or pauses a member, and when that fault ends.
type FaultListener interface {
	NotifyHold(history.Event)
}
