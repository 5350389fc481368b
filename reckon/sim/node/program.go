package node

import (
	"iter"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Program is a running process. Its methods, and all functions that it gives to its Env, run as
// events, one at a time.
type Program interface {
	// Receive handles a message from the host of that number.
	Receive(from int, payload any)
}

// A System starts the program of a node on what its disk holds. An error means that the program has
// ended at once.
type System interface {
	Start(env *Env) (Program, error)
}

// Memory is what a program holds.
type Memory struct {
	Entries  int // of its log, in memory
	Bytes    int // of those and of what it keeps
	InFlight int // requests without an answer
	Watchers int
	// Deletions are those that it still keeps a record of, so that nobody brings the keys back. None
	// are left once every member has them.
	Deletions int
}

// An MemoryReporter is a Program that can report what it holds.
type MemoryReporter interface{ Memory() Memory }

// Status is what a member reports about itself.
type Status struct {
	Serves   bool // it would serve clients: it is, or knows, a leader
	Leads    bool
	Term     uint64
	Revision int64
	Hash     uint32 // of its state at that revision
}

// A Member is a Program that is a member of a store.
type Member interface {
	Program
	Status() Status
	// Changes is the member's own account of its past, up to the present.
	Changes() iter.Seq[history.Change]
}

// A Cloner is a System whose hosts can take on another host's identity.
type Cloner interface {
	// Clone gives the host the identity of another, until apart is called.
	Clone(host, of int) (apart func())
}

// A Forger is a System that can make up messages between its members.
type Forger interface {
	// Forge returns one of Forgeries, as though from had sent it to to, whose term it is given.
	Forge(kind string, from, to int, term uint64) (payload any, err error)
}

// Kinds of messages that nobody sent. A correct store survives the first three.
const (
	OrderToStand    = "order-to-stand"  // a leader's order to stand for election at once
	VoteRequest     = "vote-request"    // of a candidate in a later term
	Heartbeat       = "heartbeat"       // of a leader in a later term, who is none
	Acknowledgement = "acknowledgement" // of all entries up to the leader's last: what was never stored counts
)

// Forgeries lists the kinds.
func Forgeries() []string { return []string{OrderToStand, VoteRequest, Heartbeat, Acknowledgement} }

// A Mirror is a System whose members keep copies of one log.
type Mirror interface {
	// Differ returns where the logs on the disks of two hosts have different entries that are
	// committed; nil where they match as far as both reach.
	Differ(a, b int) error
}
