// Package external has the contract of a store that already runs, and that reckon does not own.
package external

import (
	"context"
	"errors"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Systems has the systems that reckon observe knows, by the same names as in [reckon.Systems].
var Systems = reckon.Catalogue[System]{Kind: "system"}

// A System connects to an existing cluster, for reckon observe. It starts no process and administers
// nothing. All its keys lie below a prefix and are attached to a lease.
type System interface {
	reckon.System
	// Enter sets the credentials and the prefix of all later keys, ranges, watches and locks. lost is called if keys
	// were deleted because a lease expired early.
	Enter(a Access, lost func(error)) error
	// Visit checks that the prefix is empty and that the user may write there. It returns the typical latency of such a
	// write.
	Visit(ctx context.Context, members []reckon.Member, dial reckon.Dial) (usual time.Duration, err error)
	// Leave deletes everything below the prefix. Its error wraps ErrKeysGone if some keys were already gone.
	Leave(ctx context.Context) error
	// Names returns the members' names by member ID.
	Names(ctx context.Context, through reckon.Member, dial reckon.Dial) (map[uint64]string, error)
	// Vitals returns the member's detailed status.
	Vitals(ctx context.Context, m reckon.Member, dial reckon.Dial) (Vitals, error)
	// Addresses returns the members' advertised client URLs by member ID. A proxy may return its own URLs instead. The
	// error then wraps ErrProxy.
	Addresses(ctx context.Context, through reckon.Member, dial reckon.Dial) (map[uint64][]string, error)
	// Answering opens that many connections to the address, and returns the IDs of the members that answer. Behind a
	// load balancer there can be several.
	Answering(ctx context.Context, at reckon.Member, dial reckon.Dial, connections int) (map[uint64]bool, error)
	// DefaultQuota returns the members' default storage quota, in bytes.
	DefaultQuota() int64
	// Swept describes the leftovers of killed runs that Leave has removed too.
	Swept() []string
	// LimitWrites sets whom all clients ask before a request that stores data. It must not be called while one writes.
	LimitWrites(AdmitWrite)
}

// ErrKeysGone is wrapped by errors that report keys that expired during the run. The history then shows that loss, and
// says nothing about the store.
var ErrKeysGone = errors.New("the run's keys disappeared before the run ended")

// Access holds a System's key prefix and credentials. It is never recorded.
type Access struct {
	Prefix         string
	User, Password string
	Token          string // replaces User and Password
}

// Vitals are the detailed status that a member reports.
type Vitals struct {
	reckon.Status
	Leads   uint64 // the ID of the leader that it knows; 0 for none
	ID      uint64 // its member ID
	Version string
	Alarms  []string           // descriptions of the alarms that name no member
	Raised  []Alarm            // the alarms that name a member, this one or another
	Learner bool               // it has no vote yet, and serves no clients
	Size    int64              // of its database, in bytes
	Quota   int64              // the size above which it rejects writes; 0 if it reports none
	Commits uint64             // how many proposals its cluster has committed since it began
	Sample  map[string]float64 // those metrics of a MetricsReader that the same response contains
}

// An Alarm is raised by a member of the cluster.
type Alarm struct {
	Member uint64
	Kind   string // "NOSPACE"
}

// ErrProxy is wrapped by errors that say that a proxy answered in the place of a cluster.
var ErrProxy = errors.New("a proxy answers, and does not tell which members are behind it")

// AdmitWrite returns an error if a request of that many bytes must not be sent. Otherwise done must be called with the
// request's outcome.
type AdmitWrite func(ctx context.Context, bytes int) (done func(history.Outcome), err error)
