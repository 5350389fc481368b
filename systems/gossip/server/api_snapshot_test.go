package server

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.uber.org/zap"

	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
	"github.com/reckon-bench/reckon/systems/gossip/internal/recon"
)

// kept is a stream that keeps what is sent.
type kept struct {
	pb.Maintenance_SnapshotServer
	all []*pb.SnapshotResponse
}

func (k *kept) Send(r *pb.SnapshotResponse) error {
	k.all = append(k.all, r)
	return nil
}

// still is a store that does not change.
type still struct {
	apiStore
	view APIView
}

func (s still) View() (APIView, error) { return s.view, nil }

// TestSnapshot: what is sent is a database in which etcd's own store finds the keys that are there,
// whole by its checksum.
func TestSnapshot(t *testing.T) {
	index, err := recon.New("full", 1, 1)
	require.NoError(t, err)
	m := core.NewMap(1, index)
	const keys = 2500
	for i := range keys {
		m.Merge(&core.Entry{Key: fmt.Sprint("k", i), Value: fmt.Sprint("v", i), Time: 1, Version: 1})
	}
	m.Merge(&core.Entry{Key: "k7", Time: 2, Deleted: true})
	var sent kept
	require.NoError(t, (&maintenance{s: still{view: APIView{State: m.Snapshot()}}}).Snapshot(nil, &sent))
	last := sent.all[len(sent.all)-1]
	var file []byte
	for _, p := range sent.all[:len(sent.all)-1] {
		file = append(file, p.Blob...)
	}
	sum := sha256.Sum256(file)
	assert.True(t, bytes.Equal(sum[:], last.Blob), "%d bytes have another checksum", len(file))
	assert.Zero(t, len(file)%512, "%d bytes have another checksum", len(file))
	assert.LessOrEqual(t, len(file), 1<<20, "%d bytes have another checksum", len(file))
	path := filepath.Join(t.TempDir(), "db")
	require.NoError(t, os.WriteFile(path, file, 0o600))
	db := backend.NewDefaultBackend(zap.NewNop(), path)
	defer db.Close()
	store := mvcc.New(zap.NewNop(), db, &lease.FakeLessor{}, mvcc.StoreConfig{})
	defer store.Close()
	r, err := store.Range(context.Background(), []byte("k"), []byte("l"), mvcc.RangeOptions{})
	if assert.NoError(t, err) {
		if assert.Len(t, r.KVs, keys-1) {
			assert.Equal(t, "v0", string(r.KVs[0].Value))
		}
	}
}
