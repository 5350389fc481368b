package kibishii

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

func TestVerifyNamesThePassThatTheFilesHold(t *testing.T) {
	const all = "all files hold pass 101; give --pass 101 if that is expected"
	for name, c := range map[string]struct {
		passes        []int32 // of each tree; pass 0 is verified
		blockSize     int64
		owner, zeroed string
		want          string
	}{
		"one pass":     {[]int32{101, 101}, 1024, "a", "", all},
		"large blocks": {[]int32{101}, 100 << 10, "a", "", all},
		"also damage": {
			[]int32{7}, 1024, "a", "file1", "1 of 2 files hold pass 7; give --pass 7 if that is expected",
		},
		"two passes": {
			[]int32{7, 8}, 1024, "a", "", "all files hold passes 7 and 8; give --snapshot if that is expected",
		},
		"far apart":           {[]int32{3, 8}, 1024, "a", "", "all files hold passes 3 to 8"},
		"one tree is right":   {[]int32{0, 8}, 1024, "a", "", ""},
		"another node's tree": {[]int32{8}, 1024, "b", "", ""},
	} {
		var results []kibishii.Result
		for _, pass := range c.passes {
			root := t.TempDir()
			s := kibishii.Spec{Files: 2, Length: 2 * c.blockSize, BlockSize: c.blockSize, Pass: pass}
			o := kibishii.Options{Identity: kibishii.Identity{Node: c.owner, Volume: "data"}}
			_, err := kibishii.Generate(t.Context(), root, s, o)
			if err == nil && c.zeroed != "" {
				err = os.WriteFile(filepath.Join(root, c.zeroed), make([]byte, s.Length), 0o600)
			}
			require.NoError(t, err)
			s.Pass = 0
			o.Identity.Node = "a"
			r, err := kibishii.Verify(t.Context(), root, s, o)
			require.NoError(t, err, name)
			require.Equal(t, pass == 0, r.Success(), name)
			require.False(t, c.zeroed != "" && holdsOnlyOtherPass(r), "%s: %v, %v", name, r, err)
			results = append(results, r)
		}
		if got := otherPassHint(true, results...); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
