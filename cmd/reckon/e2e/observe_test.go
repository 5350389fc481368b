package e2e_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"html"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/scorecard"
	"github.com/reckon-bench/reckon/systems"
)

// A staging is a cluster of others: three members that no run has started, with keys of other tenants.
type staging struct {
	t         *testing.T
	endpoints []string
	owner     *clientv3.Client // who may do everything
	tenants   []*mvccpb.KeyValue
	secrets   []string // that must be in no file
	said      string   // what the last run of observes printed
	// alive ends when a member on loopback does, as where its data directory is lost: nobody waits for it then.
	alive context.Context
}

// within returns a context for what must not take for ever: etcd's client waits for a cluster that is gone.
func (s *staging) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(cmp.Or(s.alive, s.t.Context()), d)
	s.t.Cleanup(cancel)
	return ctx
}

// soon returns a context for requests.
func (s *staging) soon() context.Context { return s.within(time.Minute) }

// reckon returns the command, which ends with the test at the latest.
func (s *staging) reckon(args ...string) *exec.Cmd {
	return exec.CommandContext(s.within(5*time.Minute), "reckon", args...)
}

// begin starts a run that a slow machine does not spoil, and returns when it has reached that phase.
func (s *staging) begin(phase string, args ...string) (run string, cmd *exec.Cmd, out *bytes.Buffer) {
	s.t.Helper()
	run = filepath.Join(s.t.TempDir(), "run")
	out = new(bytes.Buffer)
	args = append(args, "--endpoints", strings.Join(s.endpoints, ","), "--result-location", run)
	cmd = s.reckon(append([]string{"observe", "--command-timeout", "30s", "--failure-timeout", "10s"}, args...)...)
	cmd.Stdout = out
	cmd.Stderr = out
	require.NoError(s.t, cmd.Start())
	err := clitest.AwaitMatch(filepath.Join(run, results.EventsFile), `"`+phase+`"`)
	require.NoError(s.t, err, "%v", out)
	return run, cmd, out
}

// mark calls reckon mark, and wants that exit status.
func (s *staging) mark(want int, args ...string) {
	s.t.Helper()
	cmd := s.reckon(append([]string{"mark"}, args...)...)
	out, _ := cmd.CombinedOutput() // its status is below
	assert.Equal(s.t, want, cmd.ProcessState.ExitCode(), "mark %q", args)
	assert.False(s.t, want != 0 && strings.Count(string(out), "\n") != 1, "mark %q, %d, %s", args, want, out)
}

// alarm raises or clears NOSPACE of the member at that place.
func (s *staging) alarm(member int, action pb.AlarmRequest_AlarmAction) {
	s.t.Helper()
	st, err := s.owner.Status(s.soon(), s.endpoints[member])
	if err == nil {
		request := &pb.AlarmRequest{Action: action, MemberID: st.Header.MemberId, Alarm: pb.AlarmType_NOSPACE}
		_, err = pb.NewMaintenanceClient(s.owner.ActiveConnection()).Alarm(s.soon(), request)
	}
	require.NoError(s.t, err)
}

// recorded returns what is in the directory of a run.
func (s *staging) recorded(run string) (results.Summary, *history.History) {
	s.t.Helper()
	dir, err := results.Open(run)
	require.NoError(s.t, err)
	h, info, err := summary.Read(dir)
	require.NoError(s.t, err)
	sum, err := dir.ReadSummary()
	require.NoError(s.t, err)
	if sum.Verdict == results.StatusValid {
		for _, w := range resultstest.Recount(h, info, sum) {
			s.t.Errorf("recounted: %s", w)
		}
	}
	return sum, h
}

// settle waits until the cluster serves, and has other tenants move in.
func (s *staging) settle(c clientv3.Config) {
	s.t.Helper()
	c.Endpoints = s.endpoints
	c.Logger = zap.NewNop()
	var err error
	s.owner, err = clientv3.New(c)
	require.NoError(s.t, err)
	s.t.Cleanup(func() { s.owner.Close() })
	ctx := s.soon()
	lease, err := s.owner.Grant(ctx, 3600)
	require.NoError(s.t, err)
	for key, value := range map[string]string{
		"/registry/pods/default/web-0": "k8s\x00\n\x03v1\x12\x03Pod", "/registry/leases/kube-node-lease/n1": "k8s\x00", "/registry/health": "",
		"0": "a key as the load has them", "reckon/serves": "another", "/reckon": "above the prefix", "/reckon0": "behind it",
	} {
		_, err := s.owner.Put(ctx, key, value, clientv3.WithLease(lease.ID))
		require.NoError(s.t, err)
	}
	s.tenants = s.all()
}

