package fleet

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdmain"
	"go.uber.org/goleak"
	"go.uber.org/zap"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// The roles of the test's binary: processes that the tests kill and stop.
const (
	etcdRole   = "fleet-etcd"
	workerRole = "fleet-worker" // NODE LEASE ENDPOINTS ROOT...
)

func TestMain(m *testing.M) {
	reexec.Register(etcdRole, func() { etcdmain.Main(os.Args) })
	reexec.Register(workerRole, func() {
		lease, _ := time.ParseDuration(os.Args[2])
		w := Worker{
			Node: os.Args[1], Lease: lease, Etcd: Etcd{Endpoints: strings.Split(os.Args[3], ",")}, Roots: os.Args[4:],
			Options: kibishii.Options{Workers: 1}, Log: slog.New(slog.NewTextHandler(os.Stderr, nil)),
			Content: holdableContent,
		}
		if err := w.Run(context.Background()); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	})
	if reexec.Init() {
		return
	}
	goleak.VerifyTestMain(m)
}

// cluster is a real etcd, a process a member.
type cluster struct {
	t       testing.TB
	host    string // all but the last part of the address
	dir     string
	members []*process
}

// newCluster starts one of n members, and lets the test run beside others: mostly they wait.
func newCluster(t testing.TB, n int) *cluster {
	t.Helper()
	if t, ok := t.(*testing.T); ok {
		t.Parallel()
	}
	c := &cluster{t: t, host: testenv.LoopbackNet(t), dir: t.TempDir()}
	t.Cleanup(func() {
		for _, m := range c.members {
			m.kill()
		}
	})
	for i := range n {
		c.members = append(c.members, c.member(i, n))
	}
	c.eventually("etcd answers", func(ctx context.Context) error {
		_, err := c.client().Get(ctx, "x")
		return err
	})
	return c
}

func (c *cluster) member(i, n int) *process {
	var peers []string
	for j := range n {
		peers = append(peers, fmt.Sprintf("m%d=http://%s%d:2380", j, c.host, j+1))
	}
	peer := fmt.Sprintf("http://%s%d:2380", c.host, i+1)
	client := fmt.Sprintf("http://%s%d:2379", c.host, i+1)
	return start(c.t, etcdRole, "--name", fmt.Sprintf("m%d", i), "--data-dir", filepath.Join(c.dir, fmt.Sprintf("m%d", i)),
		"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--listen-client-urls", client, "--advertise-client-urls", client,
		"--initial-cluster", strings.Join(peers, ","), "--heartbeat-interval", "50", "--election-timeout", "500",
		"--unsafe-no-fsync", "--log-level", "error")
}

// learner adds a learner to a cluster of one member, and returns its endpoint.
func (c *cluster) learner() string {
	c.t.Helper()
	peer := "http://" + c.host + "99:2380"
	endpoint := c.host + "99:2379"
	client := c.client()
	// A member refuses to join before the cluster has decided its version. The storage version follows that.
	c.eventually("the cluster has a version", func(ctx context.Context) error {
		s, err := client.Status(ctx, c.endpoints()[0])
		if err == nil && s.StorageVersion != strings.TrimRight(s.Version, "0123456789")+"0" {
			err = fmt.Errorf("etcd %s has the storage version %q", s.Version, s.StorageVersion)
		}
		return err
	})
	_, err := client.MemberAddAsLearner(c.t.Context(), []string{peer})
	require.NoError(c.t, err)
	start(c.t, etcdRole, "--name", "learner", "--data-dir", filepath.Join(c.dir, "learner"),
		"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--listen-client-urls", "http://"+endpoint, "--advertise-client-urls", "http://"+endpoint,
		"--initial-cluster", "m0=http://"+c.host+"1:2380,learner="+peer, "--initial-cluster-state", "existing", "--unsafe-no-fsync", "--log-level", "error")
	c.eventually("the learner answers", func(ctx context.Context) error {
		s, err := client.Status(ctx, endpoint)
		if err == nil && !s.IsLearner {
			err = fmt.Errorf("it is no learner: %v", s)
		}
		return err
	})
	return endpoint
}

// serves waits until the i-th member serves again.
func (c *cluster) serves(i int) {
	c.t.Helper()
	client := c.client()
	c.eventually(fmt.Sprintf("m%d serves", i), func(ctx context.Context) error {
		s, err := client.Status(ctx, c.endpoints()[i])
		if err == nil && s.Leader == 0 {
			err = fmt.Errorf("it knows no leader")
		}
		return err
	})
}

func (c *cluster) endpoints() (all []string) {
	for i := range c.members {
		all = append(all, fmt.Sprintf("%s%d:2379", c.host, i+1))
	}
	return all
}

func (c *cluster) etcd() Etcd { return Etcd{Endpoints: c.endpoints()} }

// client is a new one, for the test to look and to meddle with.
func (c *cluster) client() *clientv3.Client {
	c.t.Helper()
	client, err := clientv3.New(clientv3.Config{Endpoints: c.endpoints(), Logger: zap.NewNop()})
	require.NoError(c.t, err)
	c.t.Cleanup(func() { _ = client.Close() })
	return client
}

func (c *cluster) caller() *Caller {
	c.t.Helper()
	caller, err := Call(c.t.Context(), c.etcd())
	require.NoError(c.t, err)
	c.t.Cleanup(caller.Close)
	return caller
}

// value is the key's, "" where it is not there.
func (c *cluster) value(key string) string {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 20*time.Second)
	defer cancel()
	resp, err := c.client().Get(ctx, key)
	require.NoError(c.t, err)
	for _, kv := range resp.Kvs {
		return string(kv.Value)
	}
	return ""
}

