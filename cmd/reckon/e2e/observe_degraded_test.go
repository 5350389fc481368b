package e2e_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// comesBack has a member that is down before the load begins, and is started in the middle of it: the cluster is
// observed all the same, and the record has when the member was back.
func (c *containers) comesBack() {
	i := (c.leader() + 1) % len(c.names)
	docker(c.t, "kill", c.names[i])
	member := fmt.Sprintf("n%d", i+1)
	run, cmd, out := c.begin("load", append(c.as(visitor), "--duration", "10m")...)
	time.Sleep(2 * time.Second) // for so long it is away at least
	docker(c.t, "start", c.names[i])
	require.NoError(c.t, clitest.AwaitMatch(filepath.Join(run, results.EventsFile), `"kind":"up","subject":"`+member))
	time.Sleep(10 * time.Second)         // of load with it, which is longer than clients may take to connect
	_ = cmd.Process.Signal(os.Interrupt) // it runs
	_ = cmd.Wait()                       // its record is below
	c.t.Log(out)
	c.untouched(run)
	sum, h := c.recorded(run)
	if assert.NotNil(c.t, sum.Writes, "writes are said to be lost") {
		assert.Zero(c.t, sum.Writes.Lost, "writes are said to be lost")
	}
	load, _ := h.PhaseStart("load")
	var before bool
	var back time.Duration // after the load began
	for _, e := range h.Events {
		if e.Subject != member {
			continue
		}
		before = before || e.Kind == history.Down && e.FromBefore() && e.At < load
		if before && back == 0 && e.Kind == history.Up {
			back = e.At - load
		}
	}
	assert.True(c.t, before,
		"%s was down before the load: %v; it was started 2 s into it, and came back after %v", member, before, back)
	assert.GreaterOrEqual(c.t, back, time.Second,
		"%s was down before the load: %v; it was started 2 s into it, and came back after %v", member, before, back)
	const connecting = 8 // seconds at most, for clients that have tried in vain
	for _, m := range sum.Outages.Members {
		if away := m.Gap.Length / 1e3; m.Name == member {
			assert.GreaterOrEqual(c.t, away, 0.5,
				"%s is said to have been away for %.2f s, and answered again after %v", member, away, back)
			assert.LessOrEqual(c.t, away, back.Seconds()+connecting,
				"%s is said to have been away for %.2f s, and answered again after %v", member, away, back)
		}
	}
}

// staysDown has a member that is down all the time, and what killed runs left: of one that is over, and of one that
// may go on.
func (c *containers) staysDown() {
	i := (c.leader() + 1) % len(c.names)
	docker(c.t, "kill", c.names[i])
	defer docker(c.t, "start", c.names[i])
	grant := func() clientv3.LeaseID {
		lease, err := c.owner.Grant(c.soon(), 3600)
		require.NoError(c.t, err)
		return lease.ID
	}
	tenants := clientv3.LeaseID(c.tenants[0].Lease)
	c.leaves("goes-on", -3600, tenants, tenants) // however long this test takes
	was := c.tenants
	c.tenants = slices.DeleteFunc(c.all(), func(kv *mvccpb.KeyValue) bool { return kv.Lease != int64(tenants) })
	sum, h := c.observes(true, func() []string {
		c.leaves("over", 300, grant(), grant()) // for each attempt, because each removes them
		return append(c.as(visitor), "--duration", "16s")
	})
	c.says(c.said, "note: removed 2 keys below /reckon/over/")
	settled := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Settled })
	if assert.GreaterOrEqual(c.t, settled, 0, "the cluster should have settled with two members, without the third") {
		assert.Len(c.t, h.Events[settled].Waived(), 1,
			"the cluster should have settled with two members, without the third")
		assert.Equal(c.t, 2, h.Events[settled].Members(),
			"the cluster should have settled with two members, without the third")
	}
	if assert.NotNil(c.t, sum.Writes, "whether writes were lost is not known") {
		assert.Zero(c.t, sum.Writes.Lost, "whether writes were lost is not known")
		assert.NotZero(c.t, sum.Writes.Followed, "whether writes were lost is not known")
	}
	gone, err := c.owner.Delete(c.soon(), "/reckon/", clientv3.WithPrefix())
	if assert.NoError(c.t, err, "what the run that goes on has") {
		assert.Equal(c.t, int64(3), gone.Deleted, "what the run that goes on has")
	}
	c.tenants = was
}

