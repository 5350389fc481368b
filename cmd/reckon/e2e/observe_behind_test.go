package e2e_test

import (
	"fmt"
	"net"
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

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/systems"
)

// before starts the program in front of the cluster, and makes where it listens the only endpoint.
func (s *staging) before(endpoint, program string, args ...string) {
	t := s.t
	t.Helper()
	cmd := exec.Command(program, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	var log strings.Builder
	cmd.Stderr = &log
	require.NoError(t, cmd.Start())
	own := s.endpoints
	s.endpoints = []string{endpoint}
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may have ended by now
		_ = cmd.Wait()
		if s.endpoints = own; t.Failed() {
			t.Logf("%s: %.2000s", program, &log)
		}
	})
	_, address, _ := strings.Cut(endpoint, "://")
	for ctx := s.soon(); ; {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			conn.Close()
			return
		}
		require.NoError(t, clock.Sleep(ctx, 10*time.Millisecond), "%v", err)
	}
}

// haproxy starts haproxy in front of the cluster, with these lines in its configuration. It passes TLS on.
func (c *containers) haproxy(lines ...string) {
	c.t.Helper()
	file := filepath.Join(c.t.TempDir(), "haproxy.cfg")
	address := c.front + ":23790"
	lines = append([]string{
		"global", "maxconn 200", "listen etcd", "bind " + address, "mode tcp", "option redispatch",
		"timeout connect 5s", "timeout client 5m", "timeout server 5m",
	}, lines...)
	require.NoError(c.t, os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644))
	c.before("https://"+address, installed(c.t, "haproxy", "haproxy"), "-db", "-f", file)
}

// Members are behind haproxy, which takes them in turn or keeps to one, or behind a proxy that answers in their place.
// With the first their own addresses are known, so a change of leader is seen when it happens, and not when haproxy
// notes it; of the second nothing is said that nobody can know.
func TestObserveBehind(t *testing.T) {
	c := inContainers(t, "")
	for name, others := range map[string]string{"haproxy in turn": "", "haproxy with backups": " backup"} {
		t.Run(name, func(t *testing.T) {
			c.t = t
			c.whole()
			lines := []string{"balance roundrobin", "default-server check inter 1s fall 2 rise 1"}
			leader := c.leader()
			for i, address := range c.addresses {
				if lines = append(lines, fmt.Sprintf("server m%d %s:2379", i, address)); i != leader {
					lines[len(lines)-1] += others
				}
			}
			c.haproxy(lines...)
			c.changesLeader(others == "")
		})
	}
	t.Run("grpc-proxy", func(t *testing.T) {
		c.t = t
		c.whole()
		address := c.front + ":23791"
		c.before("http://"+address, systems.EtcdRole, append([]string{
			"grpc-proxy", "start", "--listen-addr", address, "--advertise-client-url", address,
			"--endpoints", strings.Join(c.endpoints, ","), "--data-dir", t.TempDir(),
		}, c.access()...)...)
		_, h := c.observes(true, func() []string { return []string{"--duration", "5s"} })
		c.says(c.said, "who leads, and which member serves, cannot be known")
		assert.NotContains(t, c.said, "no leader", "that nobody leads is not known")
		assert.NotContains(t, c.said, "no node leads", "that nobody leads is not known")
		for _, e := range h.Events {
			assert.False(t, e.Kind == history.Leads && e.Subject != "", "%v is said of a member behind a proxy", e)
			assert.NotEqual(t, history.Metrics, e.Kind, "%v is said of a member behind a proxy", e)
		}
	})
}

