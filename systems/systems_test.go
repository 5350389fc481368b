package systems

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/server/v3/etcdmain"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// TestMain lets the test's binary be the systems that the tests start.
func TestMain(m *testing.M) {
	BuiltInEtcd = etcdmain.Main
	if reexec.Init() {
		return
	}
	os.Exit(m.Run())
}

// honest are the systems that keep their promises, with as many members as the tests use.
var honest = []struct {
	system  string
	members int
}{{"etcd", 3}, {"etcd-no-pre-vote", 3}, {"memory", 1}}

// TestSystems holds every system to what the contracts say of clients and of changes.
func TestSystems(t *testing.T) {
	t.Parallel()
	for _, h := range honest {
		t.Run(h.system, func(t *testing.T) {
			t.Parallel()
			c := systemtest.Start(t, systemtest.New(t, h.system), h.members)
			client := c.Dial(c.Members...)
			op := c.Read(client, "a")
			assert.Empty(t, op.Value, "a key that nobody wrote")
			assert.Zero(t, op.Version, "a key that nobody wrote")
			assert.Zero(t, op.Revision, "a key that nobody wrote")
			long := strings.Repeat("long", history.AbridgeOver)
			want := writeThenRead(c, client, [][2]string{{"a", "1"}, {"b", "1"}, {"a", "2"}, {"a", long}, {"b", ""}})
			for _, m := range c.Members {
				tells(c, m, want)
			}
			c.Agree(want[len(want)-1].Revision)
		})
	}
}

// writeThenRead writes each key and value and reads it again; it returns the changes that these
// writes were.
func writeThenRead(c *systemtest.Cluster, client reckon.Client, pairs [][2]string) (changes []history.Change) {
	c.T.Helper()
	versions := map[string]int64{}
	created := map[string]int64{}
	revision := int64(1)
	for _, p := range pairs {
		key := p[0]
		value := p[1]
		versions[key]++
		w := c.Write(client, key, value)
		r := c.Read(client, key)
		if w.Revision != revision+1 {
			c.T.Errorf("%v: want revision %d", w, revision+1)
		}
		revision = w.Revision
		assert.Equal(c.T, value, r.Value,
			"%v of version %d: want version %d of revision %d", r, r.Version, versions[key], revision)
		assert.Equal(c.T, versions[key], r.Version,
			"%v of version %d: want version %d of revision %d", r, r.Version, versions[key], revision)
		assert.Equal(c.T, revision, r.Revision,
			"%v of version %d: want version %d of revision %d", r, r.Version, versions[key], revision)
		if versions[key] == 1 {
			created[key] = revision
		}
		changes = append(changes, history.Change{Revision: revision, Version: versions[key], Created: created[key], Key: key, Value: history.Abridge(value)})
	}
	return changes
}

// tells compares the member's own account; its member may lag a little behind.
func tells(c *systemtest.Cluster, m reckon.Member, want []history.Change) {
	c.T.Helper()
	c.Eventually(m.Name+" tells all that was written", func() error {
		var got []history.Change
		for change, err := range c.System.(reckon.Historian).Changes(c.Ctx(), m, systemtest.Direct) {
			if err != nil {
				return err
			}
			if change.Member != m.Name {
				return fmt.Errorf("member %q", change.Member)
			}
			change.Member = ""
			got = append(got, change)
		}
		if d := cmp.Diff(want, got); d != "" {
			return fmt.Errorf("-want +got\n%s", d)
		}
		return nil
	})
}

// TestNobodyAnswers: operations on a dead store end in time, and those that never left are Failed.
func TestNobodyAnswers(t *testing.T) {
	t.Parallel()
	for _, h := range honest {
		t.Run(h.system, func(t *testing.T) {
			t.Parallel()
			c := systemtest.Start(t, systemtest.New(t, h.system), h.members)
			client := c.Dial(c.Members...)
			c.Write(client, "k", "v")
			c.KillAll()
			c.Eventually("the client knows that all are dead", func() error {
				if op := c.DoWithShortTimeout(client, history.Write); op.Outcome != history.Failed || op.Via != "" || !strings.HasPrefix(op.Error, "never sent: ") {
					return fmt.Errorf("%v", op)
				}
				return nil
			})
			if op := c.DoWithShortTimeout(client, history.Read); op.Outcome != history.Failed {
				t.Errorf("%v", op)
			}
		})
	}
}

// TestPaused: a member that is stopped keeps its connections, so a write may yet take effect.
func TestPaused(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"etcd", "memory"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := systemtest.Start(t, systemtest.New(t, name), 1)
			client := c.Dial(c.Members...)
			c.Write(client, "k", "v")
			p := c.Running["n1"].Process
			require.NoError(t, p.Signal(syscall.SIGSTOP))
			c.Eventually("all its threads have stopped", func() error { return stopped(p.Pid) })
			op := c.DoWithShortTimeout(client, history.Write)
			assert.Equal(t, history.Unknown, op.Outcome, "a write to a paused member")
			assert.Equal(t, "n1", op.Via, "a write to a paused member")
			op = c.DoWithShortTimeout(client, history.Read)
			assert.Equal(t, history.Failed, op.Outcome, "a read of a paused member")
			assert.Equal(t, "n1", op.Via, "a read of a paused member")
			if s, err := c.Status(c.Members[0]); err == nil {
				t.Errorf("the status of a paused member: %+v", s)
			}
			require.NoError(t, p.Signal(syscall.SIGCONT))
			c.Ready(c.Members...)
			c.Write(client, "k", "w")
		})
	}
}

// stopped says which thread of the process still runs: SIGSTOP is sent to all, and reaches each in
// its time.
func stopped(pid int) error {
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
	if err != nil || len(threads) == 0 {
		return fmt.Errorf("no threads of process %d: %v", pid, err)
	}
	for _, t := range threads {
		stat, err := os.ReadFile(t)
		if err != nil {
			return err
		}
		if _, state, _ := strings.Cut(string(stat), ") "); !strings.HasPrefix(state, "T") {
			return fmt.Errorf("%s: %.1s", t, state)
		}
	}
	return nil
}

// TestGuarantees: gossip is not held to an order of all operations, and etcd is unless its clients
// take what the members have.
func TestGuarantees(t *testing.T) {
	for _, c := range []struct {
		system reckon.System
		check  string
		want   bool
	}{
		{systemtest.New(t, "gossip"), "converges", true}, {systemtest.New(t, "gossip"), "linearizable", false}, {systemtest.New(t, "etcd"), "linearizable", true},
		{systemtest.New(t, "etcd", "--reads=serializable"), "linearizable", false}, {systemtest.New(t, "etcd",
			"--reads=serializable"), "durable", true}, {systemtest.New(t, "memory"), "linearizable", true},
	} {
		if got := reckon.Guarantees(c.system, c.check); got != c.want {
			t.Errorf("%T guarantees %s: %v", c.system, c.check, got)
		}
	}
}
