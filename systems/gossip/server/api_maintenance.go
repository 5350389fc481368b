package server

import (
	"context"
	"net/url"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// maintenance answers requests about a member.
type maintenance struct {
	pb.UnimplementedMaintenanceServer
	s apiStore
}

// Status returns the state of this member. There is no leader and no term.
func (m *maintenance) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	i := m.s.Info()
	a := &pb.StatusResponse{
		Header: header(i), Version: version, StorageVersion: version, DbSize: i.Bytes, DbSizeInUse: i.Bytes,
		RaftIndex: uint64(i.Seq), RaftAppliedIndex: uint64(i.Seq),
	}
	if i.NotReady != nil {
		a.Errors = append(a.Errors, i.NotReady.Error())
	}
	return a, nil
}

// Alarm lists no alarms; a full store refuses writes, and takes them again by itself.
func (m *maintenance) Alarm(_ context.Context, q *pb.AlarmRequest) (*pb.AlarmResponse, error) {
	if q.Action != pb.AlarmRequest_GET {
		return nil, status.Error(codes.Unimplemented, "gossip: no alarms")
	}
	return &pb.AlarmResponse{Header: header(m.s.Info())}, nil
}

// HashKV returns a digest of the whole state, including tombstones. Members with equal state have equal digests. The
// requested revision is ignored, because revisions are local to a member.
func (m *maintenance) HashKV(context.Context, *pb.HashKVRequest) (*pb.HashKVResponse, error) {
	hash, i, err := m.digest()
	if err != nil {
		return nil, err
	}
	return &pb.HashKVResponse{Header: header(i), Hash: hash, HashRevision: header(i).Revision}, nil
}

// Hash returns the same digest.
func (m *maintenance) Hash(context.Context, *pb.HashRequest) (*pb.HashResponse, error) {
	hash, i, err := m.digest()
	if err != nil {
		return nil, err
	}
	return &pb.HashResponse{Header: header(i), Hash: hash}, nil
}

func (m *maintenance) digest() (uint32, APIInfo, error) {
	v, err := m.s.View()
	if err != nil {
		return 0, APIInfo{}, toGRPCError(err)
	}
	i := m.s.Info()
	i.Seq = v.Seq
	h := v.Root.Hi ^ v.Root.Lo ^ v.Root.Count*0x9e3779b97f4a7c15
	return uint32(h) ^ uint32(h>>32), i, nil
}

// clusterServer answers requests about the members.
type clusterServer struct {
	pb.UnimplementedClusterServer
	s apiStore
}

func (c *clusterServer) members() (list []*pb.Member) {
	for _, m := range c.s.Members() {
		if m.Forgotten {
			continue
		}
		p := &pb.Member{ID: m.ID, Name: m.Name, PeerURLs: []string{"http://" + m.Addr}}
		if m.Client != "" {
			p.ClientURLs = []string{m.Client}
		}
		list = append(list, p)
	}
	return list
}

// MemberList lists the members that this one knows and has not forgotten.
func (c *clusterServer) MemberList(context.Context, *pb.MemberListRequest) (*pb.MemberListResponse, error) {
	return &pb.MemberListResponse{Header: header(c.s.Info()), Members: c.members()}, nil
}

// MemberRemove forgets a member for ever.
func (c *clusterServer) MemberRemove(ctx context.Context, q *pb.MemberRemoveRequest) (*pb.MemberRemoveResponse, error) {
	if err := c.s.Forget(ctx, q.ID); err != nil {
		return nil, toGRPCError(err)
	}
	return &pb.MemberRemoveResponse{Header: header(c.s.Info()), Members: c.members()}, nil
}

// MemberAdd has the process that runs at the peer address join this cluster. It must be a member of
// the store that is alone, and keeps what it holds.
func (c *clusterServer) MemberAdd(ctx context.Context, q *pb.MemberAddRequest) (*pb.MemberAddResponse, error) {
	if q.IsLearner {
		return nil, status.Error(codes.Unimplemented, "gossip: no learners: all members are equal")
	}
	if len(q.PeerURLs) != 1 {
		return nil, rpctypes.ErrGRPCMemberBadURLs
	}
	u, err := url.Parse(q.PeerURLs[0])
	if err != nil || u.Port() == "" {
		return nil, rpctypes.ErrGRPCMemberBadURLs
	}
	if err := c.s.Invite(ctx, u.Host); err != nil {
		return nil, toGRPCError(err)
	}
	a := &pb.MemberAddResponse{Header: header(c.s.Info()), Members: c.members()}
	for _, m := range a.Members {
		if m.PeerURLs[0] == "http://"+u.Host {
			a.Member = m
		}
	}
	return a, nil
}