// leaves writes what a run leaves that is killed, and that was last heard of so many seconds ago.
func (c *containers) leaves(run string, ago int64, keys, listed clientv3.LeaseID) {
	c.t.Helper()
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	require.NoError(c.t, err)
	for key, value := range map[string]string{
		"/reckon/" + run + "/1": "x", "/reckon/" + run + "/2": "x",
		"/reckon/.running/" + run: strings.TrimSpace(string(boot)) + " " + uptime(c.t, ago),
	} {
		lease := keys
		if strings.Contains(key, ".running") {
			lease = listed
		}
		_, err := c.owner.Put(c.soon(), key, value, clientv3.WithLease(lease))
		require.NoError(c.t, err)
	}
}

// uptime returns what the machine's monotonic clock showed so many seconds ago.
func uptime(t *testing.T, ago int64) string {
	t.Helper()
	var now unix.Timespec
	require.NoError(t, unix.ClockGettime(unix.CLOCK_MONOTONIC, &now))
	return strconv.FormatInt(now.Sec-ago, 10)
}

// expires has reckon's own certificate expire in the middle of the load: people are warned before and told then, and
// no member is blamed.
func (c *containers) expires() {
	c.pki.issue("brief", "", 10*time.Minute)
	run, cmd, out := c.begin("load", append(c.pki.flags("brief"), "--user", visitor, "--duration", "20m")...)
	c.pki.issue("brief", "", 3*time.Second) // nobody waits for ten minutes
	_ = cmd.Wait()                          // its status is below
	c.says(out.String(), "note: the client's certificate expires at", "own client certificate (--cert) expired at")
	status := cmd.ProcessState.ExitCode()
	assert.Equal(c.t, results.StatusUnknown.Exit(), status, "exit status %d, want 4 and no member blamed", status)
	assert.NotContains(c.t, out.String(), "does not serve", "exit status %d, want 4 and no member blamed", status)
	sum, _ := c.recorded(run)
	if assert.NotNil(c.t, sum.Writes, "writes are said to be lost") {
		assert.Zero(c.t, sum.Writes.Lost, "writes are said to be lost")
	}
	c.untouched(run)
}

// notOver has people mark the end of a fault whose member is still dead, which is then not called healed. An alarm ends
// the run, and has the member's name.
func (c *containers) notOver() {
	leader := c.leader()
	i := (leader + 1) % len(c.names)
	member := fmt.Sprintf("n%d", i+1)
	run, cmd, out := c.begin("load", append(c.as(visitor), "--duration", "10m")...)
	c.mark(0, run, "pulled the plug")
	docker(c.t, "kill", c.names[i])
	defer docker(c.t, "start", c.names[i])
	require.NoError(c.t, clitest.AwaitMatch(filepath.Join(run, results.EventsFile), `"kind":"down","subject":"`+member))
	c.mark(0, run, "--end")
	c.alarm(leader, pb.AlarmRequest_ACTIVATE)
	_ = cmd.Wait() // what it says is below
	c.alarm(leader, pb.AlarmRequest_DEACTIVATE)
	c.t.Log(out)
	c.says(out.String(), member+" still did not answer", fmt.Sprintf("NOSPACE of n%d %s", leader+1, c.names[leader]))
	sum, _ := c.recorded(run)
	if assert.Len(c.t, sum.Injections, 1) {
		assert.Contains(c.t, sum.Injections[0].StillDown, member)
	}
	if word := regexp.MustCompile(`\bhealed\b|\bis over\b`).FindString(out.String()); word != "" {
		c.t.Errorf("%q is said while %s is dead", word, member)
	}
}