// all returns every key that there is.
func (s *staging) all() []*mvccpb.KeyValue {
	s.t.Helper()
	ctx := s.soon()
	got, err := s.owner.Get(ctx, "", clientv3.WithPrefix())
	require.NoError(s.t, err)
	return got.Kvs
}

// leases returns the cluster's leases. A member lists them from its own state, so a read first lets it catch up.
func (s *staging) leases() []*pb.LeaseStatus {
	s.t.Helper()
	member, err := s.owner.Dial(s.owner.Endpoints()[s.leader()])
	require.NoError(s.t, err)
	defer member.Close()
	_, err = pb.NewKVClient(member).Range(s.soon(), &pb.RangeRequest{Key: []byte("/")})
	require.NoError(s.t, err)
	got, err := pb.NewLeaseClient(member).LeaseLeases(s.soon(), &pb.LeaseLeasesRequest{})
	require.NoError(s.t, err)
	return got.Leases
}

// leader returns the place of the member that leads.
func (s *staging) leader() int {
	s.t.Helper()
	for ctx := s.soon(); ctx.Err() == nil; _ = clock.Sleep(ctx, 100*time.Millisecond) { // there may be an election
		for i, e := range s.owner.Endpoints() {
			if st, err := s.owner.Status(s.within(10*time.Second), e); err == nil && st.Leader == st.Header.MemberId {
				return i
			}
		}
	}
	s.t.Fatal("no member leads")
	return 0
}

// observes makes a run with the arguments, and holds what it says against its record, and the cluster
// against what it was before. What is said in words is recounted where told, of workloads that read and write
// single keys.
func (s *staging) observes(words bool, args func() []string) (results.Summary, *history.History) {
	s.t.Helper()
	path := filepath.Join(s.t.TempDir(), "run")
	var out []byte
	slow := slowness(s.t)
	rest := s.busy()
	status := resultstest.Real(s.t.Logf, path, func() int {
		var stderr bytes.Buffer
		cmd := s.reckon(append([]string{
			"observe", "--result-location", path, "--endpoints", strings.Join(s.endpoints, ","),
			"--failure-timeout", fmt.Sprintf("%ds", slow), "--command-timeout", fmt.Sprintf("%ds", 10*slow),
		}, args()...)...)
		slow = slowMachine
		cmd.Stderr = &stderr
		out, _ = cmd.Output() // its status is below
		s.said = stderr.String() + string(out)
		s.t.Log(s.said)
		return cmd.ProcessState.ExitCode()
	})
	rest()
	if status != 0 {
		s.t.Fatalf("exit status %d, want 0", status)
	}
	sum, h := s.recorded(path)
	page, err := os.ReadFile(filepath.Join(path, results.ReportFile))
	require.NoError(s.t, err)
	if words {
		assert.Contains(s.t, string(out), sum.Answer, "the terminal or the report lacks the answer")
		assert.Contains(s.t, string(page), html.EscapeString(scorecard.Of(sum).Headline),
			"the terminal or the report lacks the answer")
	}
	s.untouched(path)
	for _, command := range []string{"rerun", "shrink"} {
		cmd := s.reckon(command, path)
		if out, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != 2 || !bytes.Contains(out, []byte("to observe it again, run: reckon observe ")) {
			s.t.Errorf("%s: exit status %d, want 2 and what to type: %s", command, cmd.ProcessState.ExitCode(), out)
		}
	}
	return sum, h
}

// busy has a tenant write all the time, as API servers do, until rest is called.
func (s *staging) busy() (rest func()) {
	const key = "/registry/events"
	ctx, cancel := context.WithCancel(s.t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		clock.Every(ctx, 20*time.Millisecond, func() {
			// A write that is given up may still take effect, after the key has been deleted.
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
			defer cancel()
			_, _ = s.owner.Put(ctx, key, "k8s\x00") // the cluster may be away
		})
	}()
	return func() {
		s.t.Helper()
		cancel()
		<-done
		ctx := s.soon()
		gone, err := s.owner.Delete(ctx, key)
		if assert.NoError(s.t, err, "the tenant that writes all the time") {
			assert.Equal(s.t, int64(1), gone.Deleted, "the tenant that writes all the time")
		}
	}
}

