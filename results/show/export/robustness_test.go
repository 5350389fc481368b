package export

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// written returns a recorded run of mixed operations as etcd's tests have it.
func written(t testing.TB) *bytes.Buffer {
	t.Helper()
	dir, err := results.Open("testdata/mixed")
	require.NoError(t, err)
	h, _, err := dir.History()
	require.NoError(t, err)
	b := &bytes.Buffer{}
	err = writeRobustness(b, func(do func(*history.Op) error) error {
		for i := range h.Ops {
			if err := do(&h.Ops[i]); err != nil {
				return err
			}
		}
		return nil
	})
	require.NoError(t, err)
	return b
}

// What is written and read again has the same verdict, and one changed value makes it invalid.
func TestWriteAndRead(t *testing.T) {
	text := written(t).String()
	var h history.History
	require.NoError(t, ReadRobustness(strings.NewReader(text), &h))
	r := check.Revisions(&h)
	assert.Equal(t, check.Valid, r.Verdict, "%d operations: %v", len(h.Ops), r)
	assert.GreaterOrEqual(t, len(h.Ops), 100, "%d operations: %v", len(h.Ops), r)
	lied := false
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.Kind == history.Read && o.Txn.IsRange() && len(o.Txn.Answers[0].Keys) == 1 && !lied {
			o.Txn.Answers[0].Keys[0].Version++
			lied = true
		}
	}
	r = check.Revisions(&h)
	assert.True(t, lied, "with a wrong version: %v", r)
	assert.Equal(t, check.Invalid, r.Verdict, "with a wrong version: %v", r)
}

// Reports from before January 2025 have no versions of keys. They say nothing of those, and the rest counts.
func TestReportWithoutVersions(t *testing.T) {
	text := regexp.MustCompile(`,\s*"Version":\s*\d+`).ReplaceAllString(written(t).String(), "")
	var h history.History
	require.NoError(t, ReadRobustness(strings.NewReader(text), &h))
	r := check.Revisions(&h)
	assert.Equal(t, check.Valid, r.Verdict, "without versions: %v", r)
	assert.NotContains(t, text, `"Version"`, "without versions: %v", r)
	i := slices.IndexFunc(h.Ops, func(o history.Op) bool {
		return o.Kind == history.Read && o.Txn.IsRange() && len(o.Txn.Answers[0].Keys) == 1
	})
	h.Ops[i].Txn.Answers[0].Keys[0].Modified--
	if r := check.Revisions(&h); r.Verdict != check.Invalid {
		t.Errorf("with a wrong revision: %v", r)
	}
}

func TestReadErrors(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"", "operation 1: expected"},
		{`{"ClientID": 1, "Input": {"Type": "txn"}}`, `type "txn" without its fields`},
		{`{"Input": {"Type": "range", "Range": {"Start": "a", "End": "x"}}, "Output": {"Range": {}}}`, "only those of a prefix"},
		{`{"Input": {"Type": "range", "Range": {"Start": "a"}}, "Out`, "unexpected EOF"},
	} {
		err := ReadRobustness(strings.NewReader(c.text), &history.History{})
		assert.ErrorContains(t, err, c.want, c.text)
	}
}

// FuzzRead: no file makes the reader, or the check of what it read, fail otherwise than by an error.
func FuzzRead(f *testing.F) {
	all := written(f).Bytes()
	f.Add(all[:min(len(all), 4000)])
	f.Add([]byte(`{"ClientID":1,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"a","Value":{"Value":"1"}}}]}},"Call":1,"Output":{"Txn":{"Results":[{}]},"Revision":2},"Return":2}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var h history.History
		if ReadRobustness(bytes.NewReader(text), &h) == nil {
			check.Revisions(&h)
		}
	})
}
