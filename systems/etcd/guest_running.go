package etcd

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

const (
	// defaultPrefix is the parent of the prefixes of runs for which the user gave none.
	defaultPrefix = "/reckon/"
	// heartbeatPrefix, under defaultPrefix, holds one heartbeat key for each such run.
	heartbeatPrefix = ".running/"
	// heartbeatInterval is how often a run rewrites its heartbeat key.
	heartbeatInterval = 5 * time.Second
	// heartbeatTimeout is how long a heartbeat key must stay unchanged, while the cluster responds, before its run
	// counts as over. It is longer than a lease's TTL.
	heartbeatTimeout = 3 * heartbeatInterval
)

// A runRegistration holds this run's heartbeat key and what it has seen of other runs' keys. A killed run leaves its
// keys to expire with their leases, but every new leader renews those. So the next run removes them, once the killed
// run is certainly over.
type runRegistration struct {
	home         *guest // a guest under defaultPrefix, which sees the keys of all runs
	client       *clientv3.Client
	run          string // empty if the user chose the prefix
	lease        clientv3.LeaseID
	registeredAt time.Time
	others       map[string]heartbeat // by the name of their runs
	swept        []string

	stop    context.CancelFunc
	renewed sync.WaitGroup
}

// heartbeat is the state of another run's heartbeat key when this run registered.
type heartbeat struct {
	revision int64
	idle     time.Duration // since its last renewal; 0 unless the run is on this machine
}

// randomPart matches the element that makes a default prefix unique, at the start of a text.
var randomPart = regexp.MustCompile(`^[0-9a-f]{8}/`)

// runName returns the name of the run with that prefix. It returns "" unless the prefix is directly under
// defaultPrefix, or is such a prefix and a randomPart.
func runName(prefix string) string {
	run, ok := strings.CutPrefix(prefix, defaultPrefix)
	name, rest, _ := strings.Cut(run, "/")
	if !ok || name == "" || rest != randomPart.FindString(rest) {
		return ""
	}
	return strings.TrimSuffix(run, "/")
}

// register writes this run's heartbeat key and reads those of other runs. An error means that the user lacks
// permission, and then nothing is cleaned up.
func (r *runRegistration) register(
	ctx context.Context, v *externalCluster, members []reckon.Member, dial reckon.Dial,
) (err error) {
	access := v.etcd.users.guest.access
	if r.run = runName(access.Prefix); r.run == "" {
		return nil
	}
	access.Prefix = defaultPrefix
	r.home = &guest{}
	if err := r.home.enter(access, func(error) {}); err != nil {
		return err
	}
	if r.client, err = newEtcdClient(members, dial, v.etcd.tls, r.home.options()); err != nil {
		return err
	}
	all, err := r.client.Get(ctx, heartbeatPrefix, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	r.registeredAt = time.Now()
	r.others = map[string]heartbeat{}
	for _, kv := range all.Kvs {
		run := strings.TrimPrefix(string(kv.Key), heartbeatPrefix)
		r.others[run] = heartbeat{kv.ModRevision, timestampAge(string(kv.Value))}
	}
	granted, err := r.client.Grant(ctx, 2*guestLeaseTTL) // so that it outlives the run's other keys
	if err != nil {
		return err
	}
	r.lease = granted.ID
	if err := r.renew(ctx); err != nil {
		return err
	}
	renewing, stop := context.WithCancel(context.Background())
	r.stop = stop
	// Errors are ignored, because the cluster may be unavailable for a while.
	r.renewed.Go(func() { clock.Every(renewing, heartbeatInterval, func() { _ = r.renew(renewing) }) })
	return nil
}

// renew rewrites the run's heartbeat key and keeps its lease alive.
func (r *runRegistration) renew(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, leaseRequestTimeout)
	defer cancel()
	if _, err := r.client.Put(ctx, heartbeatPrefix+r.run, bootTimestamp(), clientv3.WithLease(r.lease)); err != nil {
		return err
	}
	return keepAlive(ctx, pb.NewLeaseClient(r.client.ActiveConnection()),
		&reckon.Op{Verb: history.KeepAlive, Lease: int64(r.lease)})
}

