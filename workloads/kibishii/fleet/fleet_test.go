package fleet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// TestKeys: the keys and values that callers in the wild read, to the byte.
func TestKeys(t *testing.T) {
	c := newCluster(t, 1)
	c.worker(Worker{Node: "kibishii-deployment-0", Roots: []string{c.root("data")}})
	c.worker(Worker{Node: "kibishii-deployment-1", Roots: []string{c.root("data")}})
	if got := c.value("/kibishii/nodes/kibishii-deployment-0data"); got != "kibishii-deployment-0" {
		t.Errorf("the node's key is %q", got)
	}
	c.put("/kibishii/control", `{"opID":"1700000000","cmd":"generate","levels":"2","dirsPerLevel":"2","filesPerLevel":"2","fileLength":"2048","blockSize":"1024","passNum":"1"}`+"\n")
	want := `{"nodesStarting":"2","nodesCompleted":"2","nodesSuccessful":"kibishii-deployment-0,kibishii-deployment-1","nodesFailed":"","status":"success"}`
	c.eventually("success", func(context.Context) error {
		if got := c.value("/kibishii/ops/1700000000"); got != want {
			return errors.New(got)
		}
		return nil
	})
	for _, key := range []string{"/kibishii/results/1700000000/kibishii-deployment-0", "/kibishii/results/1700000000/kibishii-deployment-1"} {
		got := c.value(key)
		assert.Contains(t, got, `"generatedFiles":6,"generatedDirs":2`, key)
		assert.Contains(t, got, `"completed":true,"completedTime":"`, key)
	}
	if got := c.value("/kibishii/status/1700000000/kibishii-deployment-1"); !strings.Contains(got, `"generatedFiles":0,"generatedDirs":0`) {
		t.Errorf("the status is %s", got)
	}
}

// TestControl: what a caller puts is what callers in the wild put, and what we read.
func TestControl(t *testing.T) {
	const text = `{"opID":"7","cmd":"verify","levels":"2","dirsPerLevel":"10","filesPerLevel":"11","fileLength":"2048","blockSize":"1024","passNum":"3"}`
	command := Command{OpID: "7", Cmd: kibishii.CmdVerify, Spec: kibishii.Spec{Levels: 2, Dirs: 10, Files: 11, Length: 2048, BlockSize: 1024, Pass: 3}}
	if got := command.encode(); got != text {
		t.Errorf("encoded %s, want %s", got, text)
	}
	got, err := decodeCommand([]byte(text + "\n"))
	assert.Equal(t, command, got)
	assert.NoError(t, err)
	command.Timeout = time.Minute
	got, err = decodeCommand([]byte(command.encode()))
	assert.Equal(t, command, got, "with a time-out decoded %+v, %v", got, err)
	assert.NoError(t, err, "with a time-out decoded %+v, %v", got, err)
}

// TestMalformed: a value that is no command kills nobody, and is told under the operation's key
// where one can be told.
func TestMalformed(t *testing.T) {
	c := newCluster(t, 1)
	roots := c.workers(2)
	good := func(id string) string {
		return `{"opID":"` + id + `","cmd":"generate","levels":"1","dirsPerLevel":"0","filesPerLevel":"1","fileLength":"1024","blockSize":"1024","passNum":"1"}`
	}
	for _, row := range []struct{ id, value, want string }{
		{"", "", ""},
		{"", "no JSON", ""},
		{"", "[]", ""},
		{"", "null", ""},
		{"", `{"opID":"a/b","cmd":"generate"}`, ""},
		{"", good("11")[:40], ""},
		{"", good("12") + good("13"), ""},
		{"21", `{"opID":21,"cmd":"generate"}`, "opID is 21: must be a string"},
		{"22", strings.Replace(good("22"), `"levels":"1"`, `"levels":1`, 1), "levels is 1: must be a string"},
		{"23", strings.Replace(good("23"), `"levels":"1"`, `"levels":"x"`, 1), `levels "x": must be a decimal number of 32 bits`},
		{"24", strings.Replace(good("24"), `"levels":"1",`, ``, 1), "levels is missing"},
		{"25", strings.Replace(good("25"), `generate`, `gnerate`, 1), `cmd "gnerate": must be generate or verify`},
		{"26", strings.Replace(good("26"), `"fileLength":"1024"`, `"fileLength":"1025"`, 1), "length 1025: must be a multiple of the block size 1024"},
		{"27", strings.Replace(good("27"), `"levels":"1"`, `"levels":"-1"`, 1), "levels -1: must not be negative"},
		{"28", strings.Replace(good("28"), `"passNum":"1"`, `"passNum":"3000000000"`, 1), "passNum \"3000000000\": must be a decimal number of 32 bits"},
		{"29", strings.Replace(good("29"), `"levels":"1"`, `"levels":null`, 1), "levels is null: must be a string"},
		{"30/x", good("30/x"), `opID "30/x": must have at most 100 bytes, and no slash or control character`},
		{"Fri, 1 Jan", `{"opID":"Fri, 1 Jan"}`, "cmd is missing"},
	} {
		c.put(controlKey, row.value)
		if row.id == "" {
			continue
		}
		c.there(opsPrefix + row.id)
		if got, want := c.value(opsPrefix+row.id), encode(rejectedStanding(errors.New(row.want))); got != want {
			t.Errorf("%s: %s, want %s", row.value, got, want)
		}
	}
	if op := c.do(c.caller(), Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success); len(op.Nodes) != 2 {
		t.Errorf("afterwards there are %d nodes", len(op.Nodes))
	}
	if _, err := os.Stat(filepath.Join(roots[0], "file0")); err != nil {
		t.Error(err)
	}
}

