package etcd

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon/admin"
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
		sent, begun := 0, 0
		receive := func() (*pb.SnapshotResponse, error) {
			if sent == len(parts) {
				return nil, io.EOF
			}
			sent++
			return &pb.SnapshotResponse{Blob: []byte(parts[sent-1]), RemainingBytes: uint64(max(0, 6-3*sent))}, nil
		}
		size, err := verifySnapshot(receive, func() { begun++ })
		if got := fmt.Sprint(size, err); !strings.Contains(got, want) || begun != 1 {
			t.Errorf("%q: got %s after %d beginnings, want %s", parts, got, begun, want)
		}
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
