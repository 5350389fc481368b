package history

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// op returns the i-th operation of a run that went well.
func op(i int) Op {
	return Op{Client: "c1", Process: i % 7, Kind: Write, Key: strconv.Itoa(i % 100), Value: strconv.Itoa(i), Due: time.Duration(i), Call: time.Duration(i + 1), Return: time.Duration(i + 2), Outcome: OK, Revision: int64(i), Member: "n1", Via: "n1"}
}

// Whatever way a line is read, it is read as encoding/json reads it.
func TestFastDecodingReadsTheSame(t *testing.T) {
	ops := []Op{
		{}, op(1), op(12),
		{Stage: Final, Client: "c2", Process: 7, Kind: Read, Key: "a b", Due: -5, Outcome: Failed, Error: "etcdserver: no leader", Version: 3, Via: "n3"},
		{Stage: Probing, Client: "c1", Process: ProbeProcess, Key: ServingKey, Outcome: Failed, Via: "n3"},
		{Stage: Preload, Key: "é", Value: strings.Repeat("x", 200), Error: "tab\there, \"quoted\", and a } brace"},
		{Value: "comma, colon: and }", Key: `"`},
		{Kind: Write, Verb: Grant, Lease: -5, TTL: 4, Store: 8}, {Serializable: true, Created: 4, Lock: "lock/1/7"},
		{Txn: everyField()}, {Txn: &Txn{}}, {Txn: &Txn{Then: []Action{{Do: Get, Key: "a"}}, Answers: []Answer{{}}}},
	}
	var lines bytes.Buffer
	var want []Op
	for _, o := range ops {
		line := o.AppendJSON(nil)
		var w Op
		require.NoError(t, json.Unmarshal(line, &w))
		want = append(want, w)
		lines.Write(append(line, '\n'))
	}
	// Other writers may order and space fields as they like.
	lines.WriteString(`{ "key": "k", "client": "c1", "stage": "load", "kind": "write", "outcome": "ok", "new": [1] }` + "\n\n")
	want = append(want, Op{Key: "k", Client: "c1", Kind: Write, Outcome: OK})

	got, cut, err := ReadOps(iotest.OneByteReader(&lines))
	require.NoError(t, err)
	diff := cmp.Diff(want, got)
	assert.Empty(t, diff, "cut %v, (-encoding/json +fast):\n%s", cut, diff)
	assert.False(t, cut, "cut %v, (-encoding/json +fast):\n%s", cut, diff)
}

func TestDecodingAcrossChunks(t *testing.T) {
	var lines []byte
	const n = 20_000 // several chunks
	for i := range n {
		lines = append(op(i).AppendJSON(lines), '\n')
	}
	got, cut, err := ReadOps(bytes.NewReader(lines))
	require.NoError(t, err)
	require.Len(t, got, n)
	require.False(t, cut)
	for i, o := range got {
		if o != op(i) {
			t.Fatalf("operation %d is %v", i, o)
		}
	}
	log, cut, err := ReadLog(bytes.NewReader(lines))
	require.NoError(t, err)
	require.Equal(t, n, log.rowCount, "packed")
	require.False(t, cut, "packed")
	for i, o := range (&History{Log: log}).Each() {
		if *o != op(i) {
			t.Fatalf("packed, operation %d is %v", i, o)
		}
	}
	i := 0
	cut, err = EachOp(bytes.NewReader(append(bytes.Clone(lines), `{"stage":"lo`...)), func(o *Op) error {
		if *o != op(i) {
			t.Fatalf("one at a time, operation %d is %v", i, o)
		}
		i++
		return nil
	})
	require.NoError(t, err)
	assert.Equal(t, n, i, "one at a time")
	assert.True(t, cut, "one at a time")
	broken := append(bytes.Clone(lines), "{\"stage\":\"nowhere\"}\n"...)
	_, _, err = ReadOps(bytes.NewReader(broken))
	assert.ErrorContains(t, err, "line 20001", "want one that names line 20001")
	_, err = EachOp(bytes.NewReader(broken), func(*Op) error { return nil })
	assert.ErrorContains(t, err, "line 20001", "want one that names line 20001")
}

