package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/external"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
)

func init() {
	external.Systems.Register(reckon.Word[external.System]{
		Name: "etcd", Doc: "an etcd cluster that runs already",
		New: func(fs *pflag.FlagSet) external.System {
			e := &etcd{name: "etcd", watches: watchesAhead}
			flags.FailureTimeoutVar(fs, &e.electionTimeout)
			flags.ChoiceVar(fs, &e.reads, "reads", linearizable, []string{linearizable, serializable},
				"how clients read: linearizable, or serializable (from the member's own state, which may be stale)")
			e.keepalive.bind(fs)
			e.users.guest = &guest{}
			return &externalCluster{guestMethods: e, etcd: e}
		},
	})
}

// externalCluster is a running cluster that reckon does not own. It has etcd's client and read-only queries, but no
// control over members.
type externalCluster struct {
	guestMethods
	etcd   *etcd
	client *clientv3.Client // for reckon's own requests

	registration runRegistration
}

// guestMethods is the subset of etcd's methods that an externalCluster exposes.
type guestMethods interface {
	reckon.System
	reckon.PolicyDialer
	reckon.MetricsReader
	admin.MetricQuerier
	reckon.Guarantor
}

// Command returns an empty command, because the members are already running.
func (*externalCluster) Command(reckon.Member, []reckon.Member) reckon.Command {
	return reckon.Command{}
}

var _ reckon.Describer[reckon.SystemInfo] = (*externalCluster)(nil)

// Info has only those of etcd's facts that do not depend on how the nodes were started.
func (c *externalCluster) Info() reckon.SystemInfo {
	own := c.etcd.Info()
	return reckon.SystemInfo{
		Serving: own.Serving, Revisions: own.Revisions, Features: own.Features, MaxRequestBytes: defaultMaxRequestBytes,
	}
}

var _ reckon.Validator = (*externalCluster)(nil)

func (c *externalCluster) Validate(_ reckon.Setting) error { return c.etcd.keepalive.validate() }

// Enter sets the key prefix and the user.
func (c *externalCluster) Enter(a external.Access, lost func(error)) error {
	return c.etcd.users.guest.enter(a, lost)
}

// Visit measures the usual write latency with probeWrites writes, or with as many as fit into probeDuration.
const (
	probeWrites   = 10
	probeDuration = time.Second
)

// Visit checks that the user may read and write under the prefix, and that the prefix is empty. It returns the median
// write latency.
func (c *externalCluster) Visit(
	ctx context.Context, members []reckon.Member, dial reckon.Dial,
) (median time.Duration, err error) {
	g := c.etcd.users.guest
	if c.client, err = newEtcdClient(members, dial, c.etcd.tls, c.etcd.users.dialOptions(clientUser)); err != nil {
		return 0, fmt.Errorf("make an etcd client: %w", err)
	}
	g.leases.startRenewing(c.client)
	defer func() {
		if err == nil {
			return
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaseRequestTimeout)
		defer cancel()
		c.registration.leave(ctx)
		_ = g.leases.revokeAll(ctx, c.client) // leases that are not revoked expire
		c.client.Close()
	}()
	existing, err := c.client.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return 0, g.explainRefusal("read", err)
	}
	if existing.Count > 0 {
		return 0, fmt.Errorf("--prefix %s: it already holds %d keys; choose an unused prefix",
			g.access.Prefix, existing.Count)
	}
	if err := c.checkRemoval(ctx); err != nil {
		return 0, err
	}
	if err := c.claimPrefix(ctx); err != nil {
		return 0, err
	}
	// If the user may not register the run, only its leases clean up after it.
	_ = c.registration.register(ctx, c, members, dial)
	var latencies []time.Duration
	begun := time.Now()
	for len(latencies) == 0 || (len(latencies) < probeWrites && time.Since(begun) < probeDuration) {
		start := time.Now()
		if _, err := c.client.Put(ctx, history.ServingKey, "visit"); err != nil {
			return 0, g.explainRefusal("write", err)
		}
		latencies = append(latencies, time.Since(start))
	}
	if _, err := c.client.Delete(ctx, history.ServingKey); err != nil {
		return 0, g.explainRefusal("write", err)
	}
	slices.Sort(latencies)
	return latencies[len(latencies)/2], nil
}

// ownerKey exists below the prefix for as long as the run lasts.
const ownerKey = "reckon/owner"

// claimPrefix returns an error if another run, which began at the same time, found the prefix empty too and was faster.
func (c *externalCluster) claimPrefix(ctx context.Context) error {
	g := c.etcd.users.guest
	unclaimed := clientv3.Compare(clientv3.CreateRevision(ownerKey), "=", 0)
	resp, err := c.client.Txn(ctx).If(unclaimed).Then(clientv3.OpPut(ownerKey, "")).Commit()
	if err != nil {
		return g.explainRefusal("write", err)
	}
	if !resp.Succeeded {
		return fmt.Errorf("--prefix %s: another run uses it; choose an unused prefix", g.access.Prefix)
	}
	return nil
}