// bootTimestamp returns the machine's boot ID and its monotonic clock in seconds, or "" if either is unavailable.
func bootTimestamp() string {
	boot, err := os.ReadFile(bootIDFile)
	var since unix.Timespec
	if err != nil || unix.ClockGettime(unix.CLOCK_MONOTONIC, &since) != nil {
		return "" // nobody can compare it
	}
	return strings.TrimSpace(string(boot)) + " " + strconv.FormatInt(since.Sec, 10)
}

// timestampAge returns the age of a bootTimestamp from this machine's current boot, and 0 for any other.
func timestampAge(timestamp string) time.Duration {
	boot, at, ok := strings.Cut(timestamp, " ")
	currentBoot, now, _ := strings.Cut(bootTimestamp(), " ")
	from, errFrom := strconv.ParseInt(at, 10, 64)
	to, errTo := strconv.ParseInt(now, 10, 64)
	sameBoot := ok && boot == currentBoot
	parsed := errFrom == nil && errTo == nil
	if !sameBoot || !parsed || to < from {
		return 0
	}
	return time.Duration(to-from) * time.Second
}

// runIsOver reports whether the other run's key is unchanged since this run registered, and older than a lease's TTL.
func (h heartbeat) runIsOver(revision int64, since time.Duration) bool {
	return revision == h.revision && since >= heartbeatTimeout && h.idle+since > guestLeaseTTL*time.Second
}

// leave removes this run's heartbeat key, and the keys of runs that are over.
func (r *runRegistration) leave(ctx context.Context) {
	if r.client == nil {
		return
	}
	defer r.client.Close()
	if r.stop != nil {
		r.stop()
		r.renewed.Wait()
	}
	if r.lease != 0 { // the user may be allowed leases, but no writes
		_, _ = r.client.Revoke(ctx, r.lease) // otherwise it expires
	}
	if r.stop == nil {
		return // the run was never registered
	}
	all, err := r.client.Get(ctx, heartbeatPrefix, clientv3.WithPrefix())
	if err != nil {
		return // the next run cleans up
	}
	for _, kv := range all.Kvs {
		run := strings.TrimPrefix(string(kv.Key), heartbeatPrefix)
		if was, ok := r.others[run]; ok && was.runIsOver(kv.ModRevision, time.Since(r.registeredAt)) {
			r.sweep(ctx, run, clientv3.LeaseID(kv.Lease))
		}
	}
}

// sweep revokes the leases of the run's keys. A key without a lease is not the run's. Nor is one below a
// randomPart: it belongs to a run whose directory has this run's name.
func (r *runRegistration) sweep(ctx context.Context, run string, heartbeatLease clientv3.LeaseID) {
	left, err := r.client.Get(ctx, run+"/", clientv3.WithPrefix()) // with WithKeysOnly, etcd 3.7 omits the leases
	if err != nil {
		return
	}
	keys := map[clientv3.LeaseID]int{}
	for _, kv := range left.Kvs {
		isNested := randomPart.Match(kv.Key[len(run)+1:])
		if kv.Lease != 0 && !isNested {
			keys[clientv3.LeaseID(kv.Lease)]++
		}
	}
	removed := 0
	for lease, n := range keys {
		if _, err := r.client.Revoke(ctx, lease); err == nil {
			removed += n
		}
	}
	_, _ = r.client.Revoke(ctx, heartbeatLease) // otherwise it expires
	if removed > 0 {
		r.swept = append(r.swept, fmt.Sprintf("removed %d keys below %s%s/, which a run had left that did not "+
			"end by itself", removed, defaultPrefix, run))
	}
}

// Swept returns a message for each other run whose keys Leave removed.
func (c *externalCluster) Swept() []string { return c.registration.swept }
