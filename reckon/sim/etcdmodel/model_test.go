package etcdmodel

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestOptions(t *testing.T) {
	good := Etcd(3, time.Second, true)
	err := good.Validate()
	assert.NoError(t, err, "etcd's own options %+v", good)
	assert.Equal(t, []uint64{1, 2, 3}, good.IDs, "etcd's own options %+v", good)
	for _, o := range []Options{{}, Etcd(3, time.Millisecond, true), {IDs: []uint64{1}, ElectionTimeout: time.Second}} {
		if o.Validate() == nil {
			t.Errorf("%+v is valid", o)
		}
	}
}
