package core

import (
	"fmt"
	"time"

	"github.com/dchest/siphash"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// Member is one of the cluster. A process that lost its disk, or was forgotten, comes back as
// another member.
type Member struct {
	ID        uint64
	Name      string
	Addr      string // for peers
	Client    string // for clients, a URL
	Index     uint8  // the low bits of its revisions
	Rev       uint64 // of the fields, the larger is newer
	Forgotten bool   // for ever
	Renewed   bool   // forgotten because its process came back as another member

	// What follows is not told to others. Times are those of this machine's monotonic clock.

	HeardAt   time.Duration // when it was last heard of
	Failed    int           // requests in a row that it did not answer
	SuspectAt time.Duration // since when it does not answer
	Ahead     time.Duration // by which its clock is ahead, where that is too much
}

// appendMembers appends a table of members.
func appendMembers(b []byte, all []*Member) []byte {
	b = codec.AppendUint(b, uint64(len(all)))
	for _, m := range all {
		b = codec.AppendUint64(b, m.ID)
		b = codec.AppendUint(b, m.Rev)
		b = codec.AppendUint(b, uint64(m.Index))
		b = codec.AppendBool(b, m.Forgotten)
		b = codec.AppendBool(b, m.Renewed)
		b = codec.AppendString(b, m.Name)
		b = codec.AppendString(b, m.Addr)
		b = codec.AppendString(b, m.Client)
	}
	return b
}

// minMemberBytes is the size of the shortest encoding of a member.
const minMemberBytes = 15

// readMembers reads what appendMembers wrote.
func readMembers(r *codec.Reader) (list []Member) {
	for range r.Count(minMemberBytes) {
		m := Member{
			ID: r.Uint64(), Rev: r.Uint(), Index: uint8(r.Uint()), Forgotten: r.Bool(), Renewed: r.Bool(),
			Name: r.String(), Addr: r.String(), Client: r.String(),
		}
		list = append(list, m)
	}
	return list
}

// initialID returns the id of a member of a cluster's first list: all of them must know it before
// they meet.
func initialID(cluster, name string) uint64 {
	return siphash.Hash(0x676f73736970, 2, fmt.Appendf(nil, "%d %s %s", len(cluster), cluster, name)) | 1
}

// membersDigest returns a digest of a set of members, by their ids.
func membersDigest(ids []uint64) (digest uint64) {
	for _, id := range ids {
		digest ^= id * 0x9e3779b97f4a7c15
	}
	return digest
}
