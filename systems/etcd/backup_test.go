package etcd

import (
	"crypto/sha256"
	"fmt"
	"io"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

func TestASnapshotMustHaveItsSizeAndHash(t *testing.T) {
	sum := sha256.Sum256([]byte("abcdef"))
	hash := string(sum[:])
	for want, parts := range map[string][]string{
		"6 <nil>":                   {"abc", "def", hash},
		"does not have the hash":    {"abc", "dex", hash},
		"ends after 6 of 6 bytes":   {"abc", "def"},
		"ends after 3 of 6 bytes":   {"abc"},
		"has 7 bytes, and its memb": {"abc", "defg", hash},
	} {
		sent, begun := 0, 0
		receive := func() (*pb.SnapshotResponse, error) {
			if sent == len(parts) {
				return nil, io.EOF
			}
			sent++
			return &pb.SnapshotResponse{Blob: []byte(parts[sent-1]), RemainingBytes: uint64(max(0, 6-3*sent))}, nil
		}
		if got := fmt.Sprint(verifySnapshot(receive, func() { begun++ })); !strings.Contains(got, want) || begun != 1 {
			t.Errorf("%q: got %s after %d beginnings, want %s", parts, got, begun, want)
		}
	}
}
