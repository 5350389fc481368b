package server

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
)

func change(seq int64, key, value string) core.Change {
	return core.Change{Entry: &core.Entry{Key: key, Value: value, Mod: seq, Create: seq, Version: 1}}
}

// TestHub: whoever is behind gets what came since, in order and in parts; whoever is too far behind
// is told so, not skipped over.
func TestHub(t *testing.T) {
	h := newAPIHub(10)
	if _, _, known := h.Since(9, 5); known {
		t.Error("what came before the hub is not known")
	}
	_, more, known := h.Since(10, 5)
	if !known {
		t.Error("nothing was missed yet")
	}
	for seq := int64(11); seq <= 30; seq++ {
		h.Publish([]core.Change{change(seq*2, "k", "v")})
	}
	select {
	case <-more:
	default:
		t.Error("nobody said that there is more")
	}
	var got []int64
	for at := int64(10); ; {
		changes, _, known := h.Since(at, 7)
		if !known || len(changes) == 0 {
			break
		}
		for _, c := range changes {
			got = append(got, c.Entry.Mod)
			at = c.Entry.Mod
		}
	}
	if assert.Len(t, got, 20) {
		assert.Equal(t, int64(22), got[0])
		assert.Equal(t, int64(60), got[19])
	}
	big := strings.Repeat("x", 1<<20)
	for seq := int64(100); seq < 200; seq++ {
		h.Publish([]core.Change{change(seq, "k", big)})
	}
	if _, _, known := h.Since(60, 5); known || h.Missed() < 100 {
		t.Errorf("100 MiB are kept; missed up to %d", h.Missed())
	}
	changes, _, known := h.Since(h.Missed(), 1000)
	if assert.True(t, known, "what is kept is not told whole") {
		if assert.NotEmpty(t, changes, "what is kept is not told whole") {
			assert.Equal(t, h.Missed()+1, changes[0].Entry.Mod, "what is kept is not told whole")
		}
	}
}

// TestRevisions: a revision says whose it is, and so does the one after it, from which clients go
// on.
func TestRevisions(t *testing.T) {
	for _, index := range []uint8{1, 2, 77, core.MaxIndex} {
		for _, seq := range []int64{1, 2, 1 << 40} {
			r := APIRevision(seq, index)
			if r <= APIRevision(seq-1, core.MaxIndex)-1<<8 {
				t.Errorf("revision %d of %d at %d does not rise", r, seq, index)
			}
			s, ours := parseRevision(r, index)
			assert.Equal(t, seq, s, "%d at %d", seq, index)
			assert.True(t, ours, "%d at %d", seq, index)
			s, ours = parseRevision(r+1, index)
			assert.Equal(t, seq+1, s, "after %d at %d", seq, index)
			assert.True(t, ours, "after %d at %d", seq, index)
			if _, ours := parseRevision(r, index%core.MaxIndex+1); ours {
				t.Errorf("%d of member %d was taken for another's", r, index)
			}
		}
	}
}

// TestEvents: a watch gets what is in its range and passes its filters; a deletion of what was
// never here is none.
func TestEvents(t *testing.T) {
	deleted := change(5, "b", "")
	deleted.Entry.Deleted = true
	known := deleted
	known.Prev = change(4, "b", "old").Entry
	for _, c := range []struct {
		name string
		q    *pb.WatchCreateRequest
		in   core.Change
		want string
	}{
		{"the key", &pb.WatchCreateRequest{Key: []byte("b")}, change(4, "b", "x"), "PUT b=x"},
		{"another key", &pb.WatchCreateRequest{Key: []byte("b")}, change(4, "bb", "x"), ""},
		{"range", &pb.WatchCreateRequest{Key: []byte("a"), RangeEnd: []byte("c")}, change(4, "b", "x"), "PUT b=x"},
		{"end of the range", &pb.WatchCreateRequest{Key: []byte("a"), RangeEnd: []byte("b")}, change(4, "b", "x"), ""},
		{"from", &pb.WatchCreateRequest{Key: []byte("a"), RangeEnd: []byte{0}}, change(4, "zz", "x"), "PUT zz=x"},
		{"no puts", &pb.WatchCreateRequest{Key: []byte("b"), Filters: []pb.WatchCreateRequest_FilterType{pb.WatchCreateRequest_NOPUT}}, change(4, "b", "x"), ""},
		{"deletion", &pb.WatchCreateRequest{Key: []byte("b"), PrevKv: true}, known, "DELETE b= was old"},
		{"deletion of nothing", &pb.WatchCreateRequest{Key: []byte("b")}, deleted, ""},
		{"no deletions", &pb.WatchCreateRequest{Key: []byte("b"), Filters: []pb.WatchCreateRequest_FilterType{pb.WatchCreateRequest_NODELETE}}, known, ""},
	} {
		got := ""
		for _, e := range eventsOf(c.q, []core.Change{c.in}, 1) {
			got += describe(e)
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func describe(e *mvccpb.Event) string {
	s := fmt.Sprintf("%s %s=%s", e.Type, e.Kv.Key, e.Kv.Value)
	if e.PrevKv != nil {
		s += " was " + string(e.PrevKv.Value)
	}
	return s
}
