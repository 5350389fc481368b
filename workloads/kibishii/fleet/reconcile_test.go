package fleet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// saveSnapshot returns the path of a snapshot of a cluster of one member.
func (c *cluster) saveSnapshot() string {
	c.t.Helper()
	r, err := c.client().Snapshot(c.t.Context())
	c.must(err)
	defer r.Close()
	data, err := io.ReadAll(r)
	c.must(err)
	path := filepath.Join(c.t.TempDir(), "snapshot")
	c.must(os.WriteFile(path, data, 0o600))
	return path
}

// restore replaces the only member's data by the snapshot, as etcdutl does.
func (c *cluster) restore(path string, bump uint64) {
	c.t.Helper()
	c.members[0].kill()
	dir := filepath.Join(c.dir, "m0")
	peer := "http://" + c.host + "1:2380"
	c.must(os.RemoveAll(dir))
	c.must(snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
		SnapshotPath: path, Name: "m0", OutputDataDir: dir, PeerURLs: []string{peer}, InitialCluster: "m0=" + peer,
		InitialClusterToken: "etcd-cluster", RevisionBump: bump, MarkCompacted: bump > 0,
	}))
	c.members[0].start()
}

// A gatedWorker counts its generates, and can hold them or its new connections.
type gatedWorker struct {
	generates   atomic.Int64
	holds, away atomic.Bool
}

func (c *cluster) gatedWorker(node string) *gatedWorker {
	g := new(gatedWorker)
	e := c.etcd()
	e.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		if g.away.Load() {
			return nil, errors.New("the worker is away")
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	content := func(
		ctx context.Context, cmd kibishii.Command, root string, s kibishii.Spec, o kibishii.Options,
	) (kibishii.Result, error) {
		if cmd == kibishii.CmdGenerate {
			g.generates.Add(1)
			for g.holds.Load() && sleepJittered(ctx, minBackoff) {
			}
		}
		return defaultContent(ctx, cmd, root, s, o)
	}
	c.worker(Worker{Etcd: e, Node: node, Roots: []string{c.root("data")}, Lease: time.Hour, Content: content})
	return g
}

func (g *gatedWorker) awaitGenerates(c *cluster, want int64) {
	c.t.Helper()
	c.eventually("a generate", func(context.Context) error {
		if got := g.generates.Load(); got != want {
			return fmt.Errorf("got %d generates, want %d", got, want)
		}
		return nil
	})
}

func passCommand(cmd kibishii.Command, pass int32) Command {
	command := Command{Cmd: cmd, Spec: small}
	command.Spec.Pass = pass
	return command
}

func (c *cluster) awaitNodes(caller *Caller, n int) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	_, err := caller.Await(ctx, n)
	c.must(err)
}

// Wherever the snapshot was saved, the last pass must verify after the restore, and no generate may run twice. The
// leases last an hour, so nothing can wait for one to expire.
func TestWorkersSurviveARestore(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		savedAt        string
		bump           uint64
		catchUp, quick bool // catchUp: other writes reuse the lost revisions before the workers return
	}{
		{savedAt: "no workers"}, {savedAt: "command", quick: true}, {savedAt: "command", bump: 1000},
		{savedAt: "work", catchUp: true, quick: true}, {savedAt: "work", bump: 1000}, {savedAt: "work"},
		{savedAt: "end"}, {savedAt: "end", catchUp: true}, {savedAt: "earlier registration", quick: true},
	} {
		if testing.Short() && !row.quick {
			continue
		}
		t.Run(fmt.Sprintf("%+v", row), func(t *testing.T) {
			c := newCluster(t, 1)
			var saved string
			reach := func(point string) {
				if point == row.savedAt {
					saved = c.saveSnapshot()
				}
			}
			reach("no workers")
			first := passCommand(kibishii.CmdGenerate, 1)
			first.OpID = "1"
			c.put(controlKey, first.encode())
			reach("command")
			n1 := c.gatedWorker("n1")
			caller := c.caller()
			c.becomes(opsPrefix+"1", Success)
			n2 := c.gatedWorker("n2")
			n1.holds.Store(true)
			end := background(c, caller, passCommand(kibishii.CmdGenerate, 2))
			n1.awaitGenerates(c, 2)
			reach("work")
			n1.holds.Store(false)
			<-end
			reach("end")
			reach("earlier registration")
			if row.savedAt == "earlier registration" {
				_, err := c.client().Delete(t.Context(), nodesPrefix, clientv3.WithPrefix())
				c.must(err)
				c.awaitNodes(caller, 2)
			}
			last := c.do(caller, passCommand(kibishii.CmdGenerate, 3), Success)

			n1.away.Store(row.catchUp)
			n2.away.Store(row.catchUp)
			c.restore(saved, row.bump)
			for client := c.client(); row.catchUp; {
				resp, err := client.Put(t.Context(), "other", "")
				c.must(err)
				row.catchUp = resp.Header.Revision <= last.EndRev
			}
			n1.away.Store(false)
			n2.away.Store(false)
			verify := func() (Operation, error) {
				command := passCommand(kibishii.CmdVerify, 3)
				command.Timeout = time.Minute
				c.awaitNodes(caller, 2)
				return caller.Do(t.Context(), command)
			}
			op, err := verify()
			for range 2 { // a worker that replaces its restored registration is lost to, or absent from, one verify
				if row.savedAt == "earlier registration" && (op.Standing.NodesLost != "" || len(op.Nodes) < 2) {
					op, err = verify()
				}
			}
			assert.NoError(t, err, "want that n1 and n2 verify pass 3")
			assert.Equal(t, "n1,n2", op.Standing.NodesSuccessful, "want that n1 and n2 verify pass 3")
			got1 := n1.generates.Load()
			got2 := n2.generates.Load()
			assert.Equal(t, int64(3), got1)
			assert.Equal(t, int64(2), got2)
			c.eventually("the end of restored operations", func(ctx context.Context) error {
				return caller.store.awaitDeletion(ctx, runningPrefix, clientv3.WithPrefix())
			})
		})
	}
}

