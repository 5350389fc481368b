package compare

import (
	"slices"
	"testing"
)

// Legends name programs by as much of their paths as tells them apart, and leave all else as it is.
func TestLegends(t *testing.T) {
	for _, c := range []struct{ values, want []string }{
		{[]string{"etcd", "etcd@/home/me/etcd/bin/etcd"}, []string{"etcd", "etcd@etcd"}},
		{[]string{"etcd@/w/base/bin/etcd", "etcd@/w/branch/bin/etcd"}, []string{"etcd@base/bin/etcd", "etcd@branch/bin/etcd"}},
		{[]string{"etcd@/etcd", "etcd@/w/etcd"}, []string{"etcd@/etcd", "etcd@etcd"}},
		{[]string{"wan-matrix ../maps/mine.csv", "wan-matrix public-cloud"}, []string{"wan-matrix mine.csv", "wan-matrix public-cloud"}},
		{[]string{"500/s", "etcd@v3.6.16", "1/2"}, []string{"500/s", "etcd@v3.6.16", "1/2"}},
		{[]string{"/a/b", "/a/b"}, []string{"b", "b"}},
	} {
		if got := Legends(c.values); !slices.Equal(got, c.want) {
			t.Errorf("%q: %q, want %q", c.values, got, c.want)
		}
		for i, want := range c.want {
			if got := Legend(c.values, i); got != want {
				t.Errorf("%q, value %d: got %q, want %q", c.values, i, got, want)
			}
		}
	}
}
