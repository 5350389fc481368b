package remote

import (
	"context"
	"errors"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/remote/datapb"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// NewGRPC returns a server of the interface in data.proto.
func NewGRPC(s *Server) *grpc.Server {
	g := grpc.NewServer()
	datapb.RegisterDataServer(g, grpcData{s: s})
	return g
}

// grpcData adapts a Server to the gRPC interface.
type grpcData struct {
	datapb.UnimplementedDataServer
	s *Server
}

// grpcError converts err to a status with the code that data.proto specifies.
func grpcError(err error) error {
	if err == nil {
		return nil
	}
	code := codes.Unknown
	for _, r := range []struct {
		err  error
		code codes.Code
	}{
		{expect.ErrNotExist, codes.NotFound},
		{expect.ErrExist, codes.AlreadyExists},
		{expect.ErrInvalid, codes.InvalidArgument},
		{expect.ErrIsDir, codes.InvalidArgument},
		{expect.ErrNotDir, codes.InvalidArgument},
		{expect.ErrNotEmpty, codes.FailedPrecondition},
		{errReadOnly, codes.FailedPrecondition},
		{expect.ErrWrong, codes.DataLoss},
	} {
		if errors.Is(err, r.err) {
			code = r.code
		}
	}
	return status.Error(code, err.Error())
}

func doneReply(err error) (*datapb.Done, error) { return &datapb.Done{}, grpcError(err) }

func toProto(e Entry) *datapb.Entry {
	return &datapb.Entry{
		Path: e.Path, Kind: datapb.Kind(e.Kind), Size: e.Size, Mode: e.Mode, Uid: e.UID, Gid: e.GID,
		Modified: e.Modified, Target: e.Target, Xattrs: e.Xattrs, Links: uint32(e.Links), Id: e.ID,
	}
}

func fromProto(e *datapb.Entry) Entry {
	return Entry{
		Path: e.Path, Kind: tree.Kind(e.Kind), Mode: e.Mode, UID: e.Uid, GID: e.Gid, Modified: e.Modified,
		Target: e.Target, Xattrs: e.Xattrs,
	}
}

func (g grpcData) Stat(_ context.Context, r *datapb.PathRequest) (*datapb.Entry, error) {
	e, err := g.s.Stat(r.Path)
	return toProto(e), grpcError(err)
}

func (g grpcData) List(_ context.Context, r *datapb.ListRequest) (*datapb.ListReply, error) {
	all, more, err := g.s.List(r.Path, r.After, int(r.Limit))
	out := &datapb.ListReply{More: more}
	for _, e := range all {
		out.Entries = append(out.Entries, toProto(e))
	}
	return out, grpcError(err)
}

func (g grpcData) Read(_ context.Context, r *datapb.ReadRequest) (*datapb.ReadReply, error) {
	b, err := g.s.Read(r.Path, r.Offset, int(r.Length))
	return &datapb.ReadReply{Data: b}, grpcError(err)
}

func (g grpcData) Create(_ context.Context, e *datapb.Entry) (*datapb.Done, error) {
	return doneReply(g.s.Create(fromProto(e)))
}

func (g grpcData) Write(_ context.Context, r *datapb.WriteRequest) (*datapb.Done, error) {
	return doneReply(g.s.Write(r.Path, r.Offset, r.Data))
}

func (g grpcData) Truncate(_ context.Context, r *datapb.TruncateRequest) (*datapb.Done, error) {
	return doneReply(g.s.Truncate(r.Path, r.Size))
}

func (g grpcData) SetAttributes(_ context.Context, e *datapb.Entry) (*datapb.Done, error) {
	return doneReply(g.s.SetAttributes(fromProto(e)))
}

func (g grpcData) Link(_ context.Context, r *datapb.MoveRequest) (*datapb.Done, error) {
	return doneReply(g.s.Link(r.Path, r.To))
}

func (g grpcData) Rename(_ context.Context, r *datapb.MoveRequest) (*datapb.Done, error) {
	return doneReply(g.s.Rename(r.Path, r.To))
}

func (g grpcData) Remove(_ context.Context, r *datapb.PathRequest) (*datapb.Done, error) {
	return doneReply(g.s.Remove(r.Path))
}

func (g grpcData) Report(_ context.Context, r *datapb.PathRequest) (*datapb.ReportReply, error) {
	report, err := g.s.Report(r.Path)
	if err != nil {
		return nil, grpcError(err)
	}
	out := &datapb.ReportReply{
		Ok: report.OK(), Files: report.Files, Directories: report.Directories, Bytes: report.Bytes,
		More: report.More,
	}
	for _, d := range report.Damage {
		out.Damage = append(out.Damage, &datapb.Damage{
			Path: d.Path, Kind: string(d.Kind), What: d.What, Offset: d.Off, Length: d.Len,
		})
	}
	return out, nil
}
