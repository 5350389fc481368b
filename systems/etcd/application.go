package etcd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/etcd/trace"
)

var _ apprecord.Store = (*etcd)(nil)

// CanTrace reports whether this is the built-in etcd.
func (e *etcd) CanTrace() bool { return e.builtIn() }

// TraceTo makes the members trace their clients' requests.
func (e *etcd) TraceTo(dir string) { e.traceDir = dir }

// InterceptRequests makes the members ask the run about each request.
func (e *etcd) InterceptRequests() { e.intercepts = true }

// traceEnviron returns the environment that makes the member write its trace, if one was asked for.
func (e *etcd) traceEnviron(m reckon.Member) []string {
	if e.traceDir == "" {
		return nil
	}
	env := []string{trace.FileVariable + "=" + filepath.Join(e.traceDir, m.Name)}
	if e.intercepts {
		env = append(env, trace.InterceptVariable+"=1")
	}
	return env
}

// Inspect reads leases and keys, and no values.
func (e *etcd) Inspect(
	ctx context.Context, m reckon.Member, q apprecord.Query, dial reckon.Dial,
) (s apprecord.Snapshot, err error) {
	c, err := e.conn(m, dial)
	if err != nil {
		return s, err
	}
	// After this linearizable read, the member's own state is recent.
	newest, err := pb.NewKVClient(c).Range(ctx, &pb.RangeRequest{Key: []byte(history.ServingKey), CountOnly: true})
	if err != nil {
		return s, fmt.Errorf("ask %s for its revision: %w", m.Name, err)
	}
	s.Revision = newest.Header.Revision
	s.Keys = map[apprecord.Range]map[string]apprecord.KeyState{}
	s.Totals = map[apprecord.Range]int{}
	for _, r := range q.Ranges {
		keys, total, err := listKeys(ctx, c, r, s.Revision)
		if err != nil {
			return s, fmt.Errorf("ask %s for keys: %w", m.Name, err)
		}
		if s.Keys[r] = keys; total > len(keys) {
			s.Totals[r] = total
		}
	}
	if s.LeaseIDs, s.Leases, err = listLeases(ctx, c, q); err != nil {
		return s, fmt.Errorf("ask %s for leases: %w", m.Name, err)
	}
	return s, nil
}

// listKeys returns the first keys of the range, and the number of all.
func listKeys(
	ctx context.Context, c *memberConn, r apprecord.Range, revision int64,
) (map[string]apprecord.KeyState, int, error) {
	found, err := pb.NewKVClient(c).Range(ctx, &pb.RangeRequest{
		Key: []byte(r.Key), RangeEnd: []byte(r.End), Revision: revision,
		KeysOnly: true, Serializable: true, Limit: apprecord.MaxRangeKeys,
	})
	if err != nil {
		return nil, 0, err
	}
	keys := map[string]apprecord.KeyState{}
	for _, kv := range found.Kvs {
		keys[string(kv.Key)] = apprecord.KeyState{Created: kv.CreateRevision, Modified: kv.ModRevision}
	}
	return keys, int(found.Count), nil
}

// leaseQueries is how many leases are queried at once. A follower forwards each query to the leader.
const leaseQueries = 64

func listLeases(ctx context.Context, c *memberConn, q apprecord.Query) ([]int64, []apprecord.Lease, error) {
	client := pb.NewLeaseClient(c)
	all, err := client.LeaseLeases(ctx, &pb.LeaseLeasesRequest{})
	if err != nil {
		return nil, nil, err
	}
	var ids []int64
	for _, l := range all.Leases {
		if q.HasLease(l.ID) {
			ids = append(ids, l.ID)
		}
	}
	listed := q.LeasesToList(ids)
	leases := make([]apprecord.Lease, len(listed))
	var queries errgroup.Group
	queries.SetLimit(leaseQueries)
	for i, id := range listed {
		queries.Go(func() error {
			r, err := client.LeaseTimeToLive(ctx, &pb.LeaseTimeToLiveRequest{ID: id, Keys: true})
			if err != nil {
				return err
			}
			leases[i] = apprecord.Lease{
				ID: id, TTL: time.Duration(r.GrantedTTL) * time.Second,
				Remaining: time.Duration(min(r.TTL, r.GrantedTTL)) * time.Second,
			}
			for _, key := range r.Keys {
				leases[i].Keys = append(leases[i].Keys, string(key))
			}
			return nil
		})
	}
	err = queries.Wait()
	return ids, slices.DeleteFunc(leases, func(l apprecord.Lease) bool { return l.Remaining < 0 }), err
}

// CountWatchers returns how many watchers the member has, apart from that of FollowChanges.
func (e *etcd) CountWatchers(ctx context.Context, m reckon.Member, dial reckon.Dial) (int, error) {
	_, wasFollowed := e.followed.Load(m.Name)
	n, err := e.Measure(ctx, m, "etcd_debugging_mvcc_watcher_total", dial)
	if _, isFollowed := e.followed.Load(m.Name); wasFollowed && isFollowed { // too low a count would end a watch
		n--
	}
	return max(0, int(n)), err
}

// RevokeLease revokes the lease, unless it has ended.
func (e *etcd) RevokeLease(ctx context.Context, m reckon.Member, id int64, dial reckon.Dial) error {
	c, err := e.conn(m, dial)
	if err != nil {
		return err
	}
	_, err = pb.NewLeaseClient(c).LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: id})
	if errors.Is(rpctypes.Error(err), rpctypes.ErrLeaseNotFound) {
		return nil
	}
	return err
}

// RewriteKey gives the key a new revision, unless it is gone.
func (e *etcd) RewriteKey(ctx context.Context, m reckon.Member, key string, dial reckon.Dial) error {
	c, err := e.conn(m, dial)
	if err != nil {
		return err
	}
	_, err = pb.NewKVClient(c).Put(ctx, &pb.PutRequest{Key: []byte(key), IgnoreValue: true, IgnoreLease: true})
	if errors.Is(rpctypes.Error(err), rpctypes.ErrKeyNotFound) {
		return nil
	}
	return err
}