// changesLeader pauses the leader behind a load balancer, which is only seen to be one where it takes members in turn.
// Its successor is known while it is still paused, and leads to the end.
func (c *containers) changesLeader(inTurn bool) {
	var paused string
	sum, h := c.observes(true, func() []string {
		paused = c.names[c.leader()]
		return append(c.access(), "--duration", "14s", "--fault-at", "2s", "--fault-for", "9s",
			"--fault-cmd", "docker pause "+paused, "--heal-cmd", "docker unpause "+paused)
	})
	c.says(c.said, "who leads is asked of reckon-etcd-")
	if inTurn {
		c.says(c.said, "several members are behind n1")
	}
	load, _ := h.PhaseStart("load")
	leads := slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool { return e.Kind != history.Leads })
	succeeds := func(e history.Event) bool {
		at := (e.At - load).Seconds()
		return e.Subject != paused && slices.Contains(c.names, e.Subject) &&
			at > *sum.Injections[0].InEffect && at < *sum.Injections[0].Healed
	}
	assert.True(c.t, slices.ContainsFunc(leads, succeeds),
		"%s led, and was paused from 2 s to 11 s after %v; leaders are said to be %v", paused, load, leads)
	assert.NotEmpty(c.t, leads[len(leads)-1].Subject,
		"%s led, and was paused from 2 s to 11 s after %v; leaders are said to be %v", paused, load, leads)
}

// Before 3.6 only /metrics tells the quota, and k3s serves nothing but gRPC on the client port. So it is here, by
// haproxy, as Debian's etcd is older than the flag for that.
func TestObserveWithoutMetrics(t *testing.T) {
	c := inContainers(t, installed(t, "etcd", "etcd-server"))
	const small = "--quota-backend-bytes=10000" // less than any store has
	c.observes(true, func() []string { return append(c.access(), "--duration", "3s", small) })
	if strings.Contains(c.said, "quota") {
		t.Error("members with metrics tell their quota, and no other counts")
	}
	c.haproxy("tcp-request inspect-delay 30s", "tcp-request content accept if { req.ssl_alpn h2 }",
		"tcp-request content reject if { req.ssl_hello_type 1 }", "server m0 "+c.addresses[0]+":2379")
	c.observes(true, func() []string { return append(c.access(), "--duration", "3s") })
	c.says(c.said, "the quota of n1 is not known, so etcd's default of 2.1 GB is assumed")
	c.refused("of its quota is used", nil, append(c.access(), "--endpoints", c.endpoints[0], small)...)
}

// domain is that of the members' names in DNS.
const domain = "example.test"

// With ETCDCTL_DISCOVERY_SRV the load goes to the cluster that DNS names, and not where other variables point.
func TestObserveDiscovers(t *testing.T) {
	dnsmasq := installed(t, "dnsmasq", "dnsmasq-base")
	c := inContainers(t, "")
	server := append(c.borrowed(dnsmasq), "--no-daemon", "--no-resolv", "--no-hosts", "--local=/#/")
	var want []string
	for i, name := range c.names {
		host := name + "." + domain
		want = append(want, name+" at https://"+host+":2379")
		server = append(server, "--host-record="+host+","+c.addresses[i],
			"--srv-host=_etcd-client-ssl._tcp."+domain+","+host+",2379")
	}
	names := c.start(append([]string{"--network", c.network, "--ip", c.subnet + "53"}, server...)...)
	for ctx := c.soon(); !strings.Contains(docker(t, "logs", names), "started"); {
		require.NoError(t, clock.Sleep(ctx, 100*time.Millisecond))
	}
	runs := t.TempDir()
	observe := func(domain string) int {
		return c.wait(c.start(slices.Concat([]string{
			"--network", c.network, "--dns", c.subnet + "53", "--user", fmt.Sprint(os.Getuid()), "--tmpfs", "/tmp",
			"-v", runs + ":/runs", "-v", c.pki.dir + ":" + c.pki.dir + ":ro",
			"-e", "ETCDCTL_DISCOVERY_SRV=" + domain, "-e", "ETCDCTL_ENDPOINTS=127.0.0.1:2379", c.image,
			"observe", "--duration=3s", fmt.Sprintf("--failure-timeout=%ds", slowMachine), "--command-timeout=30s",
			"--result-location=/runs/run",
		}, c.access())...))
	}
	status := observe("nobody.test")
	assert.Equal(t, 2, status)
	assert.Contains(t, c.said, "--discovery-srv nobody.test")
	run := filepath.Join(runs, "run")
	if status := resultstest.Real(t.Logf, run, func() int { return observe(domain) }); status != 0 {
		t.Errorf("exit status %d, want 0", status)
	}
	c.says(c.said, want...)
	c.untouched(run)
}
