// Package fleet makes many workers generate and verify trees at a caller's command, coordinated by
// etcd. It is the protocol of Kibishii, whose callers (shell scripts with etcdctl and jq) work
// unchanged. deploy/kibishii/README.md lists its keys and their JSON.
//
// A worker with one root is the node <nodeID>. A worker with several roots is as many nodes, each
// named <nodeID><basename(root)>, whose keys are created and deleted together. So the keys show which
// is the case: the value of a single key is the node's name; if several keys share a value, the
// last elements of the keys are the names.
//
// The other keys are ours, and no caller needs them:
//
//	/kibishii/commands/<opID>   the command: created with the control key, so that it is put once, or by a node
//	/kibishii/starting/<opID>   the nodes that the operation started with, while it runs
//	/kibishii/running/<opID>    a digest of their names: created with the operation's key, deleted when it ends
//	/kibishii/folder            the aggregator; on its lease
//	/kibishii/generated/<pass>  the last operation that generated this pass, as it ended
//	/kibishii/frozen            holds back later generates; on a lease, which is the timeout of the freeze
//	/kibishii/thawed            the revision of the last freeze that was ended in time
//	/kibishii/fleet-size        the number of nodes; all workers watch it, so a put also wakes them
//	/kibishii/substitute        the node that last offered to create an operation in the aggregator's place
//	/kibishii/roster            the names of the nodes of a recent operation, compressed
//	/kibishii/series/<opID>     which nodes generated the passes whose keys GeneratePasses has deleted
//	/kibishii/series-lock       held by the caller that generates several passes; on its lease
//
// # Guarantees
//
// A node is distinguished from an earlier one of the same name by its fence, the revision that created its key. One
// of the nodes that see a command creates the operation, in one transaction with the list of the registered nodes and
// their fences. A node puts its result in a transaction that requires its fence and the running operation. So a node
// whose lease expired is never counted, and no result comes after the end.
//
// One worker, the aggregator, sees the results in order of revision and writes them to the operation's key in batches.
// If n workers each compared and swapped that key, they would need n*n attempts. If the aggregator dies, another worker
// takes over when its lease has expired.
//
// An operation ends when each of its nodes has a result or has lost its lease, or at its deadline. It is a success if
// each node has put a successful result and none has lost its lease before the end. The final transaction checks the
// fences of up to 127 nodes, which is etcd's limit. Any further node may lose its lease unnoticed between the
// aggregator's last update and the end. The deadline is measured by the aggregator's clock. After a takeover, it counts
// from the start time recorded by the node that created the operation. If no node is left to aggregate, the caller ends
// the operation.
//
// A worker executes the values of the control key in order, one at a time. It skips a command that it has already
// executed, or whose operation has ended or started without this node. So a value that is put twice is executed once.
// If two commands have the same number, the operation fails, since the outcome of the first says nothing about the
// second.
//
// # Failover
//
// A worker or a caller uses one member until that fails. An idle worker notices a member that is cut off when it renews
// its lease, at most 3/8 of the lease later. It then waits 1 s for an answer, and moves to the next member. Slow links
// lengthen that wait, and an overloaded etcd raises it to 5 s, for the caller too.
//
// # Restores
//
// Workers, the aggregator and callers all read their state again when their watch ends or one of their keys is deleted
// (store.reconcile). A worker whose key is gone registers again, and a caller whose command is gone returns an error.
// A node remembers its commands, so one that a restore brings back gets a result and is not executed again.
package fleet

import (
	"path/filepath"
	"strings"
	"unicode"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

const (
	root            = "/kibishii/"
	controlKey      = root + "control"
	aggregatorKey   = root + "folder"
	frozenKey       = root + "frozen"
	thawedKey       = root + "thawed"
	fleetSizeKey    = root + "fleet-size" // sorts between controlKey and aggregatorKey
	substituteKey   = root + "substitute"
	rosterKey       = root + "roster"
	seriesPrefix    = root + "series/"
	seriesLockKey   = root + "series-lock"
	nodesPrefix     = root + "nodes/"
	opsPrefix       = root + "ops/"
	statusPrefix    = root + "status/"
	resultsPrefix   = root + "results/"
	commandsPrefix  = root + "commands/"
	startingPrefix  = root + "starting/"
	runningPrefix   = root + "running/"
	generatedPrefix = root + "generated/"
)

// A nodeRecord is a node as it is registered in the store.
type nodeRecord struct {
	Name  string `json:"name"`
	Key   string `json:"key"`   // below nodesPrefix
	Fence int64  `json:"fence"` // the revision that created the key
}

// nodeRecords returns the nodes that the keys register, in the same order.
func nodeRecords(kvs []*mvccpb.KeyValue) []nodeRecord {
	shared := map[string]int{}
	for _, kv := range kvs {
		shared[string(kv.Value)]++
	}
	var all []nodeRecord
	for _, kv := range kvs {
		m := nodeRecord{
			Name: string(kv.Value), Key: strings.TrimPrefix(string(kv.Key), nodesPrefix), Fence: kv.CreateRevision,
		}
		if shared[m.Name] > 1 || !validName(m.Name) {
			m.Name = m.Key
		}
		all = append(all, m)
	}
	return all
}

// validName reports whether the name can be part of a key, a list of names and a line.
func validName(s string) bool {
	return s != "" && !strings.ContainsAny(s, ",/") && !strings.ContainsFunc(s, unicode.IsControl)
}

// volumeName returns the last element of the root, which is part of a node's key.
func volumeName(root string) string {
	abs, err := filepath.Abs(root)
	if err != nil { // there is no working directory
		return filepath.Base(root)
	}
	return filepath.Base(abs)
}
