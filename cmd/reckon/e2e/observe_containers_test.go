package e2e_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// authenticate has the cluster want users: root, a guest who may use what is below /reckon/, and one who
// may not.
func (c *containers) authenticate() {
	c.t.Helper()
	ctx := c.soon()
	c.secrets = []string{rootsPassword, guestsPassword}
	do := func(err error) {
		c.t.Helper()
		require.NoError(c.t, err)
	}
	for user, password := range map[string]string{"root": rootsPassword, "visitor": guestsPassword, "stranger": guestsPassword} {
		_, err := c.owner.UserAdd(ctx, user, password)
		do(err)
		_, err = c.owner.RoleAdd(ctx, user)
		do(err)
		_, err = c.owner.UserGrantRole(ctx, user, user)
		do(err)
	}
	for user, prefix := range map[string]string{"visitor": "/reckon/", "stranger": "/elsewhere/"} {
		_, err := c.owner.RoleGrantPermission(ctx, user, prefix, clientv3.GetPrefixRangeEnd(prefix), clientv3.PermissionType(clientv3.PermReadWrite))
		do(err)
	}
	_, err := c.owner.AuthEnable(ctx)
	do(err)
	c.owner.Close()
	c.owner, err = clientv3.New(clientv3.Config{
		TLS: c.pki.config("guest"), Endpoints: c.endpoints, Logger: zap.NewNop(),
		Username: "root", Password: rootsPassword, DialTimeout: time.Minute,
	})
	do(err)
	c.t.Cleanup(func() { c.owner.Close() })
}

const (
	rootsPassword  = "roots-own-secret"
	guestsPassword = "guests-own-secret"
	visitor        = "visitor:" + guestsPassword
)

// as returns the flags by which that user finds the cluster.
func (c *containers) as(user string) []string { return append(c.access(), "--user", user) }

// The leader of a cluster with TLS and users is killed and cut off by Docker: the answer agrees with the record, the
// record with when Docker acted, and nothing is left in the cluster. TestObserve pauses one.
func TestObserveContainers(t *testing.T) {
	c := inContainers(t, "")
	c.authenticate()
	for _, f := range []struct{ do, undo, event, undone string }{
		{"docker kill NAME", "docker start NAME", "kill", "start"},
		{"docker network disconnect NETWORK NAME", "docker network connect --ip ADDRESS NETWORK NAME", "disconnect", "connect"},
	} {
		t.Run(f.event, func(t *testing.T) {
			c.t = t
			var begun time.Time
			var name, member string
			s, h := c.observes(true, func() []string {
				i := c.leader()
				begun = time.Now()
				name = c.names[i]
				member = fmt.Sprintf("n%d", i+1)
				fill := strings.NewReplacer("NAME", name, "NETWORK", c.network, "ADDRESS", c.addresses[i])
				return append(c.as(visitor), "--duration", "12s", "--fault-at", "3s", "--fault-for", "5s",
					"--fault-cmd", fill.Replace(f.do), "--heal-cmd", fill.Replace(f.undo))
			})
			if f.event == "disconnect" {
				name = c.network // whose event names the container by its number
			}
			at := c.acted(name, f.event, begun)
			from := inLoad(h, at)
			to := inLoad(h, c.acted(name, f.undone, at))
			marked := *s.Injections[0].InEffect
			assert.GreaterOrEqual(t, from, marked-0.1, "Docker acted at %.2f s, marked was %.2f s", from, marked)
			assert.LessOrEqual(t, from, marked+5, "Docker acted at %.2f s, marked was %.2f s", from, marked)
			assert.Contains(t, s.Answer, `("--fault-cmd")`, "want the flag, as the command may have credentials")
			away(t, s, member, from, to)
			if h.Events[len(h.Events)-1].Kind != history.Phase {
				t.Error("the record does not end with a phase")
			}
		})
	}
	testDegraded(t, c)
	c.refuses()
}

// inLoad returns how many seconds after the load began it was that time.
func inLoad(h *history.History, at time.Time) float64 {
	load, _ := h.PhaseStart("load")
	for _, e := range h.Events {
		if epoch, ok := e.Epoch(); ok {
			return at.Sub(epoch.Add(load)).Seconds()
		}
	}
	return -1
}

// away wants the leader to have been down for as long as Docker held it, and all clients to have waited for the next
// one. Where they waited before the fault as well, since this machine is busy, that is no clear outage.
func away(t *testing.T, s results.Summary, member string, from, to float64) {
	t.Helper()
	const late = 1 // second, until Docker or a client notes what happened
	held := func(o [2]float64) bool { return o[0] < from+late && o[1] > min(to, s.Duration)-late }
	i := slices.IndexFunc(s.Outages.Members, func(m results.Part) bool { return m.Name == member })
	if assert.GreaterOrEqual(t, i, 0,
		"Docker held %s from %.2f to %.2f s, and its outages are not of that time", member, from, to) {
		assert.True(t, slices.ContainsFunc(s.Outages.Members[i].Outages, held),
			"Docker held %s from %.2f to %.2f s, and its outages are not of that time: %+v", member, from, to, s.Outages.Members)
	}
	felt := func(o results.Outage) bool { return o.At[0] < from+late && o.At[1] > from }
	if all := s.Unavailability; *all.Usual < 600 && !slices.ContainsFunc(all.Outages, felt) {
		t.Errorf("the leader was gone from %.2f s on, and all clients were served: %+v", from, all)
	}
}

// refuses wants one line for each of what is wrong with certificates and users.
func (c *containers) refuses() {
	all := "--endpoints=" + strings.Join(c.endpoints, ",")
	other := newAuthority(c.t)
	other.issue("guest", "", time.Hour)
	c.pki.issue("expired", "", -time.Minute)
	as := []string{all, "--user", visitor}
	c.refused("knows no such user with that password", nil, append(c.as("visitor:wrong"), all)...)
	c.refused("without --user, the client may not read below /reckon/", nil, append(c.access(), all)...)
	c.refused("the user stranger may not read below /reckon/", nil, append(c.as("stranger:"+guestsPassword), all)...)
	c.refused("certificate", nil, slices.Concat(as, c.pki.flags("guest"), []string{"--cacert", other.file("ca.crt")})...)
	c.refused("certificate", nil, slices.Concat(as, other.flags("guest"), []string{"--cacert", c.pki.file("ca.crt")})...)
	c.refused("certificate", nil, append(as, "--cacert", c.pki.file("ca.crt"))...)
	c.refused("--cert: the client's certificate expired at", nil, append(as, c.pki.flags("expired")...)...)
	c.refused("it wants TLS: give https://", nil, "--endpoints", strings.ReplaceAll(strings.Join(c.endpoints, ","), "https:", "http:"))
}