func TestLostOperationEndsAtOnce(t *testing.T) {
	t.Parallel()
	for _, how := range []string{"restore", "delete"} {
		t.Run(how, func(t *testing.T) {
			c := newCluster(t, 1)
			n1 := c.gatedWorker("n1")
			caller := c.caller()
			saved := c.saveSnapshot()
			n1.holds.Store(true) // only the loss can end this generate
			var ended sync.WaitGroup
			ended.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				op, err := caller.Do(ctx, passCommand(kibishii.CmdGenerate, 1))
				assert.ErrorIs(t, err, errCommandLost)
				assert.Equal(t, Unknown, op.Status)
			})
			n1.awaitGenerates(c, 1)
			if how == "restore" {
				c.restore(saved, 0)
			} else {
				_, err := c.client().Delete(t.Context(), root, clientv3.WithPrefix())
				c.must(err)
			}
			ended.Wait()
			c.awaitNodes(caller, 1)
			c.do(caller, Command{Cmd: kibishii.CmdVerify, RollCall: true}, Success)
		})
	}
}

func TestResultThatEtcdLostIsPutAgain(t *testing.T) {
	c := newCluster(t, 1)
	n1 := c.gatedWorker("n1")
	n2 := c.gatedWorker("n2")
	n1.holds.Store(true)
	n2.holds.Store(true)
	end := background(c, c.caller(), Command{OpID: "5", Cmd: kibishii.CmdGenerate, Spec: small})
	n1.awaitGenerates(c, 1)
	saved := c.saveSnapshot()
	n1.holds.Store(false)
	c.there(resultsPrefix + "5/n1")
	c.restore(saved, 0)
	n2.holds.Store(false)
	op := <-end
	assert.Equal(t, Success, op.Status, "want a success after one")
	assert.Equal(t, int64(1), n1.generates.Load(), "want a success after one")
}

// The trees may have been restored too, so the earlier success says nothing about them.
func TestScriptThatReusesAnOpIDAfterARestoreFails(t *testing.T) {
	c := newCluster(t, 1)
	c.gatedWorker("n1")
	c.do(c.caller(), passCommand(kibishii.CmdGenerate, 1), Success)
	saved := c.saveSnapshot()
	verify := passCommand(kibishii.CmdVerify, 1)
	verify.OpID = "1"
	c.put(controlKey, verify.encode())
	c.becomes(opsPrefix+"1", Success)
	c.restore(saved, 0)
	c.put(controlKey, verify.encode())
	c.becomes(opsPrefix+"1", Failed)
}

func TestWorkersRegisterAgainAfterADeletion(t *testing.T) {
	c := newCluster(t, 1)
	c.worker(Worker{Node: "n1", Roots: []string{c.root("a"), c.root("b")}, Lease: time.Hour})
	c.gatedWorker("n2")
	client := c.client()
	for _, prefix := range []string{root, nodesPrefix, nodesPrefix + "n1b", nodesPrefix + "n2", root} {
		caller := c.caller() // it may choose the number of a deleted operation
		c.do(caller, passCommand(kibishii.CmdGenerate, 1), Success)
		_, err := client.Delete(t.Context(), prefix, clientv3.WithPrefix())
		c.must(err)
		c.awaitNodes(caller, 3)
	}
	resp, err := client.Leases(t.Context())
	if assert.NoError(t, err, "want one for each worker") {
		assert.Len(t, resp.Leases, 2, "want one for each worker")
	}
}

