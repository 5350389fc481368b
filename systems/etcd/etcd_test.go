package etcd

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/systems/internal/connection"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

func TestEnvironmentThatEtcdWouldRead(t *testing.T) {
	for _, row := range []struct {
		variable string
		refused  bool
	}{
		{"PATH=/bin", false},
		{"ETCDCTL_API=3", false},
		{"ETCD_UNSUPPORTED_ARCH=riscv64", false},
		{"ETCD_PORT=tcp://10.96.0.7:2379", false},
		{"ETCD_METRICS_SERVICE_HOST=10.96.0.7", false},
		{"ETCD_VERSION=3.5.21", false},
		{"ETCD_CONFIG_FILE=etcd.yml", true},
		{"ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=true", true},
		{"ETCD_NAME=x", true},
		{"ETCD_SNAPSHOT_COUNT=5", true},
	} {
		if err := checkEnviron([]string{"HOME=/", row.variable}); (err != nil) != row.refused {
			t.Errorf("%s: %v", row.variable, err)
		}
	}
}

// TestTooFarToConnect: where an attempt to connect would always run out of time, there is no run. A
// load driver that uses the member beside it alone connects to no other, but workers do.
func TestTooFarToConnect(t *testing.T) {
	const refused = "a round trip from c1 to n2 takes 1.1s, too long for the clients' connection timeout of 2s; it must be at most 900ms"
	for _, c := range []struct {
		trip            time.Duration
		pinned, workers bool
		beside, want    string
	}{
		{connection.ConnectTimeout * 9 / 20, false, false, "n1", ""},
		{1100 * time.Millisecond, false, false, "n1", refused},
		{1100 * time.Millisecond, true, false, "n1", ""},
		{1100 * time.Millisecond, true, false, "n2", refused},
		{1100 * time.Millisecond, true, true, "n1", refused},
	} {
		there := link.Path{From: "c1", To: "n2"}
		s := reckon.Setting{Nodes: []string{"n1", "n2"}, Clients: []string{"c1"}, Links: link.Matrix{
			there: {Delay: c.trip / 2}, there.Back(): {Delay: c.trip / 2}, {From: "n1", To: "n2"}: {Delay: time.Minute},
		}, Pinned: c.pinned, HasWorkers: c.workers, Nearest: map[string]string{"c1": c.beside}}
		got := ""
		if err := systemtest.New(t, "etcd").(reckon.Validator).Validate(s); err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

// TestPreVoteDiffers asks the processes themselves: what they log that they run with.
func TestPreVoteDiffers(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"etcd", "etcd-no-pre-vote"} {
		c := systemtest.Start(t, systemtest.New(t, name), 1)
		log, err := os.ReadFile(c.Log(c.Members[0]))
		require.NoError(t, err)
		if want := fmt.Sprintf(`"pre-vote":%v`, name == "etcd"); !strings.Contains(string(log), want) {
			t.Errorf("%s: no %s in its log", name, want)
		}
		c.KillAll()
	}
}

// TestLeaderDies walks through what a run with the fault leader asks of etcd.
func TestLeaderDies(t *testing.T) {
	t.Parallel()
	c := systemtest.Start(t, systemtest.New(t, "etcd"), 3)
	client := c.Dial(c.Members...)
	for i := range 20 {
		c.Write(client, "k", fmt.Sprint("before ", i))
	}

	old, _ := c.Leads()
	was, _ := c.Status(old)
	c.Kill(old)
	if s, err := c.Status(old); err == nil {
		t.Errorf("%s was killed, and says %+v", old.Name, s)
	}
	c.Eventually("another member leads a higher term", func() error {
		l, err := c.Leads()
		if s, _ := c.Status(l); err == nil && (l.Name == old.Name || s.Term <= was.Term) {
			err = fmt.Errorf("%s leads term %d", l.Name, s.Term)
		}
		return err
	})
	for i := range 20 {
		if op := c.Write(client, "k", fmt.Sprint("during ", i)); op.Member == old.Name {
			t.Errorf("the dead member answered: %v", op)
		}
	}

	c.Run(old)
	c.Ready(c.Members...)
	c.Eventually("the client uses the restarted member again", func() error {
		if op := c.Write(client, "k", "after"); op.Member != old.Name {
			return fmt.Errorf("%s answered", op.Member)
		}
		return nil
	})
	last := c.Write(client, "k", "last")
	c.Agree(last.Revision)
	tellsItsPast(c, last.Revision)
	measures(c)
}

// tellsItsPast checks that every member tells one change for each revision up to the last.
func tellsItsPast(c *systemtest.Cluster, last int64) {
	c.T.Helper()
	for _, m := range c.Members {
		want := int64(2)
		for change, err := range c.System.(reckon.Historian).Changes(c.Ctx(), m, systemtest.Direct) {
			require.NoError(c.T, err)
			require.Equal(c.T, want, change.Revision, "%+v", change)
			require.Equal(c.T, want-1, change.Version, "%+v", change)
			require.Equal(c.T, "k", change.Key, "%+v", change)
			require.Equal(c.T, m.Name, change.Member, "%+v", change)
			want++
		}
		if want != last+1 {
			c.T.Errorf("%s ends before revision %d, want %d", m.Name, want, last+1)
		}
	}
}

// later are metrics that a member does not have from the start: peers are first probed after half a
// minute.
var later = map[string]bool{"etcd_network_peer_round_trip_time_seconds": true, "etcd_network_peer_sent_failures_total": true}

// measures checks that the metrics that are asked for exist, and make sense.
func measures(c *systemtest.Cluster) {
	c.T.Helper()
	leaders := 0.0
	for _, m := range c.Members {
		sample, err := c.System.(reckon.MetricsReader).Metrics(c.Ctx(), m, systemtest.Direct)
		require.NoError(c.T, err)
		for name := range recordedMetrics {
			_, plain := sample[name]
			_, histogram := sample[name+"_count"]
			if !plain && !histogram {
				assert.True(c.T, later[name], "%s has no %s", m.Name, name)
			}
		}
		all, err := scrape(c.Ctx(), connection.ClientURL(m)+"/metrics", nil, systemtest.Direct, func(f []byte) bool { return bytes.HasPrefix(f, []byte("etcd_")) })
		require.NoError(c.T, err)
		for name := range all {
			if !strings.Contains(metricNames, name+"\n") && !strings.Contains(metricNames, name+"_count\n") {
				c.T.Errorf("%s has a metric %s, which a fault cannot wait for", m.Name, name)
			}
		}
		fsyncs, err := c.System.(admin.MetricQuerier).Measure(c.Ctx(), m, "etcd_disk_wal_fsync_duration_seconds_count", systemtest.Direct)
		assert.NoError(c.T, err,
			"%s: %v fsyncs (%v) when asked for them alone, after %v", m.Name, fsyncs, err, sample["etcd_disk_wal_fsync_duration_seconds_count"])
		assert.GreaterOrEqual(c.T, fsyncs, sample["etcd_disk_wal_fsync_duration_seconds_count"],
			"%s: %v fsyncs (%v) when asked for them alone, after %v", m.Name, fsyncs, err, sample["etcd_disk_wal_fsync_duration_seconds_count"])
		leaders += sample["etcd_server_is_leader"]
		fsyncs = sample["etcd_disk_wal_fsync_duration_seconds_count"]
		for key, count := range sample {
			if name, ok := strings.CutSuffix(key, "_seconds_count"); ok && sample[name+"_seconds_le_+Inf"] != count {
				c.T.Errorf("%s has no buckets, so it gives no quantiles", name)
			}
		}
		inf := sample["etcd_disk_wal_fsync_duration_seconds_le_+Inf"]
		assert.NotZero(c.T, fsyncs, m.Name)
		assert.Equal(c.T, fsyncs, inf, m.Name)
	}
	if leaders != 1 {
		c.T.Errorf("%v members lead", leaders)
	}
}

// TestPatience asks for what is not there yet, or not any more.
func TestPatience(t *testing.T) {
	t.Parallel()
	c := systemtest.Start(t, systemtest.New(t, "etcd"), 1)
	m := c.Members[0]
	ctx, cancel := context.WithTimeout(t.Context(), 3*hashRetryDelay)
	defer cancel()
	asked := time.Now()
	if _, _, err := c.System.(reckon.Hasher).Hash(ctx, m, 100, systemtest.Direct); err == nil || time.Since(asked) < 2*hashRetryDelay {
		t.Errorf("the hash at a revision to come, after %v: %v", time.Since(asked), err)
	}
	for change, err := range c.System.(reckon.Historian).Changes(c.Ctx(), m, systemtest.Direct) {
		t.Errorf("an empty store tells %v, %v", change, err)
	}

	client := c.Dial(m).(*etcdClient)
	for i := range 3 {
		c.Write(client, "k", fmt.Sprint(i))
	}
	for range c.System.(reckon.Historian).Changes(c.Ctx(), m, systemtest.Direct) {
		break // the iterator bears being left
	}
	_, err := client.kv.Delete(c.Ctx(), "k")
	require.NoError(t, err)
	var last history.Change
	for last = range c.System.(reckon.Historian).Changes(c.Ctx(), m, systemtest.Direct) {
	}
	assert.True(t, last.Deleted, "want the deletion of k at revision 5")
	assert.Equal(t, int64(5), last.Revision, "want the deletion of k at revision 5")
	assert.Equal(t, "k", last.Key, "want the deletion of k at revision 5")
	_, err = client.kv.Compact(c.Ctx(), 3)
	require.NoError(t, err)
	refusesItsPast(c, "compacted")
}

func refusesItsPast(c *systemtest.Cluster, why string) {
	c.T.Helper()
	var last error
	for _, last = range c.System.(reckon.Historian).Changes(c.Ctx(), c.Members[0], systemtest.Direct) {
	}
	assert.ErrorContains(c.T, last, why, "changes")
}

// TestWatchesFor: what the watches of a history hold in memory together is bounded, however large
// the values are.
func TestWatchesFor(t *testing.T) {
	for _, c := range []struct {
		size, revision int64
		want           int
	}{
		{0, 0, 32}, {20 << 10, 1, 32}, // nothing is written yet
		{300 * 100_000, 100_000, 32}, // small values
		{16 << 20 * 50, 50_000, 4},
		{8 << 30, 8192, 1}, // values of 1 MiB: no watch can be less than what etcd sends at once
		{512 << 20, 512, 1},
	} {
		if got := watchLimit(watchesAhead, c.size, c.revision); got != c.want {
			t.Errorf("%d bytes at revision %d: %d watches, want %d", c.size, c.revision, got, c.want)
		}
	}
}

// TestLongHistory reads more revisions than the watches that are open at once cover.
func TestLongHistory(t *testing.T) {
	t.Parallel()
	s := systemtest.New(t, "etcd", "--etcd-flag=unsafe-no-fsync=true").(*etcd)
	s.watches = 2
	c := systemtest.Start(t, s, 1)
	tellsItsPast(c, c.Fill(3*watchSpan+watchSpan/2))
}

// BenchmarkChanges reads a history of a run at some thousand writes a second.
func BenchmarkChanges(b *testing.B) {
	c := systemtest.Start(b, systemtest.New(b, "etcd", "--etcd-flag=unsafe-no-fsync=true"), 1)
	last := c.Fill(40 * watchSpan)
	for b.Loop() {
		tellsItsPast(c, last)
	}
	b.ReportMetric(float64(last)*float64(b.N)/b.Elapsed().Seconds(), "changes/s")
}