// TestDamage: the original calls it a success.
func TestDamage(t *testing.T) {
	c := newCluster(t, 1)
	roots := c.workers(2)
	caller := c.caller()
	c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success)
	c.do(caller, Command{Cmd: kibishii.CmdVerify, Spec: small}, Success)
	file := filepath.Join(roots[1], "dir1", "file0")
	b, err := os.ReadFile(file)
	require.NoError(t, err)
	b[1500] ^= 1
	require.NoError(t, os.WriteFile(file, b, 0o644))
	op := c.do(caller, Command{Cmd: kibishii.CmdVerify, Spec: small}, Failed)
	assert.Equal(t, "n2", op.Standing.NodesFailed)
	assert.Equal(t, "n1", op.Standing.NodesSuccessful)
	assert.Equal(t, "2", op.Standing.NodesCompleted)
	assert.Equal(t, 1, op.ExitStatus())
	damage := op.Nodes[1].Result.Damage
	assert.Equal(t, Succeeded, op.Nodes[0].State)
	assert.Equal(t, HasFailed, op.Nodes[1].State)
	if assert.Len(t, damage, 1) {
		assert.Equal(t, "dir1/file0", damage[0].Path)
	}
}

// TestNodesStarting: the original always says 2.
func TestNodesStarting(t *testing.T) {
	c := newCluster(t, 1)
	caller := c.caller()
	for n := range 3 {
		c.worker(Worker{Node: string(rune('a' + n)), Roots: []string{c.root("data")}})
		op := c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success)
		assert.Len(t, op.Nodes, n+1, "with %d nodes", n+1)
		assert.Len(t, op.Starting, n+1, "with %d nodes", n+1)
		assert.Equal(t, string(rune('1'+n)), op.Standing.NodesStarting, "with %d nodes", n+1)
	}
	none := kibishii.Spec{Levels: 3, Pass: 2} // what Velero asks of small clusters
	c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: none}, Success)
}

// TestTwoRoots: in the original their results overwrite each other.
func TestTwoRoots(t *testing.T) {
	c := newCluster(t, 1)
	roots := []string{c.root("a"), c.root("b")}
	c.worker(Worker{Node: "n1", Roots: roots, Identity: true})
	c.worker(Worker{Node: "n2", Roots: []string{c.root("a")}})
	caller := c.caller()
	op := c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success)
	assert.Equal(t, "n1a,n1b,n2", op.Standing.NodesSuccessful)
	assert.Len(t, op.Nodes, 3)
	for _, key := range []string{"/kibishii/nodes/n1a", "/kibishii/nodes/n1b"} {
		if got := c.value(key); got != "n1" {
			t.Errorf("%s is %q", key, got)
		}
	}
	// With identity a volume that is in another's place is found, though every block of it is
	// whole.
	for _, move := range [][2]string{{roots[0], roots[0] + "x"}, {roots[1], roots[0]}, {roots[0] + "x", roots[1]}} {
		require.NoError(t, os.Rename(move[0], move[1]))
	}
	op = c.do(caller, Command{Cmd: kibishii.CmdVerify, Spec: small}, Failed)
	if op.Standing.NodesFailed != "n1a,n1b" {
		t.Errorf("%s", encode(op))
	}
	same := Worker{Node: "n3", Roots: []string{c.root("a"), c.root("a")}, Etcd: c.etcd()}
	err := same.Run(t.Context())
	assert.ErrorContains(t, err, `both end in "a"`, "two roots of one name")
}

