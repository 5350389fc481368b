package etcd

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// BackUp implements admin.System. It writes no file, because the client host shares its disk with the
// members.
func (e *etcd) BackUp(ctx context.Context, m reckon.Member, dial reckon.Dial, begun func()) (int64, error) {
	c, err := new(memberConns).connTo(m, dial, e.tls, e.users.dialOptions(rootUser)...)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	stream, err := pb.NewMaintenanceClient(c).Snapshot(ctx, &pb.SnapshotRequest{})
	if err != nil {
		return 0, err
	}
	return verifySnapshot(stream.Recv, begun)
}

// verifySnapshot receives the parts of a snapshot, and returns its size. The first part says how many bytes remain, and
// the part after the last of them is their SHA-256.
func verifySnapshot(receive func() (*pb.SnapshotResponse, error), begun func()) (size int64, err error) {
	part, err := receive()
	if err != nil && err != io.EOF {
		return 0, err
	}
	begun()
	stated := int64(len(part.GetBlob())) + int64(part.GetRemainingBytes())
	if stated == 0 {
		return 0, admin.DamagedSnapshotError("is empty")
	}
	hash := sha256.New()
	for size < stated {
		hash.Write(part.Blob)
		size += int64(len(part.Blob))
		if part, err = receive(); err == io.EOF {
			return size, admin.DamagedSnapshotError(fmt.Sprintf("ends after %d of %d bytes, without its hash", size, stated))
		} else if err != nil {
			return size, err
		}
	}
	switch {
	case size != stated:
		return size, admin.DamagedSnapshotError(fmt.Sprintf("has %d bytes, and not the %d that were stated", size, stated))
	case !bytes.Equal(hash.Sum(nil), part.Blob):
		return size, admin.DamagedSnapshotError("does not have the hash that was stated")
	}
	return size, nil
}
