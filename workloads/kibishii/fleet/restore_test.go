package fleet

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

func (c *cluster) lastingWorker(node, root string) (stop func()) {
	return c.worker(Worker{Node: node, Roots: []string{root}})
}

// deadRegistration registers a node whose lease nobody renews.
func (c *cluster) deadRegistration(node string) {
	lease, err := c.client().Grant(c.t.Context(), 3)
	c.must(err)
	_, err = c.client().Put(c.t.Context(), nodesPrefix+node+"data", node, clientv3.WithLease(lease.ID))
	c.must(err)
}

func TestVerifyWaitsForTheRecordedFleet(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct{ inTrees, restored bool }{
		"in etcd": {false, false}, "in the trees": {true, false},
		"in a restored etcd": {false, true}, "in the trees, with a restored etcd": {true, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 1)
			root := c.root("data")
			all := []string{"a", "b", "c"}
			if row.inTrees {
				c.must(kibishii.WriteFleet(root, all))
			} else {
				c.put(generatedPrefix+"0", encode(Generation{Nodes: all}))
			}
			c.lastingWorker("a", root)
			if row.restored {
				c.deadRegistration("b")
				c.deadRegistration("c")
			}
			var awaited []string
			c.must(c.caller().AwaitRecorded(t.Context(), Command{}, time.Minute, func(missing []string) {
				awaited = append(awaited, missing...)
				for _, node := range missing {
					c.lastingWorker(node, c.root("data"))
				}
			}))
			slices.Sort(awaited)
			if !slices.Equal(awaited, all[1:]) {
				t.Errorf("it waited for %v", awaited)
			}
		})
	}
}

func TestWaitForTheRecordedFleetEnds(t *testing.T) {
	c := newCluster(t, 1)
	c.put(generatedPrefix+"0", encode(Generation{Nodes: []string{"a", "b"}}))
	await := func() error { return c.caller().AwaitRecorded(t.Context(), Command{}, time.Second, func([]string) {}) }
	if err := await(); !errors.As(err, new(*TooFewError)) {
		t.Errorf("without any node: %v", err)
	}
	c.lastingWorker("a", c.root("data"))
	c.must(await())
}

func TestPassesDeleteOnlyTheirOwnOldKeys(t *testing.T) {
	c := newCluster(t, 1)
	c.lastingWorker("a", c.root("data"))
	caller := c.caller()
	command := Command{Cmd: kibishii.CmdGenerate}
	var foreign Operation
	last, err := caller.GeneratePasses(t.Context(), command, keptPasses+5, func(op Operation) {
		if op.Spec.Pass == 2 {
			foreign = c.do(c.caller(), command, Success) // pass 0 again
			c.lastingWorker("b", c.root("data"))
		}
	})
	c.must(err)
	for prefix, perPass := range map[string]int64{
		opsPrefix: 1, commandsPrefix: 1, generatedPrefix: 1, statusPrefix: 2, resultsPrefix: 2,
	} {
		resp, err := c.client().Get(t.Context(), prefix, clientv3.WithPrefix())
		c.must(err)
		if resp.Count != keptPasses*perPass+1 {
			t.Errorf("%d keys below %s, want those of %d passes and of the other caller", resp.Count, prefix, keptPasses)
		}
	}
	for pass, want := range map[int32]string{
		0: foreign.OpID + "[a]", 2: "[a]", 3: "[a b]", last.Spec.Pass: last.OpID + "[a b]", 99: "[]",
	} {
		g, _, err := caller.Generated(t.Context(), pass)
		assert.NoError(t, err, "pass %d", pass)
		assert.Equal(t, want, fmt.Sprint(g.OpID, g.Nodes), "pass %d", pass)
	}
	_, err = c.client().Get(t.Context(), controlKey, clientv3.WithRev(1)) // nothing was compacted
	c.must(err)
}

func TestSnapshotNamesWorkersThatAreTooOld(t *testing.T) {
	c := newCluster(t, 1)
	c.lastingWorker("new", c.root("data"))
	caller := c.caller()
	c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success)
	c.put(nodesPrefix+"olddata", "old")
	caller.Watch = func(op Operation) {
		if key := resultsPrefix + op.OpID + "/old"; op.Status == running && c.value(key) == "" {
			c.put(key, `{"cmd":"verify","corruptedFiles":6,"completed":true}`)
		}
	}
	op, s, err := caller.VerifySnapshot(t.Context(), Command{Cmd: kibishii.CmdVerify, Spec: small})
	assert.NoError(t, err)
	assert.Equal(t, Failed, op.Status)
	assert.Equal(t, []string{"old"}, s.TooOld)
}

func TestCommandWithoutPassNumIsOfPassZero(t *testing.T) {
	const fields = `"opID":"1","cmd":"verify","levels":"1","dirsPerLevel":"0","filesPerLevel":"1",` +
		`"fileLength":"64","blockSize":"64"`
	c, err := decodeCommand([]byte("{" + fields + "}"))
	assert.NoError(t, err)
	assert.Zero(t, c.Spec.Pass)
	if _, err := decodeCommand([]byte("{" + fields + `,"passNum":""}`)); err == nil {
		t.Error("an empty passNum, as from an unset variable, is accepted")
	}
}