// untouched holds that nothing of the run is left in the cluster, and nothing of others in the run.
func (s *staging) untouched(run string) {
	s.t.Helper()
	if now := s.all(); fmt.Sprint(now) != fmt.Sprint(s.tenants) {
		s.t.Errorf("the cluster has\n%v\nand had\n%v", now, s.tenants)
	}
	if leases := s.leases(); len(leases) != 1 {
		s.t.Errorf("the cluster has the leases %v; want the tenants' alone", leases)
	}
	strange := append([]string{"/registry/", "k8s\x00", "PRIVATE KEY"}, s.secrets...)
	if err := filepath.WalkDir(run, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		text, err := os.ReadFile(path)
		for _, what := range strange {
			if bytes.Contains(text, []byte(what)) {
				s.t.Errorf("%s has %q", path, what)
			}
		}
		return err
	}); err != nil {
		s.t.Error(err)
	}
}

// refused holds that the call is refused in one line that has the words, and leaves no run.
func (s *staging) refused(words string, env []string, args ...string) {
	s.t.Helper()
	work := s.t.TempDir()
	cmd := s.reckon(append([]string{"observe"}, args...)...)
	cmd.Dir = work
	cmd.Env = slices.Concat(os.Environ(), env, []string{"ETCDCTL_COMMAND_TIMEOUT=1m"})
	out, _ := cmd.CombinedOutput() // its status is below
	text := strings.TrimSpace(string(out))
	status := cmd.ProcessState.ExitCode()
	assert.Equal(s.t, 2, status, "%q: want 2, and one line with %q:\n%s", args, words, text)
	assert.Contains(s.t, text, words, "%q: want 2, and one line with %q:\n%s", args, words, text)
	assert.NotContains(s.t, text, "\n", "%q: want 2, and one line with %q:\n%s", args, words, text)
	for _, secret := range s.secrets {
		if strings.Contains(text, secret) {
			s.t.Errorf("%q: the message has a secret: %s", args, text)
		}
	}
	if runs, _ := filepath.Glob(filepath.Join(work, "runs", "*")); len(runs) > 0 { // the pattern is well-formed
		s.t.Errorf("%q: it left %q", args, runs)
	}
}

// onLoopback starts the cluster on this machine, in plaintext, and returns its processes.
func onLoopback(t *testing.T) (*staging, []*exec.Cmd) {
	t.Helper()
	needCluster(t)
	host := testenv.LoopbackNet(t)
	alive, ended := context.WithCancel(t.Context())
	t.Cleanup(ended)
	s := &staging{t: t, alive: alive}
	var initial []string
	for i := range 3 {
		initial = append(initial, fmt.Sprintf("m%d=http://%s%d:23800", i, host, i+10))
		s.endpoints = append(s.endpoints, fmt.Sprintf("http://%s%d:23790", host, i+10))
	}
	var members []*exec.Cmd
	for i, peer := range initial {
		_, url, _ := strings.Cut(peer, "=")
		cmd := exec.Command(systems.EtcdRole, "--name", fmt.Sprintf("m%d", i), "--data-dir", t.TempDir(), "--unsafe-no-fsync", "--log-level", "error", "--initial-cluster", strings.Join(initial, ","),
			"--listen-peer-urls", url, "--initial-advertise-peer-urls", url, "--listen-client-urls", s.endpoints[i], "--advertise-client-urls", s.endpoints[i])
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		var log bytes.Buffer
		cmd.Stderr = &log
		require.NoError(t, cmd.Start())
		var waiting sync.WaitGroup
		waiting.Go(func() {
			if err := cmd.Wait(); t.Context().Err() == nil {
				t.Errorf("m%d ended by itself: %v\n%s", i, err, &log)
			}
			ended()
		})
		t.Cleanup(func() {
			_ = cmd.Process.Kill() // it may have ended by now
			waiting.Wait()
		})
		members = append(members, cmd)
	}
	s.settle(clientv3.Config{})
	return s, members
}

