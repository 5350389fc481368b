package etcd

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// With --auth, clients and reckon's own questions are served, and those of nobody are not.
func TestUsers(t *testing.T) {
	s := systemtest.New(t, "etcd", "--auth").(*etcd)
	c := systemtest.Start(t, s, 1)
	m := c.Members[0]
	require.NoError(t, s.Initialize(c.Ctx(), m, systemtest.Direct))
	client := c.Dial(m)
	c.OK(c.Write(client, "k", "v"))
	if got := c.OK(c.Read(client, "k")); got.Value != "v" {
		t.Errorf("read %q", got.Value)
	}
	if _, _, err := s.Hash(c.Ctx(), m, 0, systemtest.Direct); err != nil {
		t.Error(err)
	}
	changes := 0
	for _, err := range s.Changes(c.Ctx(), m, systemtest.Direct) {
		require.NoError(t, err)
		changes++
	}
	if changes != 1 {
		t.Errorf("%d changes, want 1", changes)
	}
	_, token, _ := strings.Cut(strings.Join(s.Tools(c.Members).Env, "\n"), "ETCDCTL_AUTH_JWT_TOKEN=")
	program, err := clientv3.New(clientv3.Config{Endpoints: s.endpoints(c.Members), Token: token, Logger: zap.NewNop()})
	require.NoError(t, err)
	defer program.Close()
	got, err := program.Get(c.Ctx(), "k")
	if assert.NoError(t, err, "a client program with the token of its environment") {
		assert.Equal(t, int64(1), got.Count, "a client program with the token of its environment")
	}
	nobody, err := systemtest.New(t, "etcd").Dial(c.Ctx(), []reckon.Member{m}, systemtest.Direct)
	require.NoError(t, err)
	defer nobody.Close()
	op := nobody.Do(c.Ctx(), reckon.Op{Kind: history.Write, Key: "k", Value: "w"})
	assert.Equal(t, history.Failed, op.Outcome, "a write of nobody's")
	assert.Contains(t, op.Error, "user name is empty", "a write of nobody's")
}

// Simulated clusters and workloads with workers are refused.
func TestUsersNeedARealStore(t *testing.T) {
	s := systemtest.New(t, "etcd", "--auth").(*etcd)
	for want, setting := range map[string]reckon.Setting{
		"simulated clusters have no users": {Simulated: true},
		"workers of this workload":         {HasWorkers: true},
	} {
		err := s.Validate(setting)
		assert.ErrorContains(t, err, want)
	}
}
