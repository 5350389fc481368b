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
func (c *externalCluster) Addresses(
	ctx context.Context, through reckon.Member, dial reckon.Dial,
) (map[uint64][]string, error) {
	conn, err := c.etcd.conn(through, dial)
	if err != nil {
		return nil, err
	}
	list, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{Linearizable: true})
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
func (c *externalCluster) Names(ctx context.Context, through reckon.Member, dial reckon.Dial) (map[uint64]string, error) {
	all, _, err := c.etcd.Members(ctx, through, dial)
	return all, err
}

// Answering returns the IDs of the members that respond at the address. It opens that many connections in turn, because
// a load balancer picks a member for each.
func (c *externalCluster) Answering(
	ctx context.Context, m reckon.Member, dial reckon.Dial, connections int,
) (map[uint64]bool, error) {
	ids := map[uint64]bool{}
	for range connections {
		var own memberConns
		conn, err := own.connTo(m, dial, c.etcd.tls, c.etcd.users.dialOptions(rootUser)...)
		if err != nil {
			return ids, err
		}
		st, err := askStatus(ctx, m, conn, nil)
		conn.Close()
		if err != nil {
			return ids, err
		}
		ids[st.Header.MemberId] = true
	}
	return ids, nil
}