// put puts as a script would.
func (c *cluster) put(key, value string) {
	c.t.Helper()
	_, err := c.client().Put(c.t.Context(), key, value)
	require.NoError(c.t, err)
}

// eventually waits, a minute at most, until the condition holds.
func (c *cluster) eventually(what string, condition func(context.Context) error) {
	c.t.Helper()
	deadline := time.Now().Add(time.Minute)
	for {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		err := condition(ctx)
		cancel()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			c.t.Fatalf("never came: %s: %v", what, err)
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// there waits for the key.
func (c *cluster) there(key string) {
	c.t.Helper()
	client := c.client()
	c.eventually(key, func(ctx context.Context) error {
		resp, err := client.Get(ctx, key, clientv3.WithCountOnly())
		if err == nil && resp.Count == 0 {
			err = fmt.Errorf("no such key")
		}
		return err
	})
}

// becomes waits until the key's value has that part.
func (c *cluster) becomes(key, part string) {
	c.t.Helper()
	client := c.client()
	c.eventually(key+" has "+part, func(ctx context.Context) error {
		resp, err := client.Get(ctx, key)
		if err == nil && (len(resp.Kvs) == 0 || !strings.Contains(string(resp.Kvs[0].Value), part)) {
			err = fmt.Errorf("it is %v", resp.Kvs)
		}
		return err
	})
}

// process is one that a test may kill and stop.
type process struct {
	t    testing.TB
	args []string
	cmd  *exec.Cmd
	out  *bytes.Buffer
}

func start(t testing.TB, args ...string) *process {
	t.Helper()
	p := &process{t: t, args: args}
	p.start()
	t.Cleanup(func() {
		p.kill()
		if t.Failed() {
			t.Logf("%v:\n%s", args, p.out.String()[max(0, p.out.Len()-4000):])
		}
	})
	return p
}

func (p *process) start() {
	p.t.Helper()
	if p.out == nil {
		p.out = new(bytes.Buffer)
	}
	p.cmd = &exec.Cmd{
		Path: reexec.Self(), Args: p.args, Stdout: p.out, Stderr: p.out,
		SysProcAttr: &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}, // also where the test is killed
	}
	require.NoError(p.t, p.cmd.Start())
}

func (p *process) kill() {
	if p.cmd.ProcessState == nil {
		_ = p.cmd.Process.Kill()
		_ = p.cmd.Wait()
	}
}

func (p *process) signal(s syscall.Signal) {
	p.t.Helper()
	require.NoError(p.t, p.cmd.Process.Signal(s))
}

// shortLease is for tests that wait for a lease to expire: as short as etcd gives one.
const shortLease = 2 * time.Second

// workerProcess starts a worker as a process and waits until it is registered.
func (c *cluster) workerProcess(node, root string, lease time.Duration) *process {
	c.t.Helper()
	p := start(c.t, workerRole, node, lease.String(), strings.Join(c.endpoints(), ","), root)
	c.there(nodesPrefix + node + filepath.Base(root))
	return p
}

// worker starts a worker in this process and waits until it is registered. It ends when the test
// does, or at stop.
func (c *cluster) worker(w Worker) (stop func()) {
	c.t.Helper()
	if w.Etcd.Endpoints == nil {
		w.Etcd = c.etcd()
	}
	if w.Lease == 0 {
		w.Lease = longLease
	}
	w.Options.Workers = 1
	if _, test := c.t.(*testing.T); test {
		w.Log = slog.New(slog.NewTextHandler(c.t.Output(), nil)).With("worker", w.Node)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	done.Go(func() {
		if err := w.Run(ctx); err != nil {
			c.t.Errorf("worker %s: %v", w.Node, err)
		}
	})
	stop = func() {
		cancel()
		done.Wait()
	}
	c.t.Cleanup(stop)
	for _, r := range w.Roots {
		c.there(nodesPrefix + w.Node + volumeName(r))
	}
	return stop
}

// workers starts n workers, n1 and on, and returns their roots.
func (c *cluster) workers(n int) (roots []string) {
	c.t.Helper()
	for i := range n {
		roots = append(roots, c.root("data"))
		c.worker(Worker{Node: fmt.Sprintf("n%d", i+1), Roots: roots[i:]})
	}
	return roots
}

// root is a new directory of that name.
func (c *cluster) root(name string) string {
	c.t.Helper()
	dir := filepath.Join(c.t.TempDir(), name)
	require.NoError(c.t, os.Mkdir(dir, 0o755))
	return dir
}

// do does the command within a minute and wants it to end with that status.
func (c *cluster) do(caller *Caller, command Command, want string) Operation {
	c.t.Helper()
	if command.Timeout == 0 {
		command.Timeout = time.Minute
	}
	op, err := caller.Do(c.t.Context(), command)
	require.NoError(c.t, err, "%s", command.Cmd)
	require.Equal(c.t, want, op.Status, "%s", command.Cmd)
	return op
}

// small is a tree of 6 files.
var small = kibishii.Spec{Levels: 2, Dirs: 2, Files: 2, Length: 2048, BlockSize: 1024, Pass: 1}

// hold keeps the worker of the root from ending its work until release is called. The worker needs holdableContent,
// which those of workerProcess have.
func (c *cluster) hold(root string) (release func()) {
	c.must(os.WriteFile(root+".held", nil, 0o666))
	return func() { c.must(os.Remove(root + ".held")) }
}

// holdableContent is the default Content, but does not return while the root is held.
func holdableContent(
	ctx context.Context, cmd kibishii.Command, root string, s kibishii.Spec, o kibishii.Options,
) (kibishii.Result, error) {
	result, err := defaultContent(ctx, cmd, root, s, o)
	for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		if _, err := os.Stat(root + ".held"); err != nil {
			break
		}
	}
	return result, err
}
