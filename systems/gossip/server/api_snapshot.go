package server

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"io"
	"os"
	"path/filepath"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.uber.org/zap"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
)

// snapshotChunkBytes is how much of a snapshot one message holds.
const snapshotChunkBytes = 1 << 20

// Snapshot streams the member's keys as an etcd database followed by its SHA-256, as etcd does. etcdutl can restore an
// etcd cluster from it. Tombstones and stamps are left out.
func (m *maintenance) Snapshot(_ *pb.SnapshotRequest, stream pb.Maintenance_SnapshotServer) error {
	v, err := m.s.View()
	if err != nil {
		return toGRPCError(err)
	}
	dir, err := os.MkdirTemp("", "gossip-snapshot-")
	if err != nil {
		return status.Errorf(codes.Internal, "gossip: make a snapshot: %v", err)
	}
	defer os.RemoveAll(dir)
	db := backend.NewDefaultBackend(zap.NewNop(), filepath.Join(dir, "db"))
	defer db.Close()
	writeKeys(db, v.State)
	if err := sendSnapshot(db, stream); err != nil {
		return status.Errorf(codes.Internal, "gossip: send a snapshot: %v", err)
	}
	return nil
}

// writeKeys writes the live keys to a new etcd database.
func writeKeys(db backend.Backend, s *core.Snapshot) {
	store := mvcc.New(zap.NewNop(), db, &lease.FakeLessor{}, mvcc.StoreConfig{})
	defer store.Close()
	s.Ascend("", func(e *core.Entry) bool {
		if !e.Deleted {
			store.Put([]byte(e.Key), []byte(e.Value), lease.NoLease)
		}
		return true
	})
	store.Commit()
}

func sendSnapshot(db backend.Backend, stream pb.Maintenance_SnapshotServer) error {
	snapshot := db.Snapshot()
	defer snapshot.Close()
	sum := sha256.New()
	out := bufio.NewWriterSize(&snapshotWriter{stream, snapshot.Size()}, snapshotChunkBytes)
	if _, err := snapshot.WriteTo(io.MultiWriter(out, sum)); err != nil {
		return err
	}
	if err := out.Flush(); err != nil {
		return err
	}
	return stream.Send(&pb.SnapshotResponse{Blob: sum.Sum(nil), Version: version})
}

// snapshotWriter sends each write as one message of the snapshot stream.
type snapshotWriter struct {
	stream pb.Maintenance_SnapshotServer
	left   int64
}

func (w *snapshotWriter) Write(b []byte) (int, error) {
	w.left -= int64(len(b))
	blob := bytes.Clone(b) // gRPC may hold it for longer than the call
	return len(b), w.stream.Send(&pb.SnapshotResponse{RemainingBytes: uint64(max(w.left, 0)), Blob: blob, Version: version})
}