// A cluster that runs already is observed while its leader is paused: what the answer says is in the
// record, and neither the cluster nor the record has anything of the other's.
func TestObserve(t *testing.T) {
	s, members := onLoopback(t)
	var pid int
	sum, h := s.observes(true, func() []string {
		pid = members[s.leader()].Process.Pid
		return []string{
			"--duration", "12s", "--fault-at", "4s", "--fault-for", "4s",
			"--fault-cmd", fmt.Sprintf("kill -STOP %d", pid), "--heal-cmd", fmt.Sprintf("kill -CONT %d", pid),
			"--verbose",
		}
	})
	if want := `("--fault-cmd")`; !strings.Contains(sum.Answer, want) {
		t.Errorf("the answer lacks %s: %s", want, sum.Answer)
	}
	if assert.Len(t, sum.Injections, 1, "injections") {
		assert.True(t, sum.Injections[0].Marked, "injections")
		assert.NotNil(t, sum.Injections[0].Healed, "injections")
	}
	s.says(s.said, "after the load every endpoint served") // one may be a load balancer
	assert.GreaterOrEqual(t, len(h.Changes), 100, "%d changes, metrics of %d members", len(h.Changes), len(sum.Members))
	assert.Len(t, sum.Members, 3, "%d changes, metrics of %d members", len(h.Changes), len(sum.Members))
	s.endpoints = slices.Delete(slices.Clone(s.endpoints), s.leader(), s.leader()+1) // whoever leads is not observed
	sum, _ = s.observes(true, func() []string { return []string{"--duration", "4s"} })
	// A busy machine may have more than one lead.
	stranger := func(l results.Leadership) bool { return l.Node != "" && l.Node[0] != 'm' }
	all := sum.Leaders.List
	if assert.NotEmpty(t, all, "leaders: %+v", sum.Leaders) {
		assert.NotEmpty(t, all[0].Node, "leaders: %+v", sum.Leaders)
		assert.False(t, slices.ContainsFunc(all, stranger), "leaders: %+v", sum.Leaders)
	}
	for _, args := range [][]string{
		{"mixed,lock,watch"}, {"append,lease", "--lease-ttl", "8s"},
		{"uniform,lock", "--balance", "least-request", "--require-leader", "retry"},
	} {
		s.observes(false, func() []string { return append(args, "--duration", "6s") })
	}
}

// What keeps reckon from beginning is one line each.
func TestObserveRefuses(t *testing.T) {
	s, _ := onLoopback(t)
	all := strings.Join(s.endpoints, ",")
	page := httptest.NewServer(http.NotFoundHandler())
	defer page.Close()
	for words, args := range map[string][]string{
		"is not etcd":                            {"--endpoints", page.URL},
		"connection refused":                     {"--endpoints", s.endpoints[0] + ",http://127.0.0.1:1"},
		"want host:port":                         {"--endpoints", "127.0.0.1"},
		"are the same member":                    {"--endpoints", s.endpoints[0] + "," + strings.TrimPrefix(s.endpoints[0], "http://")},
		"did you mean":                           {"unifrom", "--endpoints", all},
		"keys; choose an unused prefix":          {"--prefix", "/registry/", "--endpoints", all},
		"that ends with a slash":                 {"--prefix", "/registry", "--endpoints", all},
		"only applies with --fault-cmd":          {"--heal-cmd", "true", "--endpoints", all},
		"outside the load":                       {"--fault-cmd", "true", "--fault-at", "2m", "--endpoints", all},
		"TLS handshake":                          {"--endpoints", strings.ReplaceAll(all, "http:", "https:")},
		"no such file":                           {"--endpoints", all, "--cacert", "/nowhere/ca.crt"},
		"--rate 0: must be above 0":              {"--rate", "0", "--endpoints", all},
		"unknown flag":                           {"--link-latency", "5ms", "--endpoints", all},
		"must be at least 1s":                    {"--duration", "1ms", "--endpoints", all},
		"--user root: want a password, by":       {"--user", "root", "--endpoints", all},
		"--lease-ttl 5m0s: must be at most 2m0s": {"lease", "--lease-ttl", "5m", "--endpoints", all},
	} {
		s.refused(words, nil, args...)
	}
	s.refused("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", []string{"ETCDCTL_INSECURE_SKIP_TLS_VERIFY=perhaps"})
	s.readOnly("reader", "readers-own-secret")
	s.refused("the user reader may not write below /reckon/", nil, "--endpoints", all, "--user", "reader:readers-own-secret")
	s.untouched(t.TempDir())
}

// readOnly has the cluster want users: root, and one who may only read.
func (s *staging) readOnly(name, password string) {
	s.t.Helper()
	ctx := s.soon()
	_, e1 := s.owner.UserAdd(ctx, "root", password)
	_, e2 := s.owner.UserGrantRole(ctx, "root", "root")
	_, e3 := s.owner.UserAdd(ctx, name, password)
	_, e4 := s.owner.RoleAdd(ctx, name)
	_, e5 := s.owner.RoleGrantPermission(ctx, name, "/reckon/", clientv3.GetPrefixRangeEnd("/reckon/"), clientv3.PermissionType(clientv3.PermRead))
	_, e6 := s.owner.UserGrantRole(ctx, name, name)
	_, e7 := s.owner.AuthEnable(ctx)
	s.owner.Close()
	owner, e8 := clientv3.New(clientv3.Config{
		Endpoints: s.endpoints, Logger: zap.NewNop(), Username: "root", Password: password, DialTimeout: time.Minute,
	})
	require.NoError(s.t, errors.Join(e1, e2, e3, e4, e5, e6, e7, e8))
	s.t.Cleanup(func() { owner.Close() })
	s.owner = owner
	s.secrets = append(s.secrets, password)
}