// says wants all these words in what was printed.
func (s *staging) says(printed string, words ...string) {
	s.t.Helper()
	for _, w := range words {
		if !strings.Contains(printed, w) {
			s.t.Errorf("%q is not in:\n%s", w, printed)
		}
	}
}

// What people's clusters are like: a member that is down, keys that a killed run left, a certificate that expires.
func testDegraded(t *testing.T, c *containers) {
	for _, scene := range []struct {
		name string
		play func()
	}{
		{"comes back", c.comesBack}, {"stays down", c.staysDown},
		{"certificate expires", c.expires}, {"not over", c.notOver},
	} {
		t.Run(scene.name, func(t *testing.T) {
			c.t = t
			c.whole()
			scene.play()
		})
	}
	c.t = t
	c.whole()
}

func TestObservedNodeIsStopped(t *testing.T) {
	s, members := onLoopback(t)
	pid := strconv.Itoa(members[0].Process.Pid)
	for _, heal := range []string{"kill -CONT " + pid, "true"} {
		run, cmd, out := s.begin("load", "--duration", "5s", "--fault-at", "1s", "--fault-for", "3s",
			"--fault-cmd", "kill -STOP "+pid, "--heal-cmd", heal, "--failure-timeout", "2s", "--settle-timeout", "10s")
		_ = cmd.Wait() // its record is below
		sum, _ := s.recorded(run)
		staysDown := heal == "true"
		if assert.NotNil(t, sum.Rejoin,
			"%s: want one that is unbounded: %v, and the lost writes:\n%s", heal, staysDown, out) {
			assert.Equal(t, staysDown, sum.Rejoin.Censored,
				"%s: want one that is unbounded: %v, and the lost writes:\n%s", heal, staysDown, out)
			assert.NotNil(t, sum.Writes,
				"%s: want one that is unbounded: %v, and the lost writes:\n%s", heal, staysDown, out)
			assert.False(t, sum.Verdict == results.StatusInconclusive && !sum.TooBusy,
				"%s: got rejoin %+v, want one that is unbounded: %v, and the lost writes:\n%s", heal, sum.Rejoin, staysDown, out)
		}
		if u := sum.Unsettled; staysDown {
			if assert.NotNil(t, u, "want only n1 not checked:\n%s", out) {
				assert.Equal(t, []string{"n1"}, u.NotChecked, "want only n1 not checked:\n%s", out)
			}
		}
	}
}

// Of a cluster that is gone for good, nobody knows what it kept: what a watch delivered before does not show it.
func TestObservedClusterIsGone(t *testing.T) {
	s, members := onLoopback(t)
	stop := "kill -STOP"
	for _, m := range members {
		stop += " " + strconv.Itoa(m.Process.Pid)
	}
	run, cmd, out := s.begin("load", "--duration", "6s", "--fault-at", "2s", "--fault-for", "1s",
		"--fault-cmd", stop, "--heal-cmd", "true", "--failure-timeout", "1s", "--settle-timeout", "4s")
	_ = cmd.Wait() // its record is below
	sum, _ := s.recorded(run)
	assert.NotEqual(t, results.StatusValid, sum.Verdict, "want no pass, and nothing known:\n%s", out)
	assert.Nil(t, sum.Findings.Lost, "want no pass, and nothing known:\n%s", out)
	s.says(sum.Answer, "Longest outage ≥", "Lost writes unknown.")
}

// What depends on the load has one default in the help, and that in words.
func TestObserveHelpHasOneDefault(t *testing.T) {
	out, err := exec.Command(commandLink(t), "observe", "--help").Output()
	require.NoError(t, err)
	for _, flag := range []string{"fault-at", "fault-for"} {
		entry := regexp.MustCompile(`(?s)\n +--` + flag + ` .*?\n +--[a-z-]+ `).Find(out)
		if strings.Count(string(entry), "default") != 1 {
			t.Errorf("--%s: want one default in %q", flag, entry)
		}
	}
}
