package reckon

import (
	"context"
	"io"
	"iter"
	"net"
	"net/netip"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Dial opens a connection from inside a host's namespace.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

// A System is a store that can be started, queried and used. reckon owns its processes: a System
// only says what to run.
//
// What else it may implement is in SystemAbilities.
type System interface {
	// Command returns what to run as member m of peers (m among them). It is pure.
	Command(m Member, peers []Member) Command
	// Status asks the member for its state; dial connects from the member's own host. An error
	// means that it does not answer. It is called many times per second.
	Status(ctx context.Context, m Member, dial Dial) (Status, error)
	// Dial makes a client that uses the given members, and balances between them.
	Dial(ctx context.Context, members []Member, dial Dial) (Client, error)
}

// RequestLimiter is a System that refuses requests above a size.
type RequestLimiter interface {
	// LargestRequest returns the size in bytes, with everything that surrounds keys and values.
	LargestRequest() int
}

// Member is one process of a system.
type Member struct {
	Name  string     // of its host, "n1"
	Addr  netip.Addr // of its host
	Dir   string     // its data directory, on a disk; outlives restarts
	Joins bool       // it has no data, and joins members that have
	Peers string     // names of those whom it joins, with spaces between; "": all others
	Alone bool       // it makes a new cluster of itself, with the data that it has
}

// Command is a program to execute. Path "" means reckon's own binary, run under the name Args[0].
type Command struct {
	Path string
	Args []string // Args[0] is the program's name
	Env  []string // added to the runner's environment
	// User is the machine's user as whom the program runs; "" is root, or whoever started reckon. All that
	// root has belongs to that user, as far as the program sees.
	User string
	// Root is the directory that the program has as its file system, and which has Path and User; "" is the
	// machine's. The program then has no other variables than Env, and of the machine's files only its data
	// directory and Shared.
	Root   string
	Shared []string
	// Container, if set, makes Root a container's file system. Only workers can have one.
	Container *Container
	// Daemons: a workload's process is killed and paused with all it started, even outside its process group.
	Daemons bool
}

// Status is a member's answer to a status request.
type Status struct {
	// Ready: it reports that it can serve: it leads, or knows a leader. Whether it does serve is
	// measured by clients (see Serving).
	Ready  bool
	Leader bool // it leads
	// Term is the one that it is in. Where a store counts none, it is 0, and each change of who claims to
	// lead begins a new one.
	Term uint64
	// Revision is that of its store, where revisions are global; 0 where it does not say.
	Revision int64
	// Full is the reason why the member takes no more writes where a limit of its configuration is
	// reached: that is the plan's doing, and no failure of the store.
	Full string
}

// StatusPatience returns how long a run waits for a member's Status.
func StatusPatience(electionTimeout time.Duration) time.Duration {
	return max(electionTimeout/2, 200*time.Millisecond)
}

// A Server is a System that defines when its members serve. For any other System this is the zero
// Serving.
type Server interface {
	Serving() Serving
}

// Serving defines when a member serves: a client that uses no other member gets an answer to a read
// of history.ServingKey and, once the cluster should have settled, an acknowledgement of a write of
// it. What the member reports about itself does not count: one that receives from its leader, but
// cannot send to it, knows a leader and answers no client.
type Serving struct {
	// Read describes the read for people: "a linearizable get"; "" is "a read".
	Read string
	// ReadOnly: members acknowledge no writes, so a read is all that is asked of one that serves.
	ReadOnly bool
	// Leaderless: no member leads, so nobody waits for one that does. Status.Leader then marks the
	// members that may stand in for the leader where a fault strikes one; of several, the one with
	// the highest term does.
	Leaderless bool
	// Agree is how long members may differ although nothing is wrong; 0 where they never do. The
	// cluster settles, and final reads begin, at the earliest this long after the load.
	Agree time.Duration
}

// ServingOf returns the system's definition of serving, or the zero Serving.
func ServingOf(s System) Serving {
	if server, ok := s.(Server); ok {
		return server.Serving()
	}
	return Serving{}
}

// A Client runs operations. It is safe for concurrent use.
type Client interface {
	// Do runs the operation and returns it with Outcome, Error and the store's answer filled in.
	// Only the client decides what definitely Failed. It returns when ctx ends at the latest.
	Do(ctx context.Context, op Op) Op
	Close() error
}

// A StickyDialer is a System whose clients can keep to one member while their connection to it is open.
type StickyDialer interface {
	DialSticky(ctx context.Context, members []Member, dial Dial) (Client, error)
}

// A DurableClient reconnects by itself after a request that got no answer, as a client program
// does, so it is used until it reports that it has ended. Any other Client is replaced after such a
// request.
type DurableClient interface {
	Client
	Ended() bool // reports whether it can carry out nothing any more
}

// Placer is a System that does not use every node: it picks its members.
type Placer interface {
	Place(nodes []string) []string
}

// Historian is a System that keeps an account of its own changes.
type Historian interface {
	// Changes yields every change up to the present, in order of revision, as the member has it.
	Changes(ctx context.Context, m Member, dial Dial) iter.Seq2[history.Change, error]
}

// A Forgetter is a Historian whose members may be configured to forget their past while a run
// lasts, as etcd does when it compacts. Its account is then collected from the beginning on, from
// whichever member still has it.
type Forgetter interface {
	Historian
	// Forgets reports whether the members are configured to.
	Forgets() bool
	// ChangesSince yields the changes after the revision, up to the present.
	ChangesSince(ctx context.Context, m Member, after int64, dial Dial) iter.Seq2[history.Change, error]
}

// Forgets reports whether the system's members forget their past while a run lasts.
func Forgets(s System) bool {
	f, ok := s.(Forgetter)
	return ok && f.Forgets()
}

// Revisions defines the scope of a system's revisions.
type Revisions uint8

const (
	// NoRevisions: answers have none, or mean nothing by them.
	NoRevisions Revisions = iota
	// LocalRevisions: each key, or each member, counts its own.
	LocalRevisions
	// GlobalRevisions: the store as a whole counts its changes. The empty store is at
	// FirstRevision, every operation that changes something takes the next, and operations that
	// follow each other in time have revisions in that order. All changes of one transaction share
	// one; leases and other users of the store take revisions as well.
	GlobalRevisions
)

// FirstRevision is the empty store's, where revisions are global; the first change makes the next.
const FirstRevision = 1

// Reviser is a System that declares what its revisions count. One that does not has NoRevisions.
type Reviser interface{ Revisions() Revisions }

// Guarantor is a System that does not give every guarantee that a check judges. One that is no
// Guarantor gives all.
type Guarantor interface {
	// Guarantees reports whether the system gives the guarantee that the check of that name judges.
	// A check of any other is a control: it is reported, and does not decide a run's verdict. What
	// counts as service depends on it as well: see Linearizable.
	Guarantees(check string) bool
}

// Linearizable is the guarantee of the check of that name. A system that does not give it has members that
// answer reads alone: then a read shows that a member runs, and not that the store serves.
const Linearizable = "linearizable"

// Guarantees reports whether the system gives the guarantee that the check of that name judges.
func Guarantees(s System, check string) bool {
	g, ok := s.(Guarantor)
	return !ok || g.Guarantees(check)
}

// A Maintained is a Forgetter that can be compacted and defragmented while it runs.
type Maintained interface {
	Forgetter
	// Compact asks the member to compact the store: to forget what was before the revision.
	Compact(ctx context.Context, m Member, revision int64, dial Dial) error
	// Defragment asks the member to rewrite its database. It may not answer meanwhile.
	Defragment(ctx context.Context, m Member, dial Dial) error
}

// Administered is the former name of Maintained.
type Administered = Maintained

// A LeadershipMover is a System whose leader hands over to another member when it is asked to.
type LeadershipMover interface {
	// MoveLeadership asks the leader from to hand over to the member to. Whether it does is
	// observed elsewhere.
	MoveLeadership(ctx context.Context, from, to Member, dial Dial) error
}

// A Power is a kind of operation beyond reading and writing single keys.
type Power string

// The powers of systems.
const (
	Transactions Power = "transactions" // history.Txn: ranges, comparisons, several keys at once
	Leases       Power = "leases"       // history.Verb
	Watches      Power = "watches"      // Client is a Watcher
)

// Powered is a System whose clients can do more than read and write single keys.
type Powered interface{ Powers() []Power }

// Needer is a Workload that needs powers of the system. The plan refuses systems that lack one.
type Needer interface{ Needs() []Power }

// Hasher is a System whose members can hash their state.
type Hasher interface {
	// Hash returns the hash of the member's state at the revision, and that revision; 0 asks for
	// its newest.
	Hash(ctx context.Context, m Member, revision int64, dial Dial) (at int64, hash uint32, err error)
}

// MetricsReader is a System whose members export metrics.
type MetricsReader interface {
	// Metrics returns one sample of the metrics that the report shows, by name.
	Metrics(ctx context.Context, m Member, dial Dial) (map[string]float64, error)
}

// A Measurer is a System whose members' metrics can be read by name.
type Measurer interface {
	// Measures returns an error for a name that none of the members' metrics has.
	Measures(name string) error
	// Measure returns the member's metric, summed over its labels.
	Measure(ctx context.Context, m Member, name string, dial Dial) (float64, error)
}

// An Initializer is a System whose cluster needs something before it is used, such as users.
type Initializer interface {
	// Initialize is called once, when all members serve.
	Initialize(ctx context.Context, through Member, dial Dial) error
}

// Initialize gives the system's cluster what it needs before it is used.
func Initialize(ctx context.Context, s System, through Member, dial Dial) error {
	if i, ok := s.(Initializer); ok {
		return i.Initialize(ctx, through, dial)
	}
	return nil
}

// Versioner is a System that reports which version of the store it runs.
type Versioner interface {
	// Version is for the record: "etcd 3.7.3, built in".
	Version() (string, error)
}

// Preparer is a System, or a Fronted workload, whose program may have to be found, or built, before a run.
type Preparer interface {
	// Prepare finds or builds the program before anything is started, and returns nil for one that
	// is built into reckon. It writes a line to progress if that takes long. The error is for the
	// user who gave the words.
	Prepare(ctx context.Context, progress io.Writer) (*Prepared, error)
	// Use makes Command return the prepared program.
	Use(Prepared)
}

// Prepared is the program of a system, as plan.json records it.
type Prepared struct {
	Word    string `json:"word"` // the system's word, exact: "etcd@v3.5.21" where v3.5 was asked for
	Path    string `json:"path"` // absolute
	SHA256  string `json:"sha256"`
	Version string `json:"version"` // as the program itself reports it: "3.5.21"
	// Renamed maps flags, as they were given, to the names that this version has for them; "" where
	// it does not need the flag.
	Renamed map[string]string `json:"renamed_flags,omitempty"`
	Dir     string            `json:"dir,omitempty"`  // of other programs that were built for it
	Root    string            `json:"root,omitempty"` // the file system that has Path, unless that is the machine's
	Next    *Prepared         `json:"next,omitempty"` // the program that a fault has members switch to
	// Front has the programs of the workload's servers before the store. Word is the value of the flag that named
	// them, exact, and Path their directory.
	Front *Prepared `json:"front,omitempty"`
	// Images has the root directory of each container image that a workload uses.
	Images map[string]string `json:"images,omitempty"`
	// Data is what the members start with; nil if they start empty.
	Data *Dataset `json:"data,omitempty"`
}

// Tooler is a System with tools for people who debug it.
type Tooler interface {
	Tools(members []Member) Tools
}

// ToolsOf returns the system's tools, and none where it has none.
func ToolsOf(s System, members []Member) Tools {
	if t, ok := s.(Tooler); ok {
		return t.Tools(members)
	}
	return Tools{}
}

// Tools are programs with which people use a system by hand.
type Tools struct {
	// Env makes the tools find the members; every command that is run by hand gets it.
	Env []string
	// Names are those under which reckon's own binary is such a program.
	Names []string
}

// Endpointer is a System that speaks etcd's v3 API.
type Endpointer interface {
	// Endpoints returns the members' URLs for clients.
	Endpoints(members []Member) []string
}