// People mark what they do while a run lasts. It ends by itself when the cluster raises an alarm, and then none
// begins. After a kill -9 every key has a lease that ends within two minutes, with a thousand keys at most.
func TestObserveMarksAlarmsAndLeases(t *testing.T) {
	s, _ := onLoopback(t)
	all := strings.Join(s.endpoints, ",")
	run, cmd, out := s.begin("preload", "--duration", "10m", "--rate", "50")
	s.mark(0, run, "cut the link to <b>dc2</b>")
	s.mark(0, run, "--end")
	s.mark(2, run, "--end")
	s.mark(2, run)
	s.mark(2, t.TempDir(), "nothing there")
	s.alarm(0, pb.AlarmRequest_ACTIVATE)
	_ = cmd.Wait() // its status is below
	s.alarm(0, pb.AlarmRequest_DEACTIVATE)
	status := cmd.ProcessState.ExitCode()
	assert.Equal(t, results.StatusUnknown.Exit(), status, "exit status %d, want 4 and the alarm", status)
	assert.Contains(t, out.String(), "the cluster has raised an alarm (NOSPACE of n1 m0)",
		"exit status %d, want 4 and the alarm", status)
	s.mark(2, run, "too late")
	sum, _ := s.recorded(run)
	if assert.Len(t, sum.Injections, 1) {
		assert.Equal(t, "cut the link to <b>dc2</b>", sum.Injections[0].Fault)
		assert.NotNil(t, sum.Injections[0].Healed)
	}
	page, err := os.ReadFile(filepath.Join(run, results.ReportFile))
	assert.NoError(t, err, "the page does not have the mark as text")
	assert.False(t, bytes.Contains(page, []byte("<b>dc2")), "the page does not have the mark as text: %v", err)
	assert.True(t, bytes.Contains(page, []byte("dc2")), "the page does not have the mark as text: %v", err)

	s.alarm(0, pb.AlarmRequest_ACTIVATE)
	s.refused("the cluster has raised an alarm (NOSPACE of n1 m0)", nil, "--endpoints", all)
	s.alarm(0, pb.AlarmRequest_DEACTIVATE)

	run, cmd, out = s.begin("preload", "--duration", "6s", "--prefix", "/reckon/run/")
	s.mark(0, run, "revoked the lease of its keys")
	const stranger = "/reckon/run/stranger"
	_, err = s.owner.Put(s.soon(), stranger, "who moved in below the prefix")
	require.NoError(t, err)
	for _, kv := range s.all() {
		if strings.HasPrefix(string(kv.Key), "/reckon/run/") {
			_, err := s.owner.Revoke(s.soon(), clientv3.LeaseID(kv.Lease))
			require.NoError(t, err)
			break
		}
	}
	_ = cmd.Wait() // its status is below
	status = cmd.ProcessState.ExitCode()
	assert.Equal(t, results.StatusInconclusive.Exit(), status, "exit status %d, want 3 and the lease", status)
	assert.Contains(t, out.String(), "the run's keys disappeared before the run ended",
		"exit status %d, want 3 and the lease", status)
	gone, err := s.owner.Delete(s.soon(), stranger)
	if assert.NoError(t, err, "what another wrote below the prefix") {
		assert.Equal(t, int64(1), gone.Deleted, "what another wrote below the prefix")
	}

	run, cmd, _ = s.begin("preload", "--duration", "10m", "--max-key", "2500")
	s.mark(0, run, "now every key is there")
	_ = cmd.Process.Kill() // it runs
	_ = cmd.Wait()
	keys := map[int64]int{}
	for _, kv := range s.all() {
		if strings.HasPrefix(string(kv.Key), "/reckon/run/") {
			keys[kv.Lease]++
		}
	}
	assert.GreaterOrEqual(t, len(keys), 3, "keys by lease")
	assert.LessOrEqual(t, keys[0], 0, "keys by lease")
	for id, n := range keys {
		left, err := s.owner.TimeToLive(s.soon(), clientv3.LeaseID(id))
		if assert.NoError(t, err, "lease %x of %d keys has %+v, %v", id, n, left, err) {
			assert.LessOrEqual(t, n, 1000, "lease %x of %d keys has %+v, %v", id, n, left, err)
			assert.LessOrEqual(t, left.GrantedTTL, int64(120), "lease %x of %d keys has %+v, %v", id, n, left, err)
			assert.GreaterOrEqual(t, left.TTL, int64(0), "lease %x of %d keys has %+v, %v", id, n, left, err)
		}
	}
}
