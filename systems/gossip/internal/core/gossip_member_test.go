package core

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

func TestTableIsReadAsWritten(t *testing.T) {
	all := []Member{
		{ID: 7, Name: "n1", Addr: "n1:7", Client: "http://n1", Index: 3, Rev: 9, Forgotten: true, Renewed: true},
		{ID: 8, Name: "n2"},
	}
	told := all[0]
	told.HeardAt = 1
	told.Failed = 2
	told.SuspectAt = 3
	told.Ahead = 4 // which stay here
	r := codec.NewReader(appendMembers(nil, []*Member{&told, &all[1]}))
	got := readMembers(r)
	assert.NoError(t, r.End())
	assert.Equal(t, all, got)
}
