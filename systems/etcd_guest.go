package systems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
)

func init() {
	reckon.Guests.Register(reckon.Word[reckon.Guest]{
		Name: "etcd", Doc: "an etcd cluster that runs already",
		New: func(fs *pflag.FlagSet) reckon.Guest {
			e := &etcd{word: "etcd", watches: watchesAhead}
			flags.FailureTimeoutVar(fs, &e.electionTimeout)
			flags.ChoiceVar(fs, &e.reads, "reads", linearizable, []string{linearizable, serializable}, "how clients read: linearizable, or serializable (from the member's own state, which may be stale)")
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
	etcd *etcd
	own  *clientv3.Client // for what the stay itself needs

	tenancy runRegistration
}

// guestMethods is the subset of etcd's methods that an externalCluster exposes.
type guestMethods interface {
	reckon.System
	reckon.StickyDialer
	reckon.MetricsReader
	reckon.Measurer
	reckon.Powered
	reckon.Reviser
	reckon.Guarantor
	reckon.Server
}

// Command returns an empty command, because the members are already running.
func (*externalCluster) Command(reckon.Member, []reckon.Member) reckon.Command {
	return reckon.Command{}
}

func (v *externalCluster) LargestRequest() int             { return defaultMaxRequestBytes }
func (v *externalCluster) Validate(_ reckon.Setting) error { return v.etcd.keepalive.validate() }

// Enter sets the key prefix and the user.
func (v *externalCluster) Enter(a reckon.Access, lost func(error)) error {
	return v.etcd.users.guest.enter(a, lost)
}

// Visit measures the usual write latency with probeWrites writes, or with as many as fit into probeDuration.
const (
	probeWrites   = 10
	probeDuration = time.Second
)

// Visit checks that the user may read and write under the prefix, and that the prefix is empty. It returns the median
// write latency.
func (v *externalCluster) Visit(ctx context.Context, members []reckon.Member, dial reckon.Dial) (usual time.Duration, err error) {
	g := v.etcd.users.guest
	if v.own, err = newEtcdClient(members, dial, v.etcd.tls, v.etcd.users.dialOptions(client)); err != nil {
		return 0, fmt.Errorf("make an etcd client: %w", err)
	}
	g.leases.startRenewing(v.own)
	defer func() {
		if err == nil {
			return
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaseRequestTimeout)
		defer cancel()
		v.tenancy.leave(ctx)
		_ = g.leases.revokeAll(ctx, v.own) // what it does not end does so by itself
		v.own.Close()
	}()
	there, err := v.own.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return 0, g.explainRefusal("read", err)
	}
	if there.Count > 0 {
		return 0, fmt.Errorf("--prefix %s: %d keys are there already; want a prefix of this run's own", g.access.Prefix, there.Count)
	}
	_ = v.tenancy.register(ctx, v, members, dial) // where the user may not, nobody cleans up after the run but its leases
	var took []time.Duration
	for begun := time.Now(); len(took) == 0 || (len(took) < probeWrites && time.Since(begun) < probeDuration); {
		asked := time.Now()
		if _, err := v.own.Put(ctx, history.ServingKey, "visit"); err != nil {
			return 0, g.explainRefusal("write", err)
		}
		took = append(took, time.Since(asked))
	}
	if _, err := v.own.Delete(ctx, history.ServingKey); err != nil {
		return 0, g.explainRefusal("write", err)
	}
	slices.Sort(took)
	return took[len(took)/2], nil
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

// explainAccessError returns a clearer error if credentials are missing or wrong, or if the server is not etcd.
// Otherwise it returns nil.
func (g *guest) explainAccessError(err error) error {
	text := messageOf(err)
	switch {
	case text == rpctypes.ErrorDesc(rpctypes.ErrGRPCUserEmpty):
		return errors.New("the cluster wants a user: give --user, and the password as etcdctl takes it")
	case text == rpctypes.ErrorDesc(rpctypes.ErrGRPCAuthFailed):
		return fmt.Errorf("--user %s: the cluster knows no such user with that password", g.access.User)
	case strings.Contains(text, "reading server preface") && !strings.Contains(text, "remote error"), status.Code(err) == codes.Unimplemented:
		return errors.New("it answers, and is no etcd")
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
func (v *externalCluster) Leave(ctx context.Context) error {
	if v.own == nil || v.etcd.users.guest.leases.stop == nil {
		return nil // nothing was written
	}
	defer v.own.Close()
	gone := v.etcd.users.guest.leases.revokeAll(ctx, v.own)
	defer v.tenancy.leave(ctx)
	if gone != nil && !errors.Is(gone, reckon.ErrKeysGone) {
		return gone
	}
	left, err := v.own.Get(ctx, "", clientv3.WithPrefix()) // asked for keys only, 3.7 leaves out their leases
	if err != nil {
		return cmp.Or(gone, err)
	}
	others := 0
	for _, kv := range left.Kvs {
		if kv.Lease == 0 || kv.Lease >= leaseIDSpan {
			others++
			continue
		}
		// The load was granted this lease, but never got the response.
		if _, err := v.own.Revoke(ctx, clientv3.LeaseID(kv.Lease)); err != nil && !errors.Is(err, rpctypes.ErrLeaseNotFound) {
			return cmp.Or(gone, err)
		}
	}
	if others > 0 {
		err = fmt.Errorf("%d keys below %s are not the run's, and stay", others, v.etcd.users.guest.access.Prefix)
	}
	return cmp.Or(gone, err)
}

// Vitals asks for the member's status.
func (v *externalCluster) Vitals(ctx context.Context, m reckon.Member, dial reckon.Dial) (reckon.Vitals, error) {
	st, err := v.etcd.status(ctx, m, dial)
	if err != nil {
		return reckon.Vitals{}, cmp.Or(v.etcd.users.guest.explainAccessError(err), err)
	}
	out := reckon.Vitals{
		Status: statusOf(st), Leads: st.Leader, ID: st.Header.MemberId,
		Version: st.Version, Size: st.DbSize, Quota: st.DbSizeQuota, Commits: st.RaftIndex, Learner: st.IsLearner,
	}
	out.Sample = map[string]float64{
		"etcd_mvcc_db_total_size_in_bytes":        float64(st.DbSize),
		"etcd_mvcc_db_total_size_in_use_in_bytes": float64(st.DbSizeInUse),
	}
	for _, e := range st.Errors {
		var a reckon.Alarm
		if n, _ := fmt.Sscanf(e, "memberID:%d alarm:%s", &a.Member, &a.Kind); n == 2 { // an AlarmMember as text
			out.Raised = append(out.Raised, a)
		} else if !strings.Contains(e, "no leader") { // which is no alarm
			out.Alarms = append(out.Alarms, e)
		}
	}
	return out, nil
}