// TestTaken: a name is waited for through one lease time, then refused; and had at once when its
// holder leaves.
func TestTaken(t *testing.T) {
	c := newCluster(t, 1)
	stop := c.worker(Worker{Node: "n1", Roots: []string{c.root("data")}, Lease: shortLease})
	c.worker(Worker{Node: "n2", Roots: []string{c.root("a"), c.root("b")}, Lease: shortLease})
	var refused sync.WaitGroup
	for _, w := range []Worker{
		{Node: "n1", Roots: []string{c.root("data")}},
		{Node: "n1", Roots: []string{c.root("other")}}, // its results would overwrite those of n1
		{Node: "n2a", Roots: []string{c.root("data")}}, // as which a volume of n2 is known
	} {
		w.Etcd = c.etcd()
		w.Lease = shortLease
		refused.Go(func() {
			began := time.Now()
			if err := w.Run(t.Context()); !errors.Is(err, errTaken) {
				t.Errorf("%s: %v", w.Node, err)
			}
			if d := time.Since(began); d < shortLease {
				t.Errorf("%s was refused after %v, before the lease time", w.Node, d)
			}
		})
	}
	refused.Wait()
	stop()
	c.worker(Worker{Node: "n1", Roots: []string{c.root("data")}, Lease: time.Hour})
}

// TestRegisterTogether: workers that come at the same moment all get their names, and one name only
// one of them.
func TestRegisterTogether(t *testing.T) {
	c := newCluster(t, 1)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	const n = 20
	ends := make(chan error, 2*n)
	for i := range 2 * n {
		w := Worker{Etcd: c.etcd(), Node: string(rune('a' + i%n)), Roots: []string{c.root("data")}, Lease: shortLease}
		go func() { ends <- w.Run(ctx) }()
	}
	for range n {
		if err := <-ends; !errors.Is(err, errTaken) {
			t.Errorf("%v", err)
		}
	}
	names, err := c.caller().Nodes(t.Context())
	assert.Len(t, names, n, "registered")
	assert.NoError(t, err, "registered")
	cancel()
	for range n {
		if err := <-ends; err != nil {
			t.Error(err)
		}
	}
}

// TestCommandBeforeWorkers: in the original a command that arrives before the watch is lost.
func TestCommandBeforeWorkers(t *testing.T) {
	c := newCluster(t, 1)
	c.put(controlKey, Command{OpID: "5", Cmd: kibishii.CmdGenerate, Spec: small}.encode())
	c.workers(1)
	c.becomes(opsPrefix+"5", Success)
}

// TestInOrder: commands that come while others are being done are done after them, each once; in
// the original they overtake.
func TestInOrder(t *testing.T) {
	c := newCluster(t, 1)
	c.workers(3)
	for _, pass := range []int32{1, 2, 3, 2, 4, 1} { // two of them a second time
		s := small
		s.Pass = pass
		c.put(controlKey, Command{OpID: fmt.Sprint(100 + pass), Cmd: kibishii.CmdGenerate, Spec: s}.encode())
	}
	c.there(opsPrefix + "104")
	last := c.do(c.caller(), Command{Cmd: kibishii.CmdVerify, Spec: kibishii.Spec{Levels: 2, Dirs: 2, Files: 2, Length: 2048, BlockSize: 1024, Pass: 4}}, Success)
	var order []string
	resp, err := c.client().Get(t.Context(), resultsPrefix, clientv3.WithPrefix(), clientv3.WithSort(clientv3.SortByCreateRevision, clientv3.SortAscend))
	require.NoError(t, err)
	for _, kv := range resp.Kvs {
		id, name, _ := strings.Cut(strings.TrimPrefix(string(kv.Key), resultsPrefix), "/")
		if name == "n1" {
			order = append(order, id)
		}
		if kv.Version != 1 {
			t.Errorf("%s was put %d times", kv.Key, kv.Version)
		}
	}
	if want := []string{"101", "102", "103", "104", last.OpID}; !slices.Equal(order, want) {
		t.Errorf("n1 did %v, want %v", order, want)
	}
	for _, id := range order {
		if got := c.value(opsPrefix + id); !strings.Contains(got, Success) {
			t.Errorf("operation %s: %s", id, got)
		}
	}
}

