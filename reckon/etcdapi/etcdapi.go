// Package etcdapi defines what the parts of the workload api share: its kinds of requests, its record, and etcd's
// refusals and known deviations.
//
// The workload plans only the time and the [Kind] of each request. Package draw makes the request from what the client
// has seen, a [Client] sends and records it, and package model checks the answer.
package etcdapi

import (
	"fmt"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Feature is the feature of a system that is a [Dialer].
const Feature reckon.Feature = "etcd's whole API"

// Prefix begins every key of the workload. It has reckon's name, so that no user's program writes there by chance.
const Prefix = "reckon-api/"

// IsKey reports whether the key ends with Prefix and one letter, as those of the workload do. A dataset's prefix may
// come before that.
func IsKey(key string) bool { return key != "" && strings.HasSuffix(key[:len(key)-1], Prefix) }

// The lease IDs that clients choose are FirstLeaseID and the LeaseIDs-1 that follow it.
const (
	FirstLeaseID = 0xa91 << 40
	LeaseIDs     = 1 << 40
)

// A Kind is a class of requests that etcd serves in the same way.
type Kind string

// The kinds that go through etcd's log.
const (
	Put      Kind = "put"
	LargePut Kind = "large-put" // makes the history large enough for fragments
	Delete   Kind = "delete"
	Txn      Kind = "txn"
	Grant    Kind = "grant"
	Revoke   Kind = "revoke"
)

// The kinds of linearizable reads.
const (
	Range       Kind = "range"
	RangeStream Kind = "range-stream" // a plain range before etcd 3.7
	ReadTxn     Kind = "read-txn"
)

// The kinds that a node may answer without a majority.
const (
	LocalRange Kind = "local-range"
	LocalTxn   Kind = "local-txn"
	Malformed  Kind = "malformed"
	Compact    Kind = "compact" // always one that must be refused
	KeepAlive  Kind = "keep-alive"
	TimeToLive Kind = "time-to-live"
	Leases     Kind = "leases"
	Watch      Kind = "watch"       // a stream with a few watches
	LargeWatch Kind = "large-watch" // a watch of the last large puts
	CrowdWatch Kind = "crowd-watch" // a stream with so many watches that etcd has to hold events back
)

// Op returns the client's n-th operation. Its Key names the request, and identifies it in the record.
func (k Kind) Op(n int) reckon.Op {
	op := reckon.Op{Stage: history.Load, Verb: history.API, Key: fmt.Sprintf("%s %d", k, n)}
	switch k {
	case Put, LargePut, Delete, Txn, Grant, Revoke:
		op.Kind = history.Write
	case Range, RangeStream, ReadTxn:
	default:
		op.Serializable = true
	}
	return op
}

// IsWatch reports whether the kind is that of a watch stream.
func (k Kind) IsWatch() bool { return k == Watch || k == LargeWatch || k == CrowdWatch }

// KindOf returns the kind in the name of a request.
func KindOf(name string) Kind {
	kind, _, _ := strings.Cut(name, " ")
	return Kind(kind)
}

// A Workload has operations with the verb history.API.
type Workload interface {
	// SentDeviations returns the names of the known deviations whose requests are not avoided.
	SentDeviations() []string
}

// A Dialer is a system that can send such operations.
type Dialer interface {
	// DialAPI returns a client of the members. It does not wait for connections.
	DialAPI(members []reckon.Member, dial reckon.Dial, c Config) (Client, error)
}

// A Client draws, sends and records a request for each operation. Close ends its part of the record.
type Client = reckon.Client

// Config is what a Client needs to know of the run.
type Config struct {
	Setting reckon.Setting
	Client  int // index in Setting.Clients
	Policy  reckon.ClientPolicy
	Next    reckon.System // the version that a fault switches to, or nil
	Sent    []string      // see Workload
	Now     func() time.Duration
	Record  func(line []byte) // the line has no newline
}