// checkRemoval returns an error if the run could not remove its keys again. kine, for one, accepts writes, but neither
// deletes keys nor revokes leases. The key and the lease that it tries do not exist, so it changes nothing.
func (c *externalCluster) checkRemoval(ctx context.Context) error {
	_, err := c.client.Delete(ctx, history.ServingKey)
	if err == nil {
		_, err = c.client.Revoke(ctx, 1) // the load's first lease, above this run's random base
	}
	switch code := status.Code(err); {
	case err == nil || errors.Is(err, rpctypes.ErrLeaseNotFound):
		return nil
	case code == codes.Unimplemented || strings.Contains(messageOf(err), "not supported"):
		return fmt.Errorf("the server has only a part of etcd's API, so the run could not remove its keys: %s",
			messageOf(err))
	}
	return c.etcd.users.guest.explainRefusal("write", err)
}

// explainRefusal turns the error of one of Visit's requests into a message for the user.
func (g *guest) explainRefusal(what string, err error) error {
	if plain := g.explainAccessError(err); plain != nil {
		return plain
	}
	if messageOf(err) == rpctypes.ErrorDesc(rpctypes.ErrGRPCPermissionDenied) {
		who := "without --user, the client"
		if g.access.User != "" {
			who = "the user " + g.access.User
		}
		return fmt.Errorf("%s may not %s below %s: want a role with that right, as from "+
			"etcdctl role grant-permission ROLE readwrite --prefix=true %[3]s", who, what, g.access.Prefix)
	}
	return fmt.Errorf("%s a key below %s: %w", what, g.access.Prefix, err)
}

// explainAccessError returns a clearer error if credentials are missing or wrong, or if the server is silent or not
// etcd. Otherwise it returns nil.
func (g *guest) explainAccessError(err error) error {
	text := messageOf(err)
	notGRPC := strings.Contains(text, "reading server preface") && !strings.Contains(text, "remote error")
	switch {
	case notGRPC && strings.Contains(text, net.ErrClosed.Error()): // gRPC gave up, as it does on a paused member
		return fmt.Errorf("it accepts connections, but sends nothing: %w", context.DeadlineExceeded)
	case text == rpctypes.ErrorDesc(rpctypes.ErrGRPCUserEmpty):
		return errors.New("the cluster requires authentication: give --user and a password, as for etcdctl")
	case text == rpctypes.ErrorDesc(rpctypes.ErrGRPCAuthFailed):
		return fmt.Errorf("--user %s: the cluster knows no such user with that password", g.access.User)
	case notGRPC, status.Code(err) == codes.Unimplemented:
		return errors.New("the server answers, but is not etcd")
	}
	return nil
}

// messageOf returns the message of gRPC's error without what was wrapped around it.
func messageOf(err error) string {
	var s interface{ GRPCStatus() *status.Status }
	if errors.As(err, &s) {
		return s.GRPCStatus().Message()
	}
	return rpctypes.ErrorDesc(err) // of etcd's client
}

// Leave revokes the run's leases, which deletes their keys. It revokes them one by one, because a single lease with
// very many keys would block all clients. Keys that others wrote under the prefix stay.
func (c *externalCluster) Leave(ctx context.Context) error {
	if c.client == nil || c.etcd.users.guest.leases.stop == nil {
		return nil // nothing was written
	}
	defer c.client.Close()
	revokeErr := c.etcd.users.guest.leases.revokeAll(ctx, c.client)
	defer c.registration.leave(ctx)
	if revokeErr != nil && !errors.Is(revokeErr, external.ErrKeysGone) {
		return revokeErr
	}
	left, err := c.client.Get(ctx, "", clientv3.WithPrefix()) // with WithKeysOnly, etcd 3.7 omits the leases
	if err != nil {
		return cmp.Or(revokeErr, err)
	}
	others := 0
	for _, kv := range left.Kvs {
		if kv.Lease == 0 || kv.Lease >= leaseIDSpan {
			others++
			continue
		}
		// The load was granted this lease, but never got the response.
		_, err := c.client.Revoke(ctx, clientv3.LeaseID(kv.Lease))
		if err != nil && !errors.Is(err, rpctypes.ErrLeaseNotFound) {
			return cmp.Or(revokeErr, err)
		}
	}
	if others > 0 {
		err = fmt.Errorf("%d keys below %s do not belong to the run, and were not deleted",
			others, c.etcd.users.guest.access.Prefix)
	}
	return cmp.Or(revokeErr, err)
}

// Vitals asks for the member's status.
func (c *externalCluster) Vitals(ctx context.Context, m reckon.Member, dial reckon.Dial) (external.Vitals, error) {
	st, err := c.etcd.status(ctx, m, dial)
	if err != nil {
		return external.Vitals{}, cmp.Or(c.etcd.users.guest.explainAccessError(err), err)
	}
	out := external.Vitals{
		Status: statusOf(st), Leads: st.Leader, ID: st.Header.MemberId,
		Version: st.Version, Size: st.DbSize, Quota: st.DbSizeQuota, Commits: st.RaftIndex, Learner: st.IsLearner,
	}
	out.Sample = map[string]float64{
		"etcd_mvcc_db_total_size_in_bytes":        float64(st.DbSize),
		"etcd_mvcc_db_total_size_in_use_in_bytes": float64(st.DbSizeInUse),
		"etcd_debugging_mvcc_current_revision":    float64(st.Header.Revision),
	}
	for _, e := range st.Errors {
		var a external.Alarm
		if n, _ := fmt.Sscanf(e, "memberID:%d alarm:%s", &a.Member, &a.Kind); n == 2 { // an AlarmMember as text
			out.Raised = append(out.Raised, a)
		} else if !strings.Contains(e, "no leader") { // which is no alarm
			out.Alarms = append(out.Alarms, e)
		}
	}
	return out, nil
}