// TestNumberUsedTwice: no command passes for a success because an earlier one with its number was one.
func TestNumberUsedTwice(t *testing.T) {
	c := newCluster(t, 1)
	c.workers(2)
	caller := c.caller()
	next := small
	next.Pass++
	for _, first := range []func() (opID string){
		func() string { return c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success).OpID },
		func() string { // as a script does it
			id := fmt.Sprint(caller.nextOpID(time.Now()))
			c.put(controlKey, Command{OpID: id, Cmd: kibishii.CmdGenerate, Spec: small}.encode())
			c.becomes(opsPrefix+id, Success)
			return id
		},
	} {
		for second, want := range map[*Command]string{
			{Cmd: kibishii.CmdVerify, Spec: small}:  "already ran as generate of pass 1",
			{Cmd: kibishii.CmdGenerate, Spec: next}: "already ran as generate of pass 1",
			{Cmd: "vrify", Spec: small}:             "must be generate or verify",
		} {
			second.OpID = first()
			c.put(controlKey, second.encode())
			c.becomes(opsPrefix+second.OpID, want)
			if got := c.value(opsPrefix + second.OpID); !strings.Contains(got, `"status":"failed"`) {
				t.Errorf("%s: %s", second.Cmd, got)
			}
		}
	}
	c.do(caller, Command{Cmd: kibishii.CmdVerify, Spec: small}, Success) // the second ones did nothing
}

// TestNoneIsMissed: whatever comes once a worker is registered is done, even if it does not listen yet.
func TestNoneIsMissed(t *testing.T) {
	c := newCluster(t, 1)
	w, err := Worker{Etcd: c.etcd(), Node: "n1", Roots: []string{c.root("data")}, Lease: longLease}.activate(t.Context())
	require.NoError(t, err)
	defer w.store.close()
	c.put(controlKey, "before")
	s, err := w.register(t.Context(), time.Minute)
	require.NoError(t, err)
	want := []string{"before", "first", "second", "third"}
	for _, value := range want[1:] {
		c.put(controlKey, value)
	}
	queue := make(chan controlValue, len(want))
	w.nodes[0].queue = queue
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() { _ = w.listen(ctx, s); close(ended) }()
	for _, value := range want {
		select {
		case o := <-queue:
			if string(o.value) != value {
				t.Errorf("handed out %q, want %q", o.value, value)
			}
		case <-time.After(time.Minute):
			t.Fatalf("%q is not handed out", value)
		}
	}
	cancel()
	<-ended
}

// TestLate: a worker that comes after an operation has started, or ended, has no part in it.
func TestLate(t *testing.T) {
	c := newCluster(t, 1)
	first := c.root("data")
	c.worker(Worker{Node: "n1", Roots: []string{first}, Content: holdableContent})
	caller := c.caller()
	release := c.hold(first)
	wide := small
	wide.Dirs = 10 // only this tree has dir5
	c.put(controlKey, Command{OpID: "5", Cmd: kibishii.CmdGenerate, Spec: wide}.encode())
	c.there(statusPrefix + "5/n1")
	root := c.root("data")
	c.worker(Worker{Node: "n2", Roots: []string{root}})
	release()
	op := c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success)
	if len(op.Nodes) != 2 {
		t.Errorf("%s", encode(op))
	}
	got := c.value(opsPrefix + "5")
	assert.Contains(t, got, `"nodesStarting":"1"`, "the operation before n2")
	assert.NotContains(t, got, "n2", "the operation before n2")
	if _, err := os.Stat(filepath.Join(root, "dir5")); err == nil {
		t.Error("n2 worked in it")
	}
}

// TestTooFew: what a caller learns where workers are missing.
func TestTooFew(t *testing.T) {
	c := newCluster(t, 1)
	c.workers(1)
	// All of the time is waited for the second worker. A busy machine may need more to see the first.
	for patience := time.Second; ; patience *= 2 {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		_, err := c.caller().Await(ctx, 2)
		cancel()
		var few *TooFewError
		if errors.As(err, &few) && slices.Equal(few.Registered, []string{"n1"}) {
			return
		}
		require.LessOrEqual(t, patience, time.Minute)
		require.Error(t, err)
	}
}

// TestLearner: a learner serves no worker and no caller; whoever begins with it goes on with another
// member. Each begins with one at random.
func TestLearner(t *testing.T) {
	c := newCluster(t, 1)
	both := Etcd{Endpoints: append(c.endpoints(), c.learner())}
	for i := range 8 {
		c.worker(Worker{Node: fmt.Sprint("n", i), Roots: []string{c.root("data")}, Etcd: both})
	}
	caller, err := Call(t.Context(), both)
	require.NoError(t, err)
	defer caller.Close()
	if op := c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success); len(op.Nodes) != 8 {
		t.Errorf("%s", encode(op))
	}
}