func TestCommandsDuringALostConnectionRunInOrder(t *testing.T) {
	c := newCluster(t, 1)
	n1 := c.gatedWorker("n1")
	n1.away.Store(true)
	c.members[0].kill()
	c.members[0].start()
	for pass := range int32(3) {
		command := passCommand(kibishii.CmdGenerate, pass)
		command.OpID = fmt.Sprint(pass)
		c.put(controlKey, command.encode())
	}
	n1.away.Store(false)
	c.do(c.caller(), passCommand(kibishii.CmdVerify, 2), Success)
	n1.awaitGenerates(c, 3)
}

func TestCallerSaysOnceThatEtcdIsFull(t *testing.T) {
	t.Parallel()
	for _, when := range []string{"before the command", "during the work"} {
		t.Run(when, func(t *testing.T) {
			c := newCluster(t, 1)
			n1 := c.gatedWorker("n1")
			client := c.client()
			caller := c.caller()
			members, err := client.MemberList(t.Context())
			c.must(err)
			alarm := func(action pb.AlarmRequest_AlarmAction) {
				_, err := pb.NewMaintenanceClient(client.ActiveConnection()).Alarm(t.Context(),
					&pb.AlarmRequest{Action: action, Alarm: pb.AlarmType_NOSPACE, MemberID: members.Members[0].ID})
				c.must(err)
			}
			told := make(chan string, 100)
			caller.Watch = func(op Operation) {
				if strings.Contains(op.Waiting, "database space exceeded") {
					told <- op.Waiting
				}
			}
			if n1.holds.Store(when == "during the work"); !n1.holds.Load() {
				alarm(pb.AlarmRequest_ACTIVATE)
			}
			end := background(c, caller, passCommand(kibishii.CmdGenerate, 1))
			if n1.holds.Load() {
				n1.awaitGenerates(c, 1)
				alarm(pb.AlarmRequest_ACTIVATE)
				n1.holds.Store(false)
			}
			select {
			case <-told:
			case <-time.After(time.Minute):
				t.Error("the caller never said that etcd is full")
			}
			alarm(pb.AlarmRequest_DEACTIVATE)
			op := <-end
			assert.Equal(t, Success, op.Status, "want a success and none")
			assert.Empty(t, told, "want a success and none")
		})
	}
}

func TestEachReasonToWaitIsToldOnce(t *testing.T) {
	t.Parallel()
	var told []string
	s := store{ring: &endpointRing{endpoints: []string{"unused"}}, term: new(raftTerm)}.withRetryCounter()
	s.waiting = func(reason string) { told = append(told, reason) }
	script := []string{"timeout", "full", "full", "no leader", "full"}
	err := s.retry(t.Context(), "put", func(ctx context.Context) error {
		if len(script) == 0 {
			return nil
		}
		step := script[0]
		if script = script[1:]; step == "timeout" {
			<-ctx.Done()
		}
		return errors.New(step)
	})
	if want := []string{"put: etcd does not answer", "put: full", "put: no leader"}; !slices.Equal(told, want) {
		t.Errorf("got %q, %v; want %q", told, err, want)
	}
}

func TestMemoryKeepsTheLatestEntries(t *testing.T) {
	var m memory
	const n = 2*maxRemembered + 1
	for i := range n {
		if m.add(fingerprintOf(i)) {
			t.Fatalf("entry %d is known before it was added", i)
		}
	}
	for i, want := range map[int]bool{0: false, n - maxRemembered: true, n - 1: true} {
		if got := m.add(fingerprintOf(i)); got != want {
			t.Errorf("entry %d of %d is known: got %v, want %v", i, n, got, want)
		}
	}
}

// A node may have found the command before a restore, and create the operation after it.
func TestLostOperationIsNotCreated(t *testing.T) {
	c := newCluster(t, 1)
	o := &operation{Command: passCommand(kibishii.CmdGenerate, 1), node: &node{key: "n1"}, store: c.caller().store}
	o.OpID = "5"
	o.record = "the command"
	for _, hasCommand := range []bool{false, true} {
		if hasCommand {
			c.put(commandsPrefix+o.OpID, o.record)
		}
		c.must(new(activeWorker).create(t.Context(), o, true))
		if got := c.value(opsPrefix+o.OpID) != ""; got != hasCommand {
			t.Errorf("the operation was created: got %v, want %v", got, hasCommand)
		}
	}
}
