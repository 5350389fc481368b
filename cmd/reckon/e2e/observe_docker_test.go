package e2e_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/systems"
)

// containers are a staging whose members run in containers on a network of their own, as kubeadm starts them.
type containers struct {
	*staging
	names, addresses []string
	network, image   string // Docker's
	subnet           string // of the network: "10.200.1."
	front            string // a loopback address for which the members' certificates are valid too
	pki              *authority
}

// docker runs the command, which has to succeed.
func docker(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command("docker", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("docker %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

// installed returns the path of a program that is in that package of Debian.
func installed(t *testing.T, program, debian string) string {
	t.Helper()
	for _, name := range []string{program, "/usr/sbin/" + program} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	testenv.Skip(t, program, " (Debian's ", debian, ")")
	return ""
}

// inContainers starts three members of that program of this machine; "" is the etcd that is built in.
func inContainers(t *testing.T, etcd string) *containers {
	t.Helper()
	needCluster(t)
	if out, err := exec.Command("docker", "info").CombinedOutput(); err != nil {
		testenv.Skip(t, "a Docker engine that answers: ", string(out))
	}
	id := strconv.Itoa(os.Getpid())
	c := &containers{
		staging: &staging{t: t}, network: "reckon-observe-" + id, image: "reckon-observe:" + id, pki: newAuthority(t),
		subnet: fmt.Sprintf("10.%d.%d.", 200+os.Getpid()%50, os.Getpid()/50%250), front: testenv.LoopbackNet(t) + "1",
	}
	c.build()
	docker(t, "network", "create", "--subnet", c.subnet+"0/24", c.network)
	t.Cleanup(func() { docker(t, "network", "rm", c.network) })
	var initial []string
	for i := range 3 {
		name := fmt.Sprintf("reckon-etcd-%s-%d", id, i+1)
		address := c.subnet + strconv.Itoa(i+11)
		c.names = append(c.names, name)
		c.addresses = append(c.addresses, address)
		c.endpoints = append(c.endpoints, "https://"+address+":2379")
		initial = append(initial, fmt.Sprintf("%s=https://%s:2380", name, address))
		c.pki.issue(name, name, 24*time.Hour, address, "127.0.0.1", c.front, name+"."+domain)
	}
	program := []string{"--entrypoint", "/bin/" + systems.EtcdRole, c.image}
	if etcd != "" {
		program = c.borrowed(etcd)
	}
	for i, name := range c.names {
		member := []string{
			"--name", name, "--data-dir", "/data", "--unsafe-no-fsync", "--log-level", "error",
			"--initial-cluster", strings.Join(initial, ","), "--listen-metrics-urls", "http://127.0.0.1:2381",
			"--listen-peer-urls", "https://0.0.0.0:2380",
			"--initial-advertise-peer-urls", "https://" + c.addresses[i] + ":2380",
			"--listen-client-urls", "https://0.0.0.0:2379", "--advertise-client-urls", c.endpoints[i],
		}
		for _, of := range []string{"--", "--peer-"} {
			member = append(member, of+"client-cert-auth", of+"trusted-ca-file", "/pki/ca.crt",
				of+"cert-file", "/pki/"+name+".crt", of+"key-file", "/pki/"+name+".key")
		}
		node := []string{"--name", name, "--network", c.network, "--ip", c.addresses[i], "-v", c.pki.dir + ":/pki:ro"}
		c.start(slices.Concat(node, program, member)...)
	}
	c.pki.issue("guest", "", 24*time.Hour)
	c.settle(clientv3.Config{TLS: c.pki.config("guest")})
	c.whole()
	return c
}

// build builds the image by reckon's Dockerfile, as make image does, but with an empty file for reckon and for etcd:
// start mounts this program there, which is much quicker than to copy it.
func (c *containers) build() {
	t := c.t
	dir := c.t.TempDir()
	t.Helper()
	bin := filepath.Join(dir, "root/bin")
	require.NoError(t, os.MkdirAll(bin, 0o755))
	require.NoError(t, os.WriteFile(bin+"/reckon", nil, 0o755))
	require.NoError(t, os.Symlink("reckon", filepath.Join(bin, systems.EtcdRole)))
	docker(t, "build", "-q", "-f", testenv.Path("Dockerfile"), "--target", "ready",
		"--build-arg", "ROOT=root", "-t", c.image, dir)
	t.Cleanup(func() { docker(t, "rmi", "--no-prune", c.image) }) // the next test finds the layers
}

// borrowed returns the arguments of docker run, up to the image, for a program of this machine and its libraries.
func (c *containers) borrowed(program string) []string {
	args := []string{"-v", program + ":/program:ro", "--entrypoint", "/program"}
	libraries, _ := filepath.Glob("/lib*") // the pattern is well-formed
	for _, path := range append(libraries, "/usr/lib", "/etc/passwd", "/etc/group") {
		args = append(args, "-v", path+":"+path+":ro")
	}
	return append(args, c.image)
}

// start starts a container that lasts until the end of the test at most, and returns its number.
func (c *containers) start(args ...string) string {
	t := c.t
	t.Helper()
	self := commandLink(t)
	said := strings.Fields(docker(t, append([]string{"create", "-v", self + ":/bin/reckon:ro"}, args...)...))
	id := said[len(said)-1] // warnings come first
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(docker(t, "logs", "--tail", "5", id))
		}
		docker(t, "rm", "-f", "-v", id)
	})
	docker(t, "start", id)
	return id
}

// wait returns the exit status of the container, once it has one.
func (c *containers) wait(container string) int {
	c.t.Helper()
	out, err := exec.CommandContext(c.within(5*time.Minute), "docker", "wait", container).Output()
	c.said = docker(c.t, "logs", container)
	c.t.Log(c.said)
	status, wrong := strconv.Atoi(strings.TrimSpace(string(out)))
	err = cmp.Or(err, wrong)
	require.NoError(c.t, err)
	return status
}

// whole waits until every member knows a leader.
func (c *containers) whole() {
	c.t.Helper()
	ctx := c.within(2 * time.Minute)
	for _, e := range c.owner.Endpoints() {
		for {
			st, err := c.owner.Status(ctx, e)
			if err == nil && st.Leader != 0 {
				break
			}
			require.NoError(c.t, clock.Sleep(ctx, 100*time.Millisecond), "%s knows no leader: %v", e, err)
		}
	}
}

// access are the flags by which etcdctl finds the cluster.
func (c *containers) access() []string { return c.pki.flags("guest") }

// acted returns when Docker first did that to the container or network since then.
func (c *containers) acted(name, what string, since time.Time) time.Time {
	c.t.Helper()
	out := docker(c.t, "events", "--since", strconv.FormatInt(since.Unix(), 10),
		"--until", strconv.FormatInt(time.Now().Unix()+1, 10), "--format", "{{.TimeNano}} {{.Action}} {{.Actor.Attributes}}")
	for line := range strings.Lines(out) {
		at, rest, _ := strings.Cut(line, " ")
		if n, err := strconv.ParseInt(at, 10, 64); err == nil && n >= since.UnixNano() &&
			strings.HasPrefix(rest, what+" ") && strings.Contains(rest, name) {
			return time.Unix(0, n)
		}
	}
	c.t.Fatalf("Docker did not %s %s:\n%s", what, name, out)
	return time.Time{}
}
