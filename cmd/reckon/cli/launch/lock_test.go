package launch

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/matrix"
)

func TestOnlyDifferentShardsShareADirectory(t *testing.T) {
	shards := []matrix.Shard{{}, {Index: 1, Of: 1}, {Index: 1, Of: 2}, {Index: 2, Of: 2}}
	dir := t.TempDir()
	for _, first := range shards {
		unlock, err := Claim(dir, []string{"etcd"}, first)
		require.NoError(t, err)
		for _, second := range shards {
			unlock, err := Lock(dir, second)
			if err == nil {
				unlock()
			}
			want := first.Of == 2 && second.Of == 2 && first != second
			if got := err == nil; got != want {
				t.Errorf("shard %v beside %v: got %v, want the lock: %t", second, first, err, want)
			}
		}
		unlock()
	}
}

func TestFailedClaimLeavesTheDirectoryUsable(t *testing.T) {
	dir := t.TempDir()
	unlock, err := Lock(dir, matrix.Shard{}) // and then the disk was full
	require.NoError(t, err)
	unlock()
	for _, command := range []string{"etcd", "another", "etcd"} {
		err := claimBriefly(dir, []string{command})
		if got, want := err == nil, command == "etcd"; got != want {
			t.Errorf("%s: got %v, want the directory: %t", command, err, want)
		}
	}
}
