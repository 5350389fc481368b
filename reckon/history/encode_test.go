package history

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOpLinesRoundTrip(t *testing.T) {
	ops := []Op{
		{},
		{Stage: Preload, Client: "c1", Process: 7, Kind: Write, Key: "k1", Value: "v\"1\\\n", Due: 1, Call: 2, Return: 3, Outcome: OK, Revision: 9, Member: "n2", Via: "n2"},
		{Stage: Final, Client: "c10", Kind: Read, Key: "ключ", Value: "é", Due: -time.Second, Outcome: Failed, Error: "deadline <exceeded>", Version: 3, Via: "n3"},
		{Value: strings.Repeat("x", AbridgeOver)},
		{Client: "c1", Key: "7", Outcome: OK, Unobserved: true},
		{Client: "c1", Outcome: Failed, Lock: "lock/1", LockMissed: true},
		{Client: "c1", Kind: Write, Verb: KeepAlive, Outcome: OK, Lease: 1 << 62, TTL: 4, Store: 17},
		{Client: "c1", Key: "a", Serializable: true, Created: 5, Store: 9},
		{Client: "c1", Kind: Write, Outcome: OK, Store: 9, Txn: everyField()},
		{Client: "c1", Txn: &Txn{}},
	}
	var b []byte
	for _, o := range ops {
		b = append(o.AppendJSON(b), '\n')
	}
	got, cut, err := ReadLines[Op](strings.NewReader(string(b)))
	require.NoError(t, err)
	require.False(t, cut)
	if d := cmp.Diff(ops, got); d != "" {
		t.Error(d)
	}
}

// everyField returns a transaction in which every field has a value.
func everyField() *Txn {
	return &Txn{
		If:   []Compare{{Key: "a", What: ModifiedOf, Is: "=", Number: LastSeen}, {Key: "b", What: ValueOf, Is: "!=", Value: "v w"}, {Key: "c", Prefix: true, What: VersionOf, Is: ">"}},
		Then: []Action{{Do: Put, Key: "a", Value: "1", Lease: 7}, {Do: Get, Key: "b", Prefix: true, Start: "b2", Limit: 3, At: 5}},
		Else: []Action{{Do: Delete, Key: "c"}},
		Held: true, Answers: []Answer{{}, {Count: 9, Keys: []KV{{Key: "b", Value: "2", Created: 1, Modified: 2, Version: 3, Lease: 4}}}},
	}
}

func TestReadLines(t *testing.T) {
	for _, c := range []struct {
		name, in string
		want     int
		cut      bool
		err      string
	}{
		{name: "nothing"},
		{name: "blank lines are no objects", in: "\n{\"at\":1}\n\n", want: 1},
		{name: "a line that was being written is left out", in: "{\"at\":1}\n{\"at\":2", want: 1, cut: true},
		{name: "rubbish is named by its line", in: "{\"at\":1}\n{\"at\":x}\n", err: "line 2: "},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, cut, err := ReadLines[Event](strings.NewReader(c.in))
			if c.err != "" {
				require.Error(t, err)
				require.True(t, strings.HasPrefix(err.Error(), c.err), "got error %v, want %q", err, c.err)
				return
			}
			assert.NoError(t, err)
			assert.Len(t, got, c.want)
			assert.Equal(t, c.cut, cut)
		})
	}
}

func TestReadLinesKeepsOrderOverManyBlocks(t *testing.T) {
	var sb strings.Builder
	const n = 200_000 // about 10 MB: several blocks
	for i := range n {
		fmt.Fprintf(&sb, "{\"at\":%d,\"kind\":\"noise\",\"subject\":\"subject\"}\n", i)
	}
	got, _, err := ReadLines[Event](strings.NewReader(sb.String()))
	require.NoError(t, err)
	require.Len(t, got, n)
	for i, e := range got {
		if int(e.At) != i {
			t.Fatalf("place %d holds %d", i, e.At)
		}
	}
}

func TestUnknownWordsInOps(t *testing.T) {
	var o Op
	err := json.Unmarshal([]byte(`{"stage":"load","kind":"read","outcome":"fine"}`), &o)
	assert.ErrorContains(t, err, "outcome fine")
}

func TestAbridge(t *testing.T) {
	long := strings.Repeat("a", 1000)
	a := Abridge(long)
	b := Abridge(long[:999] + "b")
	assert.NotEqual(t, b, a)
	assert.LessOrEqual(t, len(a), 100)
	if a := Abridge(strings.Repeat("x", 1<<20)); Abridge(a) != a {
		t.Errorf("%q is abridged again", a)
	}
	if s := strings.Repeat("a", AbridgeOver); Abridge(s) != s {
		t.Error("a value of the limit's length was abridged")
	}
}

func BenchmarkAppendJSON(b *testing.B) {
	o := Op{Client: "c1", Process: 7, Kind: Write, Key: "k1", Value: "0123456789", Due: 1e9, Call: 1e9, Return: 1e9, Outcome: OK, Revision: 9, Member: "n2"}
	var buf []byte
	b.ReportAllocs()
	for b.Loop() {
		buf = o.AppendJSON(buf[:0])
	}
}
