package etcd

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.etcd.io/bbolt"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// filledDatabase returns a database of 1 MiB that says it is of that version.
func filledDatabase(t *testing.T, version string) string {
	path := filepath.Join(t.TempDir(), "db")
	require.NoError(t, fillDatabase(t.Context(), path, 1<<20, func(int64) {}))
	db, err := bbolt.Open(path, 0o600, nil)
	require.NoError(t, err)
	defer db.Close()
	err = db.Update(func(tx *bbolt.Tx) error {
		return tx.Bucket([]byte("meta")).Put([]byte("storageVersion"), []byte(version))
	})
	require.NoError(t, err)
	return path
}

func TestSnapshotsThatCannotRunAreRefused(t *testing.T) {
	from := "--from-snapshot=" + filledDatabase(t, "3.6.0")
	for _, c := range []struct{ system, flag, want string }{
		{"etcd@v3.6", "max-wals=5", ""},
		{"etcd@v3.5.21", "max-wals=5", "it is from etcd 3.6, which etcd 3.5 cannot read"},
		{"etcd", "n2:quota-backend-bytes=1000000", "leaves no room in the quota of 1 MB"},
	} {
		_, err := systemtest.New(t, c.system, from, "--etcd-flag="+c.flag).(*etcd).Dataset(t.Context())
		if assert.Equal(t, c.want == "", err == nil, "%+v", c) {
			assert.False(t, err != nil && !strings.Contains(err.Error(), c.want), "%+v: %v", c, err)
		}
	}
}

// restore-snapshot reads the record of changes from a saved file, which has the user's data too.
func TestSavedChangesLeaveOutTheDataset(t *testing.T) {
	file := filledDatabase(t, "3.6.0")
	for _, c := range []struct {
		data reckon.Dataset
		want int
	}{
		{reckon.Dataset{Revision: 250, Prefix: "/filler/"}, 7},
		{reckon.Dataset{Revision: 250, Prefix: "/reckon/"}, 0},
	} {
		e := systemtest.New(t, "etcd").(*etcd)
		e.Use(reckon.Prepared{Data: &c.data})
		var got []history.Change
		for change, err := range e.Saved(file) {
			require.NoError(t, err, "change %+v, err %v", change, err)
			require.NotContains(t, change.Key, "filler", "change %+v, err %v", change, err)
			got = append(got, change)
		}
		if len(got) != c.want {
			t.Errorf("%+v: %d changes, expected %d", c.data, len(got), c.want)
		}
	}
}

func TestRedact(t *testing.T) {
	line := `{"level":"panic","msg":"'tombstone' got an unexpected empty keyIndex","key":"/a\"secret\\","n":1}`
	want := `{"level":"panic","msg":"'tombstone' got an unexpected empty keyIndex","key":"(hidden)","n":1}`
	if got := string(new(etcd).Redact([]byte(line))); got != want {
		t.Error(got)
	}
}

// The check of the initial data reads ranges that begin and end at the user's keys.
func TestRedactHidesSlowRequestsForTheSnapshotsKeys(t *testing.T) {
	e := new(etcd)
	e.program.Data = &reckon.Dataset{Prefix: "/reckon/"}
	const ofLoad = `{"request":"key:\"/reckon/7\"","detail":"{range_begin:/reckon/7; range_end:; }"}`
	for _, tc := range []struct{ line, want string }{
		{
			`{"request":"key:\"/a\\\"b\"  range_end:\"/reckon\\x00\"  serializable:true","response":"size:4"}`,
			`{"request":"(hidden)","response":"size:4"}`,
		},
		{
			`{"msg":"trace[1] range","detail":"{range_begin:/a\"; b; range_end:/c\u0000; response_count:9; }","n":1}`,
			`{"msg":"trace[1] range","detail":"{(hidden)","n":1}`,
		},
		{ // before etcd 3.4
			`W | etcdserver: read-only range request "key:\"/a\" range_end:\"/b\\000\" " with result "size:4"`,
			`W | etcdserver: read-only range request "(hidden)" with result "size:4"`,
		},
		{`D | v3rpc: request content = key:"/a" range_end:"/b" `, `D | v3rpc: (hidden)`},
		{ofLoad, ofLoad},
	} {
		if got := string(e.Redact([]byte(tc.line))); got != tc.want {
			t.Errorf("got %s, want %s", got, tc.want)
		}
	}
}
