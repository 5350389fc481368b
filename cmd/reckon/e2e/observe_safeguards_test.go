package e2e_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/results"
)

// smallQuota is that of the clusters that these tests fill, in bytes. quotaFlag sets it.
const smallQuota, quotaFlag = 64 << 20, "--quota-backend-bytes=67108864"

// A heldPhase is a phase of a run, with the flags that keep the run in it behind a relay.
type heldPhase struct {
	name, next string
	flags      []string
}

var heldPhases = []heldPhase{
	{"preload", "load", []string{"--max-key", "149999"}},
	{"load", "done", []string{"--duration", "10m", "--rate", "400"}},
	{"settle", "final", []string{"--duration", "1s", "--failure-timeout", "2m", "--settle-timeout", "10m"}},
	{"done", "", []string{"--duration", "2s", "--failure-timeout", "1s"}}, // the cleanup
}

// A guardedRun is a run that is held in a phase.
type guardedRun struct {
	*singleNode
	pki   *authority
	relay *relay
	cmd   *exec.Cmd
}

// safeguards lists what docs/tools/observe.md promises of a run in progress. After each, the run must also have removed its
// keys and leases, have left all others alone, and have no secret in its directory. TestGuestPassesNoOrders and
// TestVisitWritesNothingThatItCannotRemove cover the promises that do not depend on the phase.
var safeguards = []struct {
	name    string
	trigger func(guardedRun)
	says    string
	phases  []string // nil for all
}{
	{"interrupt", func(r guardedRun) { _ = r.cmd.Process.Signal(syscall.SIGTERM) }, "by a signal", nil},
	{"kill", func(r guardedRun) { _ = r.cmd.Process.Kill() }, "", nil},
	{"alarm", func(r guardedRun) { r.raiseAlarm() }, "has raised an alarm (NOSPACE", nil},
	{"quota", func(r guardedRun) { r.fill() }, "of its quota", nil},
	{"certificate", func(r guardedRun) { r.pki.issue("guest", "", -time.Second) }, "(--cert) expired", nil},
	{
		"slowdown", func(r guardedRun) { r.relay.delay.Store(int64(time.Second)) }, "own load slows the cluster",
		[]string{"preload", "load"}, // later there is no load
	},
}

func TestObserveSafeguardsHoldInEveryPhase(t *testing.T) {
	for _, g := range safeguards {
		for _, phase := range heldPhases {
			if g.phases != nil && !slices.Contains(g.phases, phase.name) {
				continue
			}
			t.Run(g.name+" in "+phase.name, func(t *testing.T) {
				t.Parallel()
				r := guardedRun{singleNode: newSingleNode(t, quotaFlag), pki: newAuthority(t)}
				r.relay = r.behindRelay(r.pki, 40*time.Millisecond)
				r.pki.issue("guest", "", time.Hour)
				run, cmd, out := r.begin("preload", append(r.pki.flags("guest"), phase.flags...)...)
				isCleanup := phase.next == ""
				if r.cmd = cmd; isCleanup {
					r.relay.holdCleanup(run)
				}
				r.await(run, results.EventsFile, `"`+phase.name+`"`)
				r.await(run, results.ChangesFile, `"key"`)
				isOwnerKey := func(kv *mvccpb.KeyValue) bool { return bytes.HasSuffix(kv.Key, []byte("/owner")) }
				if !slices.ContainsFunc(r.all(), isOwnerKey) {
					t.Fatalf("the run has removed its keys before the test could act:\n%s", out)
				}
				g.trigger(r)
				if g.name != "kill" { // what it had sent would still remove keys
					close(r.relay.release)
				}
				_ = cmd.Wait() // its status is below
				if g.name == "kill" {
					r.checkKeysExpire()
					return
				}
				r.removeFiller()
				r.untouched(run)
				if isCleanup {
					return
				}
				got := cmd.ProcessState.ExitCode()
				assert.Equal(t, 4, got)
				assert.Contains(t, out.String(), g.says)
				if _, h := r.recorded(run); phase.name != "load" { // a load that ends early is still checked
					if _, began := h.PhaseStart(history.PhaseName(phase.next)); began {
						t.Errorf("the run went on to the phase %s:\n%s", phase.next, out)
					}
				}
			})
		}
	}
}

// await waits until a file of the run matches the expression.
func (s *staging) await(run, file, expression string) {
	s.t.Helper()
	require.NoError(s.t, clitest.AwaitMatch(filepath.Join(run, file), expression))
}

func (n *singleNode) status() *clientv3.StatusResponse {
	n.t.Helper()
	st, err := n.owner.Status(n.soon(), n.owner.Endpoints()[0])
	require.NoError(n.t, err)
	return st
}

func (n *singleNode) raiseAlarm() {
	n.t.Helper()
	alarm := &pb.AlarmRequest{
		Action: pb.AlarmRequest_ACTIVATE, MemberID: n.status().Header.MemberId, Alarm: pb.AlarmType_NOSPACE,
	}
	_, err := pb.NewMaintenanceClient(n.owner.ActiveConnection()).Alarm(n.soon(), alarm)
	require.NoError(n.t, err)
}

