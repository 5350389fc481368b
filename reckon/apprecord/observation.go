package apprecord

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// This file defines what a run observes of a user's application, and how that is recorded. It is pure.
//
// There are two sources. A [Snapshot] shows the leases and keys, and works with any etcd. The trace, a series of
// [Entry], shows each instance's requests, and needs the built-in etcd. Neither has values or passwords.
//
// A run records each [Input]. Package rules derives facts from the inputs, and judges those.
//
// A [View] is what an instance believes, and may hold the application's values. So a run records only how it differs
// after a restart, as a [ViewComparison] that counts lines.

// A Store is a System in which an application can be observed.
type Store interface {
	// CanTrace reports whether the members can write a trace.
	CanTrace() bool
	// TraceTo makes each member that starts from now on append its trace to the file of its name in dir.
	TraceTo(dir string)
	// InterceptRequests makes these members send a Question about each request to the QuestionSocket.
	InterceptRequests()
	// Inspect takes a snapshot through the member. It fails if the member has no quorum.
	Inspect(ctx context.Context, m reckon.Member, q Query, dial reckon.Dial) (Snapshot, error)
	// CountWatchers returns how many watchers the member has, by its metrics.
	CountWatchers(ctx context.Context, m reckon.Member, dial reckon.Dial) (int, error)
	// RevokeLease revokes the lease. It is no error if the lease has ended already.
	RevokeLease(ctx context.Context, m reckon.Member, id int64, dial reckon.Dial) error
	// RewriteKey writes the key again, with the same value and lease. It is no error if the key is gone.
	RewriteKey(ctx context.Context, m reckon.Member, key string, dial reckon.Dial) error
}

// A Source is where a run observes its application.
type Source struct {
	Store    Store
	TraceDir string // "" if the members write no trace
	// RecordPath is the file to which the tracker's inputs are written.
	RecordPath string
	// BaselineAt is the time since the start of the load at which the application's holdings are noted, unless an
	// injection comes first.
	BaselineAt time.Duration
	// Slack is the planned time from the end of the last fault to the end of the load, without waits for conditions.
	Slack time.Duration
	// RequestFault is the first such fault of the plan. Without one, the members ask no questions.
	RequestFault RequestFault
	// IsOwnKey is that of the Observed workload.
	IsOwnKey func(key string) bool
}

// Observed is a Workload that observes its application.
type Observed interface {
	// ObserveAt is called before the workload is launched.
	ObserveAt(Source)
	// IsOwnKey reports whether the key is one of the workload's own load, and so not the application's.
	IsOwnKey(key string) bool
}

// A Target is a running application, for the faults that depend on what it holds.
type Target interface {
	// NoteBaseline fixes what the application is expected to hold after the faults. Later calls do nothing.
	NoteBaseline()
	// Administer performs RevokeLeases or RewriteKeys, and describes the effect that it observed.
	Administer(ctx context.Context, s admin.Step) (seen string, err error)
	// BeginRound and EndRound enclose a time in which the fault affects the first request of each kind.
	BeginRound(f RequestFault) (seen string, err error)
	EndRound(ctx context.Context, f RequestFault) (seen string, err error)
	// JudgeStep waits until the rules are decided, or until that time of the run's clock, and records how they stand.
	JudgeStep(ctx context.Context, bound time.Duration) (seen string, err error)
	// AwaitLoadEnd is called after the last fault. It returns true as soon as the load can end before its planned time.
	AwaitLoadEnd(ctx context.Context) bool
	// NoteDropped says that the connections from the host to the node carry nothing more.
	NoteDropped(host, node string)
	NodeFinder
	FaultSkipper
}

// A FaultSkipper knows whether the faults on an application do nothing, because its start has failed.
type FaultSkipper interface{ SkipsFaults() bool }

// MaxDelay is the part of a scenario's load that is reserved for steps that come late.
const MaxDelay = time.Minute

// LockHolder is the target that stands for the instance of each service that leads, or else for its first one.
const LockHolder = "lock-holder"

// A NodeFinder knows which node an application depends on.
type NodeFinder interface {
	// AppNode returns the node that carries most of the application's watches, or else its keep-alives.
	AppNode() (string, error)
}

// The steps that an administrator performs on an application's data.
const (
	RevokeLeases admin.Step = "revoking leases"
	RewriteKeys  admin.Step = "rewriting keys"
)

// RevokeLeasesOf returns the step that revokes only the leases of the instance on the host, or all if host is "".
func RevokeLeasesOf(host string) admin.Step {
	if host == "" {
		return RevokeLeases
	}
	return RevokeLeases + " of " + admin.Step(host)
}

// RevokedHost reverses RevokeLeasesOf. It returns false for any other step.
func RevokedHost(s admin.Step) (host string, ok bool) {
	rest, ok := strings.CutPrefix(string(s), string(RevokeLeases))
	return strings.TrimPrefix(rest, " of "), ok
}

// Limits on a snapshot, so that taking it stays a light load. What exceeds them is left out.
const (
	MaxLeases    = 500
	MaxRanges    = 100
	MaxRangeKeys = 1000
)

// A Query says what a snapshot must show.
type Query struct {
	HasLease func(id int64) bool
	Ranges   []Range
	Listed   map[int64]bool // the leases whose keys the last snapshot showed
}

// LeasesToList returns up to MaxLeases of the leases. Those of the last snapshot come first, so that a new lease makes
// no key disappear.
func (q Query) LeasesToList(ids []int64) []int64 {
	var old, fresh []int64
	for _, id := range slices.Sorted(slices.Values(ids)) {
		if q.Listed[id] {
			old = append(old, id)
		} else {
			fresh = append(fresh, id)
		}
	}
	return append(old, fresh...)[:min(len(ids), MaxLeases)]
}

// A Snapshot is the state of the store at one revision, and its leases at about that time.
type Snapshot struct {
	Revision int64
	LeaseIDs []int64
	Leases   []Lease // at most MaxLeases
	// Keys has the first MaxRangeKeys keys of each range of the query.
	Keys map[Range]map[string]KeyState
	// Totals has the number of keys of each range that has more.
	Totals map[Range]int
}

// Modified returns the revision of the key's last change, or 0 if the snapshot does not have the key.
func (s Snapshot) Modified(key string) (revision int64) {
	for _, states := range s.Keys {
		revision = max(revision, states[key].Modified)
	}
	return revision
}

// A Lease is a lease that has not expired.
type Lease struct {
	ID             int64
	TTL, Remaining time.Duration // in whole seconds, rounded down
	Keys           []string
}

// KeyState is a key without its value.
type KeyState struct {
	Created, Modified int64 // revisions
}
