package fleet

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// FuzzCommand reads values of the control key: what is taken is valid, and encodes as the same command.
func FuzzCommand(f *testing.F) {
	f.Add([]byte(`{"opID":"7","cmd":"generate","levels":"2","dirsPerLevel":"2","filesPerLevel":"3","fileLength":"1024","blockSize":"512","passNum":"1","timeout":"60"}`))
	f.Add([]byte(`{"opID":7,"cmd":null}`))
	f.Add([]byte(`{"opID":"7","cmd":"verify","levels":"99999999999"} x`))
	f.Fuzz(func(t *testing.T, value []byte) {
		c, err := decodeCommand(value)
		if err != nil {
			return
		}
		again, err := decodeCommand([]byte(c.encode()))
		require.NoError(t, err, "%q", value)
		require.Equal(t, c, again, "%q", value)
	})
}

// FuzzReport reads what workers put below their operation: statuses and results. The caller and the
// aggregator come to the same about a result, and one that cannot be read is no success. Then the
// operation's own key has any value, and the caller still tells what it may.
func FuzzReport(f *testing.F) {
	good := encode(report{
		Cmd: kibishii.CmdVerify, VerifiedFiles: 40, VerifiedDirs: 4, Bytes: 655360, Completed: true})
	bad := encode(report{Retries: 2,
		Cmd: kibishii.CmdVerify, Completed: true,
		CorruptedFiles: 1, Damage: []kibishii.Damage{{Path: "dir0/file1", What: "corrupt: block 7: sha1"}}})
	f.Add([]byte(good), []byte(good), []byte(encode(Standing{NodesStarting: "2", NodesCompleted: "2", NodesSuccessful: "n1,n2", Status: Success})))
	f.Add([]byte(good), []byte(bad), []byte(encode(Standing{NodesStarting: "2", NodesCompleted: "1", NodesSuccessful: "n1", NodesFailed: "n2", NodesLost: "n2", Status: Failed})))
	f.Add([]byte(`{"completed":"yes"}`), []byte("null"), []byte(`{"nodesStarting":"-1","status":"success"}`))
	f.Add([]byte(`{"completed":true,"error":null}`), []byte("{}"), []byte(`{"nodesFailed":",,","status":""}`))
	f.Fuzz(func(t *testing.T, status, result, standing []byte) {
		o := Operation{OpID: "7", Status: Unknown}
		a := newAggregator(store{})
		now := time.Unix(1e9, 0)
		put := func(key string, value []byte) {
			e := &clientv3.Event{Type: clientv3.EventTypePut, Kv: &mvccpb.KeyValue{Key: []byte(key), Value: value, ModRevision: 5, CreateRevision: 3}}
			now = now.Add(time.Second)
			o.apply(e, now)
			require.NoError(t, a.apply(e))
		}
		put(nodesPrefix+"n1", []byte("n1"))
		put(startingPrefix+"7", []byte(encode(startRecord{OpID: "7", Members: []nodeRecord{{Name: "n1", Key: "n1", Fence: 3}}, Cmd: "verify", PassNum: "1", Timeout: 60})))
		put(statusPrefix+"7/n1", status)
		n := o.node("n1")
		require.Equal(t, NotCompleted, n.State, "by its status %q it is %+v", status, n)
		require.NotNil(t, n.Result, "by its status %q it is %+v", status, n)
		put(resultsPrefix+"7/n1", result)
		n = o.node("n1")
		succeeded := a.ops["7"].results["n1"]
		require.Equal(t, n.State == Succeeded, succeeded,
			"by its result %q it is %s; a success for the aggregator", result, n.State)
		require.False(t, !succeeded && n.State != HasFailed,
			"by its result %q it is %s; a success for the aggregator: %v", result, n.State, succeeded)
		s := a.ops["7"].standing()
		require.Equal(t, n.State == Succeeded, s.Status == Success,
			"after the only result, %q, it stands at %+v", result, s)
		require.NotEqual(t, running, s.Status, "after the only result, %q, it stands at %+v", result, s)
		_ = n.Result.String()
		put(opsPrefix+"7", standing)
		done, of := o.Completed()
		require.LessOrEqual(t, done, of, "done %d, of %d", done, of)
		require.False(t, o.ExitStatus() == 0 && o.Status != Success, "done %d, of %d, o %+v", done, of, o)
		require.NotEqual(t, o.Status == running, o.hasEnded(), "done %d, of %d", done, of)
	})
}