const fillerKey = "/filler"

// fill has another tenant write until more than 80 % of the quota is used.
func (n *singleNode) fill() {
	n.t.Helper()
	value := strings.Repeat("x", 256<<10)
	for ctx := n.soon(); n.status().DbSize <= smallQuota*8/10; _ = clock.Sleep(ctx, 10*time.Millisecond) {
		_, err := n.owner.Put(ctx, fillerKey, value)
		require.NoError(n.t, err)
	}
}

func (n *singleNode) removeFiller() {
	n.t.Helper()
	_, err := n.owner.Delete(n.soon(), fillerKey)
	require.NoError(n.t, err)
}

// checkKeysExpire checks that a run has left keys, and that each has a short lease.
func (n *singleNode) checkKeysExpire() {
	n.t.Helper()
	limits := map[int64]int64{} // by lease, in seconds
	for _, kv := range n.all() {
		if key := string(kv.Key); strings.HasPrefix(key, "/reckon/.running/") {
			limits[kv.Lease] = 240 // it outlives the keys that it stands for
		} else if strings.HasPrefix(key, "/reckon/") {
			limits[kv.Lease] = 120
		}
	}
	if len(limits) < 2 {
		n.t.Errorf("got the leases %v, want those of the run and of its registration", limits)
	}
	for id, limit := range limits {
		left, err := n.owner.TimeToLive(n.soon(), clientv3.LeaseID(id))
		if assert.NoError(n.t, err, "lease %x: want at most %d s", id, limit) {
			assert.NotZero(n.t, id, "lease %x: want at most %d s", id, limit)
			assert.LessOrEqual(n.t, left.GrantedTTL, limit, "lease %x: want at most %d s", id, limit)
		}
	}
}

func TestObserveNeverFillsTheQuota(t *testing.T) {
	for name, tc := range map[string]struct {
		flags  string
		status int
		says   string
	}{
		"a preload that cannot fit": {"--max-key 2999 --payload-size 100KiB", 2, "the preload does not fit"},
		"half-empty pages":          {"--max-key 23999 --payload-size 2100", 4, "of its quota"},
		"a preload that fits":       {"--max-key 349 --payload-size 100KiB --write-ratio 0", 0, ""},
		"large values":              {"--max-key 3 --payload-size 1MiB --rate 200 --duration 5m", 4, "of its quota"},
		"many callers": {
			"--max-key 3 --payload-size 1MiB --arrival-process closed --duration 5m", 4, "of its quota",
		},
		"transactions": {"mixed --max-key 9 --payload-size 200KiB --rate 200 --duration 5m", 4, "of its quota"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newSingleNode(t, quotaFlag)
			run := filepath.Join(t.TempDir(), "run")
			cmd := n.reckon(append([]string{
				"observe", "--endpoints", n.endpoints[0], "--result-location", run, "--duration", "1s",
				"--command-timeout", "30s", "--failure-timeout", "3s",
			}, strings.Fields(tc.flags)...)...)
			out, _ := cmd.CombinedOutput() // its status is below
			got := cmd.ProcessState.ExitCode()
			if got == 3 { // the load generator may lag on a busy machine
				if sum, _ := n.recorded(run); sum.TooBusy && sum.Interrupted == (tc.status == 4) {
					got = tc.status
				}
			}
			assert.Equal(t, tc.status, got)
			assert.Contains(t, string(out), tc.says)
			if _, err := os.Stat(run); tc.status == 2 && err == nil {
				t.Error("the refused run has left its directory")
			}
			// The last write may copy a page of several values.
			st := n.status()
			assert.LessOrEqual(t, st.DbSize, int64(smallQuota*9/10), "want about 80 % at most")
			assert.Empty(t, st.Errors, "want about 80 % at most")
			n.untouched(t.TempDir())
		})
	}
}

func TestObserveHealsWhenInterrupted(t *testing.T) {
	s, members := onLoopback(t)
	healed := filepath.Join(t.TempDir(), "healed")
	run, cmd, out := s.begin("load", "--duration", "10m", "--settle-timeout", "10m", "--fault-at", "1s",
		"--fault-cmd", "true", "--heal-cmd", "touch "+healed)
	s.await(run, results.EventsFile, `"struck"`)
	follower := (s.leader() + 1) % len(members)
	_ = members[follower].Process.Signal(syscall.SIGSTOP) // so the cluster cannot settle
	s.await(run, results.EventsFile, `"down"`)
	_ = cmd.Process.Signal(os.Interrupt)
	_ = cmd.Wait() // its status is below
	_ = members[follower].Process.Signal(syscall.SIGCONT)
	_, err := os.Stat(healed)
	if assert.NoError(t, err, "%s", out) {
		assert.Equal(t, 4, cmd.ProcessState.ExitCode(), "%s", out)
	}
	s.untouched(run)
}
