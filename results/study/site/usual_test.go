package site

import (
	"slices"
	"testing"
)

func TestUsual(t *testing.T) {
	common, short := usual([]string{"etcd leader duration=9s rate=5", "etcd pause duration=9s rate=5", "etcd none duration=12s rate=5", "memory none"})
	if !slices.Equal(common, []string{"rate=5"}) {
		t.Errorf("%q", common)
	}
	if want := []string{"etcd leader duration=9s", "etcd pause duration=9s", "etcd none duration=12s", "memory none rate by default"}; !slices.Equal(short, want) {
		t.Errorf("%q", short)
	}
	if common, short := usual([]string{"a x=1", "b x=1"}); common != nil || short[0] != "a x=1" {
		t.Errorf("of two: %q, %q", common, short)
	}
}
