package fleet

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// A generate that ran after its caller had given up would refill an empty volume, and the verify would pass.
func TestInterruptedCallerWithdrawsItsCommand(t *testing.T) {
	c := newCluster(t, 1)
	caller := c.caller()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	caller.Watch = func(o Operation) {
		if strings.HasPrefix(o.Waiting, "no node is registered") {
			interrupt()
		}
	}
	op, err := caller.Do(ctx, Command{Cmd: kibishii.CmdGenerate, Spec: small})
	assert.ErrorIs(t, err, context.Canceled, "want an interruption and a withdrawn command")
	assert.Contains(t, op.Error, "was withdrawn", "want an interruption and a withdrawn command")
	c.workers(1)
	op = c.do(c.caller(), Command{Cmd: kibishii.CmdVerify, Spec: small}, Failed)
	if got := op.Nodes[0].Result.MissingFiles; got != small.Size().Files {
		t.Errorf("got %d missing files, want all", got)
	}
}

func TestWithdrawalLeavesOtherOperationsAlone(t *testing.T) {
	c := newCluster(t, 1)
	caller := c.caller()
	withdrawn := encode(rejectedStanding(errWithdrawn))
	for id, tc := range map[string]struct{ command, standing, want string }{
		"stored":      {"ours", "", withdrawn},
		"unanswered":  {"", "", withdrawn},
		"repeated":    {"ours", withdrawn, withdrawn},
		"started":     {"ours", "running", "running"},
		"another one": {"theirs", "", ""},
	} {
		for key, value := range map[string]string{commandsPrefix + id: tc.command, opsPrefix + id: tc.standing} {
			if value != "" {
				c.put(key, value)
			}
		}
		err := (&Operation{OpID: id, record: "ours"}).withdraw(t.Context(), caller.store, context.Canceled)
		got := c.value(opsPrefix + id)
		assert.Equal(t, tc.want, got, id)
		assert.Equal(t, tc.want == withdrawn, strings.Contains(err.Error(), "was withdrawn"), id)
	}
}

// The worker's result never comes. Its lease is revoked, as if it had expired, and it cannot register again.
func TestCallerFailsWhenAllWorkersAreGone(t *testing.T) {
	c := newCluster(t, 1)
	n1 := c.workerProcess("n1", c.root("data"), longLease)
	client := c.client()
	endless := kibishii.Spec{Levels: 3, Dirs: 1000, Files: 100, Length: 4096, BlockSize: 4096, Pass: 1}
	end := background(c, c.caller(), Command{OpID: "5", Cmd: kibishii.CmdGenerate, Spec: endless})
	c.there(statusPrefix + "5/n1")
	n1.signal(stopSignal)

	caller := c.caller()
	paused := &Operation{OpID: "5", Starting: []string{"n1"}}
	if err := paused.checkNodesLeft(t.Context(), caller.store); err != nil {
		t.Errorf("a paused worker has its lease: got %v, want no error", err)
	}
	resp, err := client.Get(t.Context(), nodesPrefix+"n1data")
	c.must(err)
	_, err = client.Revoke(t.Context(), clientv3.LeaseID(resp.Kvs[0].Lease))
	c.must(err)
	op := <-end
	wantLost(t, op, "n1")
	if took := op.Ended.Sub(op.Put); took >= time.Minute {
		t.Errorf("the caller waited %v, until its deadline", took)
	}
}

func TestOnlyProgressEndsAStall(t *testing.T) {
	type change struct {
		second     int
		key, value string
	}
	const status, result, standing = statusPrefix + "5/n1", resultsPrefix + "5/n1", opsPrefix + "5"
	const running = `{"status":"running"}`
	begins := change{0, status, `{"cmd":"generate"}`}
	for name, tc := range map[string]struct {
		changes []change // before the result, which comes at 35 s
		want    int
	}{
		"stuck at once":      {[]change{{10, status, `{}`}, {20, status, `{}`}, {30, status, `{}`}}, 35},
		"stuck after a file": {[]change{{10, status, `{"bytes":9}`}, {20, status, `{"bytes":9}`}}, 25},
		"only retries":       {[]change{{10, status, `{"retries":1}`}, {20, status, `{"retries":2}`}}, 35},
		"a large file":       {[]change{{10, status, `{"bytes":1}`}, {20, status, `{"bytes":2}`}}, 15},
		"empty files":        {[]change{{20, status, `{"generatedFiles":1}`}}, 20},
		"missing files":      {[]change{{20, status, `{"missingFiles":1}`}}, 20},
		"another node":       {[]change{{20, statusPrefix + "5/n2", `{}`}}, 20},
		"a new aggregator":   {[]change{{1, standing, running}, {20, standing, running}}, 34},
	} {
		start := time.Now()
		o := &Operation{OpID: "5", lastChange: start}
		for i, c := range append(append([]change{begins}, tc.changes...), change{35, result, `{}`}) {
			kv := &mvccpb.KeyValue{Key: []byte(c.key), Value: []byte(c.value), ModRevision: int64(i + 1)}
			o.apply(&clientv3.Event{Kv: kv}, start.Add(time.Duration(c.second)*time.Second))
		}
		if want := time.Duration(tc.want) * time.Second; o.StoodStill != want {
			t.Errorf("%s: got a stall of %v, want %v", name, o.StoodStill, want)
		}
	}
}

// A worker queues the latest command again whenever its watch is reopened. Its own deadline comes just before the
// aggregator's, so it must not answer the second time with an error that blames a restore.
func TestOverdueWorkerGivesNoResult(t *testing.T) {
	c := newCluster(t, 1)
	w := c.countingWorker("n1", c.etcd(), longLease) // it hangs in a generate
	c.put(opsPrefix+"5", encode(Standing{Status: running}))
	c.put(runningPrefix+"5", "") // without a starting key, no aggregator ends the operation
	for range 2 {
		c.put(controlKey, Command{OpID: "5", Cmd: kibishii.CmdGenerate, Spec: small, Timeout: time.Second}.encode())
	}
	c.do(c.caller(), Command{Cmd: kibishii.CmdVerify, Spec: small}, Failed)
	got := c.value(resultsPrefix + "5/n1")
	assert.Empty(t, got, "want none after one")
	assert.LessOrEqual(t, w.generates.Load(), int64(1), "want none after one")
}
