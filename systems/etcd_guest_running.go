package systems

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/clock"
	"github.com/reckon-bench/reckon/reckon/history"
)

const (
	// home is below which runs have their keys that people gave no prefix of their own.
	home = "/reckon/"
	// running is where each of them has a key that it renews, below home.
	running = ".running/"
	// renewal is how often.
	renewal = 5 * time.Second
	// patience is for how long such a key must stand still, while the cluster answers, before its run is over. Then
	// it has also stood still for longer than a lease lasts.
	patience = 3 * renewal
)

// A tenancy is a run's key in the list of those that run, and what it has seen of others there. A run that was
// killed leaves its keys to their leases, and each new leader renews those: whoever comes next removes them, once that
// run is certainly over.
type tenancy struct {
	home   *guest // whose keys are those of all runs
	client *clientv3.Client
	run    string // "" where people gave a prefix of their own
	lease  clientv3.LeaseID
	came   time.Time
	others map[string]seen // by the name of their runs
	swept  []string

	stop    context.CancelFunc
	renewed sync.WaitGroup
}

// seen is what a run's key was when this one came.
type seen struct {
	revision int64
	idle     time.Duration // since it was last renewed, where its run is on this machine; else 0
}

// tenant returns the name of the run with that prefix; "" where it is not among those that are listed.
func tenant(prefix string) string {
	run, ok := strings.CutPrefix(prefix, home)
	if run = strings.TrimSuffix(run, "/"); !ok || run == "" || strings.Contains(run, "/") {
		return ""
	}
	return run
}

// move lists the run, and looks who else is listed. An error means that this user may not: then nobody cleans up.
func (t *tenancy) move(ctx context.Context, v *visited, members []reckon.Member, dial reckon.Dial) (err error) {
	access := v.etcd.users.guest.access
	if t.run = tenant(access.Prefix); t.run == "" {
		return nil
	}
	access.Prefix = home
	t.home = &guest{}
	if err := t.home.enter(access, func(error) {}); err != nil {
		return err
	}
	if t.client, err = newEtcdClient(members, dial, v.etcd.tls, t.home.options()); err != nil {
		return err
	}
	all, err := t.client.Get(ctx, running, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	t.came, t.others = time.Now(), map[string]seen{}
	for _, kv := range all.Kvs {
		t.others[strings.TrimPrefix(string(kv.Key), running)] = seen{kv.ModRevision, idle(string(kv.Value))}
	}
	granted, err := t.client.Grant(ctx, 2*stayTTL) // so that it outlives the run's other keys
	if err != nil {
		return err
	}
	t.lease = granted.ID
	if err := t.renew(ctx); err != nil {
		return err
	}
	renewing, stop := context.WithCancel(context.Background())
	t.stop = stop
	t.renewed.Go(func() { clock.Every(renewing, renewal, func() { _ = t.renew(renewing) }) }) // the cluster may be away
	return nil
}

// renew says that the run goes on.
func (t *tenancy) renew(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stayRequest)
	defer cancel()
	if _, err := t.client.Put(ctx, running+t.run, now(), clientv3.WithLease(t.lease)); err != nil {
		return err
	}
	return keepAlive(ctx, pb.NewLeaseClient(t.client.ActiveConnection()), &reckon.Op{Verb: history.KeepAlive, Lease: int64(t.lease)})
}

// now returns the machine's name for the time since it was started, and that time in seconds.
func now() string {
	boot, err := os.ReadFile(tokenKey)
	var since unix.Timespec
	if err != nil || unix.ClockGettime(unix.CLOCK_MONOTONIC, &since) != nil {
		return "" // nobody can compare it
	}
	return strings.TrimSpace(string(boot)) + " " + strconv.FormatInt(since.Sec, 10)
}

// idle returns how long ago that was now, if it was on this machine; otherwise 0.
func idle(then string) time.Duration {
	boot, at, ok := strings.Cut(then, " ")
	here, today, _ := strings.Cut(now(), " ")
	from, errFrom := strconv.ParseInt(at, 10, 64)
	to, errTo := strconv.ParseInt(today, 10, 64)
	if !ok || boot != here || errFrom != nil || errTo != nil || to < from {
		return 0
	}
	return time.Duration(to-from) * time.Second
}

// over reports whether the run is: its key has stood still since this one came, for longer than a lease lasts.
func (s seen) over(revision int64, since time.Duration) bool {
	return revision == s.revision && since >= patience && s.idle+since > stayTTL*time.Second
}

// leave takes the run off the list, and removes what runs left that are over.
func (t *tenancy) leave(ctx context.Context) {
	if t.client == nil {
		return
	}
	defer t.client.Close()
	if t.stop != nil {
		t.stop()
		t.renewed.Wait()
	}
	if t.lease != 0 { // also where the user may have leases, and may not write
		_, _ = t.client.Revoke(ctx, t.lease) // it ends by itself
	}
	if t.stop == nil {
		return // it was never listed
	}
	all, err := t.client.Get(ctx, running, clientv3.WithPrefix())
	if err != nil {
		return // the next run will
	}
	for _, kv := range all.Kvs {
		run := strings.TrimPrefix(string(kv.Key), running)
		if was, ok := t.others[run]; ok && was.over(kv.ModRevision, time.Since(t.came)) {
			t.sweep(ctx, run, clientv3.LeaseID(kv.Lease))
		}
	}
}

// sweep ends the leases of the run's keys. A key without one is not the run's.
func (t *tenancy) sweep(ctx context.Context, run string, listed clientv3.LeaseID) {
	left, err := t.client.Get(ctx, run+"/", clientv3.WithPrefix()) // asked for keys only, 3.7 leaves out their leases
	if err != nil {
		return
	}
	keys := map[clientv3.LeaseID]int{}
	for _, kv := range left.Kvs {
		if kv.Lease != 0 {
			keys[clientv3.LeaseID(kv.Lease)]++
		}
	}
	gone := 0
	for lease, n := range keys {
		if _, err := t.client.Revoke(ctx, lease); err == nil {
			gone += n
		}
	}
	_, _ = t.client.Revoke(ctx, listed) // it ends by itself
	if gone > 0 {
		t.swept = append(t.swept, fmt.Sprintf("removed %d keys below %s%s/, which a run had left that did not end by itself", gone, home, run))
	}
}

// Swept returns what Leave removed of other runs, for people.
func (v *visited) Swept() []string { return v.tenancy.swept }
