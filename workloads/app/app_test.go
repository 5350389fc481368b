package app

import (
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

func TestParseCommand(t *testing.T) {
	c, err := ParseCommand(`LEVEL=debug ./a --name "x y" --etcd={endpoints} '${home}' K=v`)
	if want := []string{"./a", "--name", "x y", "--etcd={endpoints}", "${home}", "K=v"}; err != nil ||
		!slices.Equal(c.Args, want) || !slices.Equal(c.Env, []string{"LEVEL=debug"}) {
		t.Errorf("got %q with %q, %v", c.Args, c.Env, err)
	}
	for line, want := range map[string]string{
		"": "want a program", "A=b": "want a program", "a 'b": "quote", "a | b": "sh -c", "a > log": "sh -c",
		"a && b": "sh -c", "a {adresses}": "{addresses}",
	} {
		if _, err := ParseCommand(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want an error with %q", line, err, want)
		}
	}
}

func TestCommandIsSplitAsByAShell(t *testing.T) {
	for _, line := range []string{
		`"^\d+\.\d+\sready" 'a\b' c\d`, `"a\"b" "\\" "\$" '' a\ b`, "a \\\n b", `'a|b' "(c)" d#e # a comment`,
	} {
		out, err := exec.Command("sh", "-c", `printf '%s\n' `+line).Output()
		require.NoError(t, err)
		want := strings.Split("program\n"+strings.TrimSuffix(string(out), "\n"), "\n")
		if c, err := ParseCommand("program " + line); err != nil || !slices.Equal(c.Args, want) {
			t.Errorf("%s: got %q and %v, want %q", line, c.Args, err, want)
		}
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
		if p, err := ParseProbe(text); err == nil && p.URL == "" && len(p.Command.Args) == 0 {
			t.Errorf("%q is neither a URL nor a command", text)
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
		if got := strings.Join(append(c.Env, c.Args...), " "); got != want || err != nil {
			t.Errorf("%s: got %q, %v; want %q", line, got, err, want)
		}
	}
}

func TestLogKeepsBeginningAndEnd(t *testing.T) {
	var file strings.Builder
	log := &boundedLog{file: &file, limit: 10}
	for _, text := range []string{"first\n", strings.Repeat("flood\n", 10_000), "\x1b[31mlast\n\n"} {
		if n, err := log.Write([]byte(text)); n != len(text) || err != nil {
			t.Fatal(n, err)
		}
	}
	require.NoError(t, log.finish())
	if got := file.String(); !strings.HasPrefix(got, "first\nfloo\n[reckon: cut") || len(got) > 2*tailBytes {
		t.Errorf("the log has %d bytes, and begins %.40q", len(got), got)
	}
	if got := log.lastLine(); got != " [31mlast" {
		t.Errorf("last line %q", got)
	}
}
