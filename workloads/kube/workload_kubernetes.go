package kube

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/workloads"
)

func init() {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "kubernetes",
		Doc: "what a Kubernetes API server asks of etcd: paginated lists and watches of pods, updates by " +
			"compare-and-swap, events that expire with their lease",
		New: func(fs *pflag.FlagSet) reckon.Workload {
			k := &kubernetes{}
			workloads.RateVar(fs, &k.rate)
			fs.IntVar(&k.pods, "pods", 200, "pods in the cluster")
			return k
		},
	})
}

// kubernetes imitates the API server's storage layer (k8s.io/apiserver, storage/etcd3). An update compares the revision
// that the server saw last, and reads the object if another update came first. Lists are read in pages at one revision,
// and a watch continues from a list.
type kubernetes struct {
	rate float64
	pods int
}

const (
	podPrefix   = "/registry/pods/"
	eventPrefix = "/registry/events/"
	// pageSize is the number of objects in a page of a list.
	pageSize = 50
	// eventLease is how long new events are attached to the same lease.
	eventLease = 2 * time.Second
)

// eventTTL returns how long events last: four seconds, or etcd's minimum lease if that is longer.
func eventTTL(s reckon.Setting) time.Duration { return max(4*time.Second, s.LeastLease()) }

func podKey(n int) string { return fmt.Sprintf("%sdefault/pod-%05d", podPrefix, n) }

var _ reckon.Describer[reckon.WorkloadInfo] = (*kubernetes)(nil)

func (*kubernetes) Info() reckon.WorkloadInfo {
	return reckon.WorkloadInfo{Needs: []reckon.Feature{reckon.Transactions, reckon.Leases, reckon.Watches}}
}

var _ reckon.Validator = (*kubernetes)(nil)

// Validate returns an error for a load that cannot be sent.
func (k *kubernetes) Validate(reckon.Setting) error {
	switch {
	case !(k.rate > 0 && k.rate <= 1e6):
		return fmt.Errorf("--rate %v: must be above 0 and at most 1,000,000", k.rate)
	case k.pods < 1 || k.pods > 99_999:
		return fmt.Errorf("--pods %d: must be from 1 to 99,999", k.pods)
	}
	return nil
}

func (k *kubernetes) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	p := workloads.NewPace(s, k.rate)
	return func(yield func(reckon.Op) bool) {
		leased := -1 // the period whose lease was granted
		for n := client; ; n += len(s.Clients) {
			due := p.Due(n)
			period := int(due / eventLease)
			lease := int64(1e9) + int64(period*len(s.Clients)+client)
			op := k.randomOp(rng, n, lease)
			if period != leased {
				leased = period
				op = reckon.Op{Kind: history.Write, Verb: history.Grant, Lease: lease, TTL: int64(eventTTL(s) / time.Second)}
			}
			op.Stage = history.Load
			op.Due = due
			if !yield(op) {
				return
			}
		}
	}
}

// randomOp returns the operation of arrival n. Of 20 operations, 4 read a pod, 2 read a page of the list, 2 write an
// event, 1 deletes a pod and 11 update one.
func (k *kubernetes) randomOp(rng *rand.Rand, n int, lease int64) reckon.Op {
	name := podKey(rng.IntN(k.pods))
	chance := rng.IntN(20)
	switch {
	case chance < 4:
		return reckon.Op{Key: name, Serializable: chance == 0}
	case chance < 6: // a page of the list as of one revision
		start := podKey(rng.IntN(k.pods) / pageSize * pageSize)
		get := history.Action{Do: history.Get, Key: podPrefix, Prefix: true, Limit: pageSize, Start: start}
		if chance == 5 {
			get.At = history.LastSeen
		}
		return reckon.Op{Txn: &history.Txn{Then: []history.Action{get}}}
	case chance < 8:
		pod := strings.TrimPrefix(name, podPrefix+"default/")
		key := fmt.Sprintf("%sdefault/%s.%x", eventPrefix, pod, n)
		return reckon.Op{Kind: history.Write, Key: key, Value: fmt.Sprintf("event %d", n), Lease: lease}
	}
	change := history.Action{Do: history.Put, Key: name, Value: fmt.Sprintf("pod %d", n)}
	if chance == 8 { // its controller creates it again by the next update
		change = history.Action{Do: history.Delete, Key: name}
	}
	return reckon.Op{Kind: history.Write, Txn: &history.Txn{
		If:   []history.Compare{{Key: name, What: history.ModifiedOf, Is: "=", Number: history.LastSeen}},
		Then: []history.Action{change}, Else: []history.Action{{Do: history.Get, Key: name}},
	}}
}

var _ reckon.WatchStarter = (*kubernetes)(nil)

// Watches returns a watch of pods and a watch of events for each client, like those of an API server.
func (k *kubernetes) Watches(reckon.Setting, int) []reckon.Watch {
	return []reckon.Watch{{Key: podPrefix, Prefix: true}, {Key: eventPrefix, Prefix: true, From: 1}}
}

var _ reckon.FinalReader = (*kubernetes)(nil)

// Final reads every pod.
func (k *kubernetes) Final(reckon.Setting) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for n := range k.pods {
			if !yield(reckon.Op{Stage: history.Final, Kind: history.Read, Key: podKey(n)}) {
				return
			}
		}
	}
}

// Checks verify etcd's guarantees for revisions, watches and leases.
func (k *kubernetes) Checks(s reckon.Setting) []reckon.Check {
	return []reckon.Check{
		workloads.SharedCheck("revisions", check.Revisions), workloads.SharedCheck("watch", workloads.CheckWatches),
		workloads.LeaseCheck(s),
	}
}
