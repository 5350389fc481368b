package etcd

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

func TestASnapshotMustHaveItsSizeAndHash(t *testing.T) {
	sum := sha256.Sum256([]byte("abcdef"))
	hash := string(sum[:])
	for want, parts := range map[string][]string{
		"6 <nil>":                    {"abc", "def", hash},
		"does not have the hash":     {"abc", "dex", hash},
		"ends after 6 of 6 bytes":    {"abc", "def"},
		"ends after 3 of 6 bytes":    {"abc"},
		"has 7 bytes, and not the 6": {"abc", "defg", hash},
		"is empty":                   {},
	} {
		sent := 0
		begun := 0
		receive := func() (*pb.SnapshotResponse, error) {
			if sent == len(parts) {
				return nil, io.EOF
			}
			sent++
			return &pb.SnapshotResponse{Blob: []byte(parts[sent-1]), RemainingBytes: uint64(max(0, 6-3*sent))}, nil
		}
		size, err := verifySnapshot(receive, func() { begun++ })
		got := fmt.Sprint(size, err)
		assert.Contains(t, got, want, "%q", parts)
		assert.Equal(t, 1, begun, "%q", parts)
		if _, isDamage := errors.AsType[admin.DamagedSnapshotError](err); isDamage != (err != nil) {
			t.Errorf("%q: got the error %#v, want a DamagedSnapshotError", parts, err)
		}
	}
}

func TestABrokenStreamIsNoDamagedSnapshot(t *testing.T) {
	broken := status.Error(codes.Unavailable, "error reading from server: EOF")
	for parts := range 3 {
		receive := func() (*pb.SnapshotResponse, error) {
			if parts--; parts < 0 {
				return nil, broken
			}
			return &pb.SnapshotResponse{Blob: []byte("abc"), RemainingBytes: 3}, nil
		}
		if _, err := verifySnapshot(receive, func() {}); err != broken {
			t.Errorf("got %v, want %v", err, broken)
		}
	}
}

func TestASnapshotEqualsTheHistoryUnlessItIsDamaged(t *testing.T) {
	t.Parallel()
	e := systemtest.New(t, "etcd", "--etcd-flag=unsafe-no-fsync=true").(*etcd)
	c := systemtest.Start(t, e, 1)
	m := c.Members[0]
	client := c.Dial(c.Members...)
	c.Write(client, "kept", "1")
	c.Write(client, "kept", strings.Repeat("\xff", 100))
	c.Write(client, "deleted", "3")
	last := c.OK(client.Do(c.Ctx(), reckon.Op{Kind: history.Write, Key: "deleted", Delete: true})).Revision
	var want history.KeyState
	for change, err := range e.Changes(c.Ctx(), m, systemtest.Direct) {
		require.NoError(t, err)
		want.Apply(&change)
	}
	file := filepath.Join(t.TempDir(), "db")
	for _, compaction := range []int64{last - 2, last} {
		conn, err := e.conn(m, systemtest.Direct)
		require.NoError(t, err)
		require.NoError(t, compact(c.Ctx(), conn, compaction))
		backup, err := e.BackUp(c.Ctx(), m, file, systemtest.Direct, func() {})
		require.NoError(t, err)
		revision, keys, err := e.InspectSnapshot(c.Ctx(), file)
		require.NoError(t, err)
		if got, want := fmt.Sprint(backup.MinRevision, revision, keys), fmt.Sprint(last, last, want.Sum()); got != want {
			t.Errorf("compacted to %d: got the revisions and keys %s, want %s", compaction, got, want)
		}
	}

	data, err := os.ReadFile(file)
	require.NoError(t, err)
	for name, from := range map[string]int{"all pages": 0, "all but the first two": 2 * os.Getpagesize()} {
		require.NoError(t, os.WriteFile(file, append(data[:from:from], make([]byte, len(data)-from)...), 0o600))
		_, _, err := e.InspectSnapshot(c.Ctx(), file)
		if !errors.As(err, new(admin.DamagedSnapshotError)) {
			t.Errorf("%s zeroed: got %v, want a damaged snapshot", name, err)
		}
	}
	if _, _, err := e.InspectSnapshot(c.Ctx(), file+".missing"); errors.As(err, new(admin.DamagedSnapshotError)) {
		t.Errorf("a missing file: got %v, want an error of the machine", err)
	}
}
