package etcdmodel

import (
	"slices"
	"testing"
	"time"
)

func TestOptions(t *testing.T) {
	good := Etcd(3, time.Second, true)
	if err := good.Validate(); err != nil || !slices.Equal(good.IDs, []uint64{1, 2, 3}) {
		t.Errorf("etcd's own options %+v: %v", good, err)
	}
	for _, o := range []Options{{}, Etcd(3, time.Millisecond, true), {IDs: []uint64{1}, ElectionTimeout: time.Second}} {
		if o.Validate() == nil {
			t.Errorf("%+v is valid", o)
		}
	}
}