// Records of before operations had a field for it say in the error's text through whom a failed one
// was sent; both decoders read it there, and only where the field is missing.
func TestViaOfOldRecords(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{`"outcome":"ok","member":"n1"`, "n1"},
		{`"outcome":"unknown","error":"through n2: etcdserver: request timed out"`, "n2"},
		{`"outcome":"failed","error":"never sent: context deadline exceeded"`, ""},
		{`"outcome":"failed","error":"lost its way through n2: no"`, ""},
		{`"outcome":"failed","error":"through n2: no","via":"n3"`, "n3"},
	} {
		for _, escape := range []string{"", `,"new":[1]`} { // the second is not for the fast decoder
			line := `{"stage":"load","client":"c1","process":1,"kind":"read","key":"k","value":"","due":1,"call":1,"return":2,` + c.line + escape + "}\n"
			got, _, err := ReadOps(strings.NewReader(line))
			require.NoError(t, err)
			if assert.Len(t, got, 1, line) {
				assert.Equal(t, c.want, got[0].Via, line)
			}
		}
	}
}

// FuzzDecoders compares the two decoders of operations: what the fast one takes, encoding/json
// takes as well, as the same operation.
func FuzzDecoders(f *testing.F) {
	for _, line := range []string{
		`{"stage":"load","client":"c1","process":1,"kind":"read","key":"k","value":"","due":1,"call":1,"return":2,"outcome":"ok","member":"n1"}`,
		`{"stage":"load","client":"c1","process":1,"kind":"write","key":"k","value":"","due":1,"call":1,"return":2,"outcome":"unknown","error":"through n2: late","delete":true}`,
		`{"client":"c1","process":1,"kind":"read","outcome":"ok"}`, `{"stage":"load","outcome":"ok"}`, `{"stage":"load","kind":"read"}`,
		`{"stage":"load","kind":"read","outcome":"ok","process":9223372036854775807,"process":-0,"untold":false}`, `{}`, `[]`, `{"stage":"load"`,
		string(Op{Kind: Write, Txn: everyField(), Store: 3, Lease: 4, TTL: 5, Created: 6, Serializable: true, Verb: Revoke}.AppendJSON(nil)),
		string(Op{Txn: &Txn{Then: []Action{{Do: Get, Key: "a"}}, Answers: []Answer{{}}}}.AppendJSON(nil)),
		`{"stage":"load","kind":"read","outcome":"ok","txn":{"then":[]}}`, `{"stage":"load","kind":"read","outcome":"ok","txn":null}`,
		`{"stage":"load","kind":"read","outcome":"ok","txn":{"then":[{"do":"get"}],"then":[{"key":"a"}]},"txn":{}}`,
	} {
		f.Add([]byte(line))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		d := opDecoder{seen: map[string]string{}}
		var quick, slow Op
		if !d.fastOp(line, &quick) {
			return
		}
		err := slow.UnmarshalJSON(line)
		require.NoError(t, err, "%s: the fast decoder takes it, and encoding/json says", line)
		if !reflect.DeepEqual(quick, slow) {
			t.Fatalf("%s:\nfast %+v\nslow %+v", line, quick, slow)
		}
		var l Log
		l.Add(&quick)
		if packed := (&History{Log: &l}).At(0); !reflect.DeepEqual(packed, quick) {
			t.Fatalf("%s:\npacked %+v\nis     %+v", line, packed, quick)
		}
	})
}

// FuzzChanges does the same with the two decoders of the store's own account.
func FuzzChanges(f *testing.F) {
	for _, line := range []string{
		`{"revision":7,"version":2,"created":3,"key":"k","value":"v","member":"n1"}`, `{"revision":8,"version":0,"key":"k","value":"","deleted":true}`,
		`{"revision":-0,"key":"a","key":"b","deleted":false}`, `{"revision":1234567890123456789012}`, `{"revision":01}`, `{"Revision":1}`, `{}`, `{"key":"a\\n"}`, `{"key":"a"} `,
	} {
		f.Add([]byte(line))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		d := opDecoder{seen: map[string]string{}}
		var quick, slow Change
		if !d.fastChange(line, &quick) {
			return
		}
		err := json.Unmarshal(line, &slow)
		require.NoError(t, err, "%s", line)
		require.Equal(t, slow, quick, "%s", line)
	})
}

// BenchmarkReadOps reads operations of all kinds as a run records them.
func BenchmarkReadOps(b *testing.B) {
	var lines []byte
	const n = 100_000
	for i := range n {
		o := op(i)
		if i%3 == 0 {
			o.Key = ""
			o.Value = ""
			o.Txn = everyField()
		}
		lines = append(o.AppendJSON(lines), '\n')
	}
	b.SetBytes(int64(len(lines)))
	b.ReportAllocs()
	for b.Loop() {
		if ops, _, err := ReadOps(bytes.NewReader(lines)); err != nil || len(ops) != n {
			b.Fatal(len(ops), err)
		}
	}
}
