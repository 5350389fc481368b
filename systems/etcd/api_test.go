package etcd

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/etcdapi/model"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// checkAPI sends the kinds of requests in turn to the cluster's one node, for that many rounds, and checks the answers.
// sent has the deviations that it does not avoid.
func checkAPI(c *systemtest.Cluster, sent []string, rounds int, kinds ...etcdapi.Kind) check.Result {
	t := c.T
	var record []byte
	start := time.Now()
	client, err := c.System.(etcdapi.Dialer).DialAPI(c.Members, systemtest.Direct, etcdapi.Config{
		Setting: reckon.Setting{Seed: 1, Clients: []string{"c1"}, OpTimeout: time.Minute}, Sent: sent,
		Now:    func() time.Duration { return time.Since(start) },
		Record: func(line []byte) { record = append(append(record, line...), '\n') },
	})
	require.NoError(t, err)
	for n := range rounds * len(kinds) {
		c.OK(client.Do(c.Ctx(), kinds[n%len(kinds)].Op(n)))
	}
	require.NoError(t, client.Close())
	var changes []*history.Change
	for change, err := range c.System.(reckon.Historian).Changes(c.Ctx(), c.Members[0], systemtest.Direct) {
		require.NoError(t, err)
		changes = append(changes, &change)
	}
	result, _ := model.Check(model.Input{
		Open:    func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(record)), nil },
		Clients: []string{"c1"}, Changes: slices.Values(changes), ElectionTimeout: time.Second,
		Events: []history.Event{history.NewCollected("n1", len(changes), 0)}, UnrecordedCompactions: true,
	})
	return result
}

func startForAPI(t *testing.T) *systemtest.Cluster {
	return systemtest.Start(t, systemtest.New(t, "etcd", "--etcd-flag=unsafe-no-fsync=true"), 1)
}

func TestEtcdAgreesWithTheModelOfItsAPI(t *testing.T) {
	t.Parallel()
	got := checkAPI(startForAPI(t), nil, testenv.Sized(200, 15),
		etcdapi.Watch, etcdapi.Grant, etcdapi.Put, etcdapi.Txn, etcdapi.Put, etcdapi.Txn, etcdapi.Range,
		etcdapi.RangeStream, etcdapi.ReadTxn, etcdapi.LocalRange, etcdapi.LocalTxn, etcdapi.Malformed, etcdapi.Compact,
		etcdapi.KeepAlive, etcdapi.TimeToLive, etcdapi.Leases, etcdapi.Delete, etcdapi.Revoke)
	if got.Verdict != check.Valid {
		t.Errorf("got %v, want valid", got)
	}
}

func TestTheNotifyIntervalIsThatOfTheFlag(t *testing.T) {
	for flag, want := range map[string]time.Duration{
		"unsafe-no-fsync=true":                 0,
		"watch-progress-notify-interval=1ms":   minNotifyInterval,
		"watch-progress-notify-interval=200ms": 200 * time.Millisecond,
	} {
		if got := systemtest.New(t, "etcd", "--etcd-flag="+flag).(*etcd).notifyInterval(); got != want {
			t.Errorf("%s: got %v, want %v", flag, got, want)
		}
	}
}

// If this fails after an upgrade of etcd, set Mended in etcdapi.Deviations.
func TestTheBuiltInEtcdStillHasItsKnownDeviations(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for name, want := range map[string]string{
		etcdapi.KeysOnlyLease:    "].lease: it is 0",
		etcdapi.UnorderedLimit:   "sort_target",
		etcdapi.NegativeRevision: "revision:-1",
	} {
		t.Run(name, func(t *testing.T) {
			c := startForAPI(t)
			// Only a store that has been compacted refuses a negative revision.
			err := c.System.(admin.Compactor).Compact(c.Ctx(), c.Members[0], reckon.FirstRevision, systemtest.Direct)
			require.NoError(t, err)
			got := checkAPI(c, []string{name}, 200, etcdapi.Grant, etcdapi.Put, etcdapi.Range, etcdapi.ReadTxn)
			if got.Verdict != check.Invalid {
				t.Fatalf("got %v, want invalid", got)
			}
			if !strings.Contains(got.Detail, want) {
				t.Errorf("got %q, want it to contain %q", got.Detail, want)
			}
		})
	}
}
