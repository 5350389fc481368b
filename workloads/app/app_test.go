package app

import (
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

func TestParseCommand(t *testing.T) {
	c, err := ParseCommand(`LEVEL=debug ./a --name "x y" --etcd={endpoints} '${home}' K=v`)
	want := []string{"./a", "--name", "x y", "--etcd={endpoints}", "${home}", "K=v"}
	assert.NoError(t, err)
	assert.True(t, slices.Equal(c.Args, want), "got %q with %q, %v", c.Args, c.Env, err)
	assert.Equal(t, []string{"LEVEL=debug"}, c.Env)
	for line, want := range map[string]string{
		"": "want a program", "A=b": "want a program", "a 'b": "quote", "a | b": "sh -c", "a > log": "sh -c",
		"a && b": "sh -c", "a {adresses}": "{addresses}",
	} {
		_, err := ParseCommand(line)
		assert.ErrorContains(t, err, want, "%q", line)
	}
}

func TestCommandIsSplitAsByAShell(t *testing.T) {
	for _, line := range []string{
		`"^\d+\.\d+\sready" 'a\b' c\d`, `"a\"b" "\\" "\$" '' a\ b`, "a \\\n b", `'a|b' "(c)" d#e # a comment`,
	} {
		out, err := exec.Command("sh", "-c", `printf '%s\n' `+line).Output()
		require.NoError(t, err)
		want := strings.Split("program\n"+strings.TrimSuffix(string(out), "\n"), "\n")
		c, err := ParseCommand("program " + line)
		assert.NoError(t, err, line)
		assert.True(t, slices.Equal(c.Args, want), "%s: got %q and %v, want %q", line, c.Args, err, want)
	}
}

func TestParseProbe(t *testing.T) {
	for text, valid := range map[string]bool{
		"http://localhost/": true, "https://{host}:8443/z": true, "tcp://[::1]:1": true, "curl -f http://localhost": true,
		"http://{ip}:8008/": true, "tcp://{addresses}": false,
		"tcp://localhost": false, "grpc://localhost:1": false, "http://": false, "http://other.invalid/": false,
	} {
		if _, err := ParseProbe(text); (err == nil) != valid {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func FuzzParseProbe(f *testing.F) {
	f.Add(`A=b c "d e" {host}`)
	f.Add("tcp://{host}:1")
	f.Fuzz(func(t *testing.T, text string) {
		if p, err := ParseProbe(text); err == nil && p.URL == "" {
			assert.NotEmpty(t, p.Command.Args, "%q is neither a URL nor a command", text)
		}
	})
}

func TestValueIsArgumentOrVariable(t *testing.T) {
	env := worker.Env{
		Setting: reckon.Setting{Nodes: []string{"n1", "n2"}, Endpoints: []string{"http://a:1", "http://b:1"}},
		Addrs:   map[string]netip.Addr{"c2": netip.MustParseAddr("10.2.0.2")},
		User:    "u", Leader: func() string { return "n2" },
	}
	const user, endpoints = "ETCDCTL_USER=u ", "ETCDCTL_ENDPOINTS=http://a:1,http://b:1 "
	for line, want := range map[string]string{
		"ID={host} etcdctl --endpoints={endpoints}": user + "ID=c2 etcdctl --endpoints=http://a:1,http://b:1",

		"x {endpoint}":                  user + "x http://b:1",
		"x etcd://{addresses}/ {ip}:80": user + "x etcd://a:1,b:1/ 10.2.0.2:80",
		"HOSTS={addresses} x {user}":    endpoints + "HOSTS=a:1,b:1 x u",
		"bin/etcdctl --endpoints=:2379": user + "bin/etcdctl --endpoints=:2379",
		"etcdctl --user root":           endpoints + "etcdctl --user root",
		"x --user root":                 endpoints + user + "x --user root",
	} {
		c, err := ParseCommand(line)
		c = parametersOf(env, "c2").expandPlaceholders(c)
		got := strings.Join(append(c.Env, c.Args...), " ")
		assert.Equal(t, want, got, line)
		assert.NoError(t, err, line)
	}
}

func TestLogKeepsBeginningAndEnd(t *testing.T) {
	var file strings.Builder
	log := &boundedLog{file: &file, limit: 10}
	for _, text := range []string{"first\n", strings.Repeat("flood\n", 10_000), "\x1b[31mlast\n\n"} {
		n, err := log.Write([]byte(text))
		require.Equal(t, len(text), n)
		require.NoError(t, err)
	}
	require.NoError(t, log.finish())
	got := file.String()
	assert.True(t, strings.HasPrefix(got, "first\nfloo\n[reckon: cut"),
		"the log has %d bytes, and begins %.40q", len(got), got)
	assert.LessOrEqual(t, len(got), 2*tailBytes, "the log has %d bytes, and begins %.40q", len(got), got)
	if got := log.lastLine(); got != " [31mlast" {
		t.Errorf("last line %q", got)
	}
}
