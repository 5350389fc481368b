package kibishii

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzIdentity reads identities: one that is taken is written as it was read, and its line in a block
// is one line, from which node, volume and path can be told again.
func FuzzIdentity(f *testing.F) {
	for _, s := range []string{"n1/data", "a b/ü", "/", "n1/", "n1", "n1/a/b", "n,1/a", "n1/a\nb", "a:b/c", strings.Repeat("x", 256) + "/y"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		id, err := ParseIdentity(s)
		if err != nil {
			return
		}
		if id.String() != s && id != (Identity{}) {
			t.Fatalf("%q is read as %q", s, id)
		}
		if id == (Identity{}) {
			t.Fatalf("%q is taken, and means that there is none", s)
		}
		line := string(id.appendLine(nil, "dir0/dir1/", "file7"))
		require.Equal(t, "\n"+s+":dir0/dir1/file7\n", line)
		require.Equal(t, 2, strings.Count(line, "\n"))
	})
}

func FuzzDecodeFleet(f *testing.F) {
	for _, text := range []string{`{"nodes":["a","b"]}`, `{"nodes":["a"`, `{}`, `null`, ``} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if nodes, err := decodeFleet(text); (err == nil) == (len(nodes) == 0) {
			t.Errorf("%q: %v, %v", text, nodes, err)
		}
	})
}
