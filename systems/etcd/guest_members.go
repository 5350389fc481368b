package etcd

import (
	"context"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/external"
)

// DefaultQuota is that of every version of etcd so far (DefaultQuotaBytes in server/storage).
func (*externalCluster) DefaultQuota() int64 { return defaultQuotaBytes }

// Addresses returns the client URLs by member ID. etcd's gRPC proxy lists itself with ID 0, which yields
// external.ErrProxy.
func (v *externalCluster) Addresses(
	ctx context.Context, through reckon.Member, dial reckon.Dial,
) (map[uint64][]string, error) {
	c, err := v.etcd.conn(through, dial)
	if err != nil {
		return nil, err
	}
	list, err := pb.NewClusterClient(c).MemberList(ctx, &pb.MemberListRequest{Linearizable: true})
	if err != nil {
		return nil, fmt.Errorf("ask %s for the members: %w", through.Name, err)
	}
	all := map[uint64][]string{}
	for _, m := range list.Members {
		if m.ID == 0 {
			return nil, external.ErrProxy
		}
		all[m.ID] = m.ClientURLs
	}
	return all, nil
}

// Names returns the names of all members by ID.
func (v *externalCluster) Names(ctx context.Context, through reckon.Member, dial reckon.Dial) (map[uint64]string, error) {
	all, _, err := v.etcd.Members(ctx, through, dial)
	return all, err
}

// Answering returns the IDs of the members that respond at the address. It opens that many connections in turn, because
// a load balancer picks a member for each.
func (v *externalCluster) Answering(
	ctx context.Context, m reckon.Member, dial reckon.Dial, connections int,
) (map[uint64]bool, error) {
	ids := map[uint64]bool{}
	for range connections {
		var own memberConns
		c, err := own.connTo(m, dial, v.etcd.tls, v.etcd.users.dialOptions(rootUser)...)
		if err != nil {
			return ids, err
		}
		st, err := askStatus(ctx, m, c, nil)
		c.Close()
		if err != nil {
			return ids, err
		}
		ids[st.Header.MemberId] = true
	}
	return ids, nil
}
